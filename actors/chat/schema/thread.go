package schema

import (
	"cmp"
	"slices"

	"muster/clients/wire"
)

// MaxParticipants is the number of users that a message lists as having replied to it.
const MaxParticipants = 5

// RoomCount returns the number of messages that count as unread for all members: those that are not thread-only.
func (h *Head) RoomCount() uint64 { return h.Count - h.Threads.GetReplies() }

// RoomCount returns Head.RoomCount as of a stored entry.
func (e *Entry) RoomCount() uint64 { return e.Message.Count - e.ThreadOnlyCount }

// Last identifies the last message of a conversation. Its Offset is 0 if there is none.
type Last struct {
	Offset uint64
	At     int64
}

// LastInRoom returns the last message that is not thread-only.
func (h *Head) LastInRoom() Last {
	if h.Threads == nil {
		return Last{h.LastMessage, h.At}
	}
	if last := h.Threads.Last; last.GetOffset() != 0 {
		return Last{last.Offset, last.At}
	}
	return Last{At: h.At} // a thread needs a message, so there is none of either sort
}

// SortLastMessage assigns the message that the head and its author have just counted to the room or to its thread.
func (h *Head) SortLastMessage(author *Member, threadOnly bool) {
	switch {
	case threadOnly:
		h.Threads.Replies++
		author.Sent, author.SentReplies = author.Sent-min(author.Sent, 1), author.SentReplies+1
	case h.Threads != nil:
		h.Threads.Last = &LastMessage{Offset: h.LastMessage, At: h.At}
	}
}

// LastInRoom returns the last hidden message that is not thread-only. p may be nil.
func (p *PrivateLog) LastInRoom() Last {
	if last := p.GetBeforeReplies(); last != nil {
		return Last{last.Offset, last.At}
	}
	return Last{p.GetLastMessage(), p.GetAt()}
}

// AddMessage counts a new hidden message.
func (p *PrivateLog) AddMessage(offset uint64, at int64, threadOnly bool) {
	last := p.LastInRoom()
	p.Count, p.LastMessage, p.At, p.BeforeReplies = p.Count+1, offset, at, nil
	if threadOnly {
		p.BeforeReplies = &LastMessage{Offset: last.Offset, At: last.At}
	}
}

// IsReply reports whether a stored entry is linked into a thread, for at least one member.
func (e *Entry) IsReply() bool {
	return e.Message.ReplyNumber != 0 || slices.ContainsFunc(e.Views, func(v *View) bool { return v.ReplyNumber != 0 })
}

// IsTopLevel reports whether a stored entry is a message that a room with the setting threads shows.
func (e *Entry) IsTopLevel() bool { return e.IsMessage() && (e.Message.InRoom || !e.IsReply()) }

// IsWaypoint reports whether a stored entry is a reply that has a Waypoint once it is indexed.
func (e *Entry) IsWaypoint() bool {
	return e.Message.ReplyNumber != 0 && e.Message.ReplyNumber%WaypointEvery == 0
}

// Summary points to what a message shows of its thread to the member with a number, or to all others if that is 0.
type Summary struct {
	Member       uint32
	LastReply    uint64
	LastAt       *uint64
	Deleted      *uint64
	Participants *[]string
}

// Summaries returns the summaries of those who see a reply, or all if that is nil.
func (e *Entry) Summaries(reply *Entry) (all []Summary) {
	shared := !reply.HasAudience()
	if shared {
		all = append(all, Summary{0, e.LastReply, &e.LastReplyAt, &e.DeletedReplies, &e.Participants})
	}
	for _, v := range e.Views {
		if v.LastReply != 0 && (shared || reply.ViewOf(v.Member).GetReplyNumber() != 0) {
			all = append(all, Summary{v.Member, v.LastReply, &v.LastReplyAt, &v.DeletedReplies, &v.Participants})
		}
	}
	return all
}

