package conversationshost

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/conversations"
	"muster/actors/domain"
	"muster/actors/internal/erasurehost"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/shard"
)

// A removal reaches rooms as an erasure does. A room acknowledges its message only when it has finished, so a removal
// is in progress exactly while its job or one of those messages is open, under whichever leader.

func (h *host) answerRemoval(q *shard.Query, m *link.Removal, now time.Time) {
	k, st := q.Key(m.GetUser()), &h.shard.Storage
	if !m.GetCheck() {
		q.SetCode(link.Code_BAD_REQUEST, "a removal starts in its user's shard")
		return
	}
	q.Answer.More = h.shard.AnyOpenTransfer(func(t *shard.Transfer) bool {
		if job := erasurehost.JobIn(t); job.GetRemoval() && job.App == k.App && job.User == k.ID {
			return m.GetRoom() == "" || job.Room == "" || job.Room == m.GetRoom()
		}
		sent := &schema.Message{}
		return t.From == List(k) && (m.GetRoom() == "" || t.To.ID == m.GetRoom()) &&
			proto.Unmarshal(t.Content.GetActorMessage(), sent) == nil && sent.GetRemoved()
	})
	st.Flush(now) // so that the next leader does not report a finished removal as pending
	q.SendWhenDurable(link.Code_UNAVAILABLE)
}

// startRemoval proposes this shard's part of removing a user's content from a room, or from the app if room is empty.
func (h *host) startRemoval(k domain.Key, room string, now time.Time) (link.Code, string) {
	st, own := &h.shard.Storage, h.shard.Holds(k, link.KindUser)
	if code, why := st.Admit(shard.NeedsReserve); code != link.Code_OK {
		return code, why
	}
	// Scheduled messages go first: one that has left the list is then ahead of the removal on its way to the room.
	if own && !h.cancelScheduled(k, room, now) {
		return link.Code_BUSY, shard.Suspended
	}
	for _, remove := range h.users.On.Removed {
		if !remove(k, room, now) {
			return link.Code_BUSY, shard.Suspended
		}
	}
	h.occupancy.ClearInfo(k, room)
	p, removed := st.NewProposal(nil), &schema.Message{What: &schema.Message_Removed{Removed: true}}
	switch {
	case room == "":
		h.sendToRooms(p, k, removed, now)
		if own { // the command's reply waits only in this shard
			p.MarkBulk(List(k))
		}
		h.users.Erasures().RecordRemoval(p, k, now)
		defer h.users.Erasures().Sweep(now)
	case own:
		sendToRoom(p, k, room, removed, now)
	default:
		return link.Code_OK, ""
	}
	if own {
		for _, started := range h.users.Erasures().On.RemovalStarted {
			started(p, k, room, now)
		}
	}
	if _, err := p.Propose(now); err != nil {
		return link.Code_UNAVAILABLE, shard.Explain(err)
	}
	return link.Code_OK, ""
}

// cancelScheduled cancels a user's scheduled messages, and reports whether their list could be stepped.
func (h *host) cancelScheduled(k domain.Key, room string, now time.Time) bool {
	if conversations.HasScheduled(h.lists.Rows(k), room) {
		m := &schema.Message{What: &schema.Message_Removed{Removed: true}, Room: room}
		h.lists.Deliver(k, &shard.DurableStep{In: kernel.Input{Message: m}}, now)
	}
	return !conversations.HasScheduled(h.lists.Rows(k), room)
}
