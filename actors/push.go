package actors

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/conversations"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/notify"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/clients/wire"
)

// What a user's pusher is shown of the user, and what users and the actors of push tokens tell each other.

// pushes reports that push is on, and that no node would refuse what it tells. Rooms that last need not ask.
func (n *Node) pushes() bool { return n.cfg.Push && (n.cfg.Upgraded == nil || n.cfg.Upgraded()) }

func pusherOf(k core.Key) core.Actor { return core.Actor{Kind: notify.NotifierKind, Key: k} }

// reach is a user as its pusher must know it; nil while it is being erased.
func (s *shardActor) reach(k core.Key, now time.Time) *notify.Reach {
	for r := range s.uncommittedRecords(k) {
		if isErased(r) {
			return nil
		}
	}
	u, ms := s.lookAt(k, now), now.UnixMilli()
	o := u.Unacked(ms)
	return &notify.Reach{
		Unknown: s.core.Settling(), ActiveUntil: u.ActiveUntil(), DND: u.DND(ms), Devices: u.PushDevices(ms),
		Reading: o.Reading,
		Conversation: func(room string) *wire.ConversationSettings {
			return conversations.Find(ownRows{s, listOf(k)}, room)
		},
		Outbox: &notify.Unread{
			Epoch: o.Epoch, Read: o.Acked, Count: o.Count, Last: teaser(o.Last), Urgent: teaser(o.Critical),
		},
	}
}

func teaser(e *presence.Entry) *notify.Teaser {
	if e == nil {
		return nil
	}
	return &notify.Teaser{
		Offset: e.Offset, From: e.Sender, Class: presence.Urgencies[e.Class], ClientId: e.ClientID,
		Expires: toMs(e.Until),
	}
}

var lookAtOutbox = &notify.Message{What: &notify.Message_Outbox{Outbox: true}}

// tellEntry has a pusher look at the outbox when an entry is stored. It is a transfer, to outlive this leader.
func (s *shardActor) tellEntry(p *proposal, k core.Key, now time.Time) {
	line := pair{from: core.Actor{Key: k}, to: pusherOf(k)}
	if s.node.pushes() && len(s.transfers.lines[line]) < 2 { // one that is not sent yet will find this entry, too
		s.proposeTold(p, line.from, line.to, lookAtOutbox, now)
	}
}

func (s *shardActor) tellToken(p *proposal, k core.Key, r presence.TokenHeld, now time.Time) {
	token := core.Actor{Kind: notify.TokenKind, Key: core.Key{App: k.App, User: r.Key}}
	s.proposeTold(p, core.Actor{Key: k}, token, &notify.Message{What: &notify.Message_Holds{Holds: r.Since}}, now)
}

// wakePusher tells a pusher what a step of its user means for it. active is ActiveUntil before that.
func (s *shardActor) wakePusher(a *activation, active int64, records []presence.Record, now time.Time) {
	switch rows := (ownRows{s, pusherOf(a.key)}); {
	case a.user().ActiveUntil() < active && notify.Alarm(rows) != 0:
		s.tellOwn(rows.of, &kernel.Input{Timer: true}, nil, now)
	case slices.ContainsFunc(records, emptiesOutbox) && rows.Get(notify.NoteRow(wire.OutboxKey), &notify.Note{}):
		s.tellOwn(rows.of, &kernel.Input{Message: lookAtOutbox}, nil, now)
	}
}

func emptiesOutbox(r presence.Record) bool {
	switch r := r.(type) {
	case presence.CursorSet:
		return true
	case presence.EntriesDropped:
		return r.Reason != presence.GapCollapsed // the entry that takes their place tells
	}
	return false
}

// forgetPushes removes the rows of the pusher of a user who is erased.
func (s *shardActor) forgetPushes(p *proposal, k core.Key) {
	of, head := pusherOf(k), &notify.Head{}
	if (ownRows{s, of}).Get(core.Row{Kind: kernel.OfHead}, head) {
		p.writes = append(p.writes, Write{Key: row.ExpiryKey(head.Alarm, of)},
			row.OwnRange(of, core.Row{Kind: kernel.OfHead}, notify.NoteRow("\xff")).Delete())
	}
}

func (s *shardActor) proposeTold(p *proposal, from, to core.Actor, what proto.Message, now time.Time) {
	told, _ := proto.Marshal(what)
	s.proposeTransfer(p, row.StoredTransfer{From: from, To: to, At: now, Told: told})
}

// DropPushToken ends a push token that its service does not know any more, if the user still has it and its shard is
// open here. It does not block, and may get lost.
func (n *Node) DropPushToken(app, user, token string) {
	drop := func(s *shardActor, now time.Time) { s.toUser(nil, app, user, presence.DropToken{Token: token}, now) }
	n.post(link.ShardOf(app, link.KindUser, user), &request{do: drop, done: func(error) {}})
}
