package chat

import (
	"slices"

	"muster/clients/wire"
)

// thread adds a new reply to those of its message. They lead back to each other, so a thread has no rows of its own.
func (s *step) thread(reply *Entry) {
	of := s.entry(reply.Said.ReplyTo)
	if of == nil || !of.counts() || of.Said.Offset < s.floor() {
		return
	}
	of.Said.Replies++
	reply.Said.ReplyNumber, reply.ReplyBefore, of.LastReply = of.Said.Replies, of.LastReply, reply.Said.Offset
	s.put(entryRow(of.Said.Offset), of)
}

// replies reads a page of a thread, backward; false: the caller knows of no such thread.
func (s *step) replies(p *wire.HistoryReply, m *wire.History, limit int) bool {
	of := s.entry(m.ReplyTo)
	if of == nil || m.ReplyTo < p.First {
		return false
	}
	at := of.LastReply
	if m.Before != 0 {
		later := s.entry(m.Before)
		if later.GetSaid().GetReplyTo() != m.ReplyTo {
			return false
		}
		at = later.ReplyBefore
	}
	p.From, p.To = at+1, at
	for size := 0; at != 0 && len(p.Messages) < limit && size < pageBytes; {
		e := s.entry(at) // kept, as it is younger than the message
		p.Messages, p.From, at = append(p.Messages, s.seen(e)), at, e.ReplyBefore
		size += weight(e.Said)
	}
	slices.Reverse(p.Messages)
	p.More = at != 0
	return true
}