// AddLast updates the summary for a reply that follows all that it covers.
func (s Summary) AddLast(reply *wire.RoomMessage) {
	if reply.Deleted {
		*s.Deleted++
		return
	}
	*s.LastAt = reply.At
	s.AddParticipants(reply.From)
}

// AddParticipants appends users while there is room.
func (s Summary) AddParticipants(users ...string) {
	for _, user := range users {
		if listed := *s.Participants; user != "" && len(listed) < MaxParticipants && !slices.Contains(listed, user) {
			*s.Participants = append(listed, user)
		}
	}
}

// AddEarlier updates the summary for a reply that precedes all that it covers.
func (s Summary) AddEarlier(reply *wire.RoomMessage) {
	if reply.Deleted {
		*s.Deleted++
		return
	}
	*s.LastAt = cmp.Or(*s.LastAt, reply.At)
	if reply.From != "" {
		all := slices.Insert(without(*s.Participants, reply.From), 0, reply.From)
		*s.Participants = all[:min(len(all), MaxParticipants)]
	}
}

// ToRemnant returns what a thread needs of its parent: links and counts, but no content and no user. e may be nil.
func (e *Entry) ToRemnant() *Entry {
	if e == nil {
		return nil
	}
	m := &wire.RoomMessage{Room: e.Message.Room, Offset: e.Message.Offset, Replies: e.Message.Replies}
	remnant := &Entry{Message: m, LastReply: e.LastReply, DeletedReplies: e.DeletedReplies}
	for _, v := range e.Views {
		remnant.Views = append(remnant.Views, &View{
			Member: v.Member, Replies: v.Replies, LastReply: v.LastReply, DeletedReplies: v.DeletedReplies,
		})
	}
	return remnant
}

// NewRemnant returns a remnant without replies for the expired parent of a reply.
func NewRemnant(reply *wire.RoomMessage) *Entry {
	return &Entry{Message: &wire.RoomMessage{Room: reply.Room, Offset: reply.ReplyTo}}
}

// ExtendRemnant adds a stored reply to a remnant, and reports whether that ended before it.
func (e *Entry) ExtendRemnant(reply *Entry) (extended bool) {
	m := reply.Message
	for _, link := range reply.Views {
		if link.ReplyNumber == 0 || m.Offset <= e.ViewOf(link.Member).GetLastReply() {
			continue
		}
		v := e.EnsureView(link.Member)
		if v.LastReply == 0 {
			v.DeletedReplies = e.DeletedReplies
		}
		v.Replies, v.LastReply = link.ReplyNumber, m.Offset
		extended = true
	}
	if m.ReplyNumber != 0 && m.Offset > e.LastReply {
		e.Message.Replies, e.LastReply = m.ReplyNumber, m.Offset
		extended = true
	}
	return extended
}

// LinkFor returns a stored reply's number and predecessor in the thread that a member sees.
func (e *Entry) LinkFor(member uint32) (number, previous uint64) {
	if v := e.ViewOf(member); v.GetReplyNumber() != 0 {
		return v.ReplyNumber, v.PreviousReply
	}
	return e.Message.ReplyNumber, e.PreviousReply
}

// HasParticipant reports whether any of a message's summaries lists a user.
func (e *Entry) HasParticipant(user string) bool {
	return slices.ContainsFunc(e.Summaries(nil), func(s Summary) bool { return slices.Contains(*s.Participants, user) })
}

func without(users []string, user string) []string {
	return slices.DeleteFunc(users, func(other string) bool { return other == user })
}

// AppliesTo reports whether the row is from a user's current membership. f may be nil.
func (f *Follower) AppliesTo(m *Member) bool {
	return f != nil && m.IsMember() && (f.At >= m.Since || f.Imported && m.Since == m.Imported.GetSince())
}

// Follows reports whether the row makes a user a follower. f may be nil.
func (f *Follower) Follows(m *Member) bool { return f.AppliesTo(m) && !f.Unfollowed }
