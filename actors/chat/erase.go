package chat

import (
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// erasuresPerStep is the number of entries that one step anonymizes. While more are left, the message is redelivered.
const erasuresPerStep = 500

// eraseUser removes a user from the room and their ID from its log. Their messages stay without an author, unless
// bodies is set.
func (s *Step) eraseUser(user string, bodies bool) {
	m := s.Member(user)
	s.removeAnonymously(user, m)
	budget := erasuresPerStep
	walkChain(s.Rows, &m.LastNamed, &budget, func(e *schema.Entry) (previous uint64) {
		i := IndexOfUser(e.Message.Members, user)
		previous = e.PreviousNamed[i]
		e.Message.Members = slices.Delete(e.Message.Members, i, i+1)
		e.PreviousNamed = slices.Delete(e.PreviousNamed, i, i+1)
		if e.Message.Erased = s.room.IsLobby(); e.Message.From == user {
			e.Message.From = ""
		}
		s.Write(schema.EntryRow(m.LastNamed), e)
		return previous
	})
	walkChain(s.Rows, &m.LastEntry, &budget, func(e *schema.Entry) uint64 {
		e.Message.From, e.Message.ClientId = "", ""
		if dropPrivateContent(s, e); e.OnlyFor != "" {
			blankHiddenEntry(s, e)
		} else if bodies {
			deleted := e.Message.Deleted || e.Message.Body != ""
			s.replaceContent(e, &wire.RoomMessage{Deleted: deleted, EditedAt: e.Message.EditedAt})
		} else {
			s.Write(schema.EntryRow(m.LastEntry), e)
		}
		return e.Previous
	})
	s.WriteHead()
	if m.LastEntry != 0 || m.LastNamed != 0 {
		s.Out.Redeliver, s.Out.Unfinished = true, true
		s.Write(schema.MemberRow(user), m)
	} else {
		s.Write(schema.MemberRow(user), nil)
	}
}

// removeAnonymously ends a membership. The published entry names the user, but the stored one does not.
func (s *Step) removeAnonymously(user string, m *schema.Member) {
	if peer := s.Member(m.Peer); peer.Peer != "" {
		peer.Peer, peer.Blocks = "", false
		s.Write(schema.MemberRow(m.Peer), peer)
	}
	s.head.Private = slices.DeleteFunc(s.head.Private, func(p *schema.PrivateLog) bool { return p.Member == m.Number })
	lastNamed := m.LastNamed
	changes, status := s.completeEntry(s.RemoveMember(user))
	m.LastNamed = lastNamed
	// The user's own actors have been erased, and must not get new rows.
	s.Effects.Index = slices.DeleteFunc(s.Effects.Index, func(e IndexEntry) bool { return e.User == user })
	s.Out.Messages = slices.DeleteFunc(s.Out.Messages, func(m kernel.Message) bool { return m.To.User == user })
	if len(changes) == 0 && status == nil {
		return
	}
	stored := &wire.RoomMessage{Members: slices.Clone(changes), Lobby: status, Erased: s.room.IsLobby()}
	if i := IndexOfUser(changes, user); i >= 0 {
		stored.Members, s.previousNamed = slices.Delete(stored.Members, i, i+1), slices.Delete(s.previousNamed, i, i+1)
	}
	s.appendEntry(stored, &schema.Member{})
	published := schema.Placeholder(stored)
	published.Members, published.Lobby = changes, status
	s.publishInstead(published)
}

// walkChain visits linked entries, starting at *at, until the budget is spent. visit returns the previous offset.
// Afterwards, *at is where to continue, or 0 if all retained entries have been visited.
func walkChain(rows core.Rows, at *uint64, budget *int, visit func(*schema.Entry) (previous uint64)) {
	for ; *at != 0 && *budget > 0; *budget-- {
		e := schema.ReadEntry(rows, *at)
		if e == nil {
			*at = 0
			return
		}
		*budget -= history.Weight(e.Message) / 512 // large entries cost more, so that the step fits one proposal
		*at = visit(e)
	}
}
