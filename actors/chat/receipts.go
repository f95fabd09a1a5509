package chat

import (
	"muster/actors/chat/receipts"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	// An ack is never rejected. The handler ignores one that is not from a member.
	Register((*wire.Command).GetAck, Command[*wire.Ack]{Access: Anyone, Handle: (*Step).handleAck})
	Register((*wire.Command).GetReceipts, Command[*wire.Receipts]{
		Access: MembersOrBackend, Rules: []Rule{NotEphemeral}, Handle: (*Step).handleReceipts,
	})
}

// handleAck records how far one of the caller's devices has received the log.
func (s *Step) handleAck(me *schema.Member, m *wire.Ack) kernel.Reply {
	s.Out.Urgency = kernel.Lazy
	if Members(s, me) && len(m.Rooms) == 1 {
		s.recordReceipt(me, min(m.Rooms[0].Offset, s.head.Offset), 0)
	}
	return kernel.Reply{}
}

// handleReceipts lists who has received or read a message.
func (s *Step) handleReceipts(me *schema.Member, m *wire.Receipts) kernel.Reply {
	if !s.room.offersReceipts() {
		return kernel.Reject(domain.Limit, "receipts are not available in rooms with more than %d members",
			limits.Receipts)
	}
	thread := uint64(0)
	if target := s.reader(me).Message(m.Offset).GetMessage(); target.GetThreadOnly() && s.threads.Enabled() {
		thread = target.ReplyTo
	}
	list := receipts.List(s.Rows, s.In.User, me, m.Offset, thread)
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Receipts{Receipts: list}}}
}

func (r *Room) offersReceipts() bool { return r.head.Members <= limits.Receipts && !r.head.Ephemeral }

// receiptOf returns a member's receipt. It is nil until the room has receipts; see loadReceipts.
func (r *Room) receiptOf(user string, rows domain.Rows) *receipts.Receipt {
	if r.head.HasReceipts {
		r.receipts.Load(rows)
	}
	return r.receipts.Of(user)
}

// ticks returns the ticks that a member received last, or nil if the room offers no receipts.
func (r *Room) ticks(user string, rows domain.Rows) *wire.Ticks {
	if !r.offersReceipts() {
		return nil
	}
	delivered, read := r.receiptOf(user, rows).Ticks()
	return &wire.Ticks{Delivered: delivered, Read: read}
}

// recordReceipt updates the caller's receipt with the offsets that they have reported as delivered or read. In a direct
// room, a blocker's receipt stays as it is, because hiding it would reveal the block. It reports whether the receipt
// could advance.
func (s *Step) recordReceipt(me *schema.Member, delivered, read uint64) bool {
	viewers, tracker := s.Env.Viewers, &s.room.receipts
	if viewers == nil || viewers.Invisible || me.Blocks || !s.room.offersReceipts() {
		return false
	}
	s.loadReceipts()
	tracker.Record(s.In.User, delivered, me.Read, viewers, s.Now)
	if s.room.hasEarlierMessages(me) {
		tracker.Of(s.In.User).Confirm(delivered, read)
	}
	return true
}

// loadReceipts loads the room's receipts. The first call creates one for every member.
func (s *Step) loadReceipts() {
	tracker := &s.room.receipts
	if !s.head.HasReceipts {
		tracker.Enable()
		for at, m := range schema.ScanMembers(s.Rows, "") {
			if m.IsMember() {
				tracker.Add(at.ID, s.memberNumber(at.ID), m.Since)
			}
		}
		s.head.HasReceipts = true
		s.Write(schema.ReceiptsRow(), tracker.Row())
		s.WriteHead()
	}
	tracker.Load(s.Rows)
}

// hideReceipt hides a member's receipt from everyone. That cannot wait for their next ack: the ticks that the receipt
// has held back would then advance, and show when the member came to read.
func (s *Step) hideReceipt(user string) {
	if !s.Member(user).IsMember() || !s.room.offersReceipts() {
		return
	}
	tracker := &s.room.receipts
	if s.head.HasReceipts {
		tracker.ScheduleFlush(s.Now)
	}
	s.loadReceipts()
	tracker.Of(user).Private = true
	s.Write(schema.ReceiptsRow(), tracker.Row())
}

// hasEarlierMessages reports whether a member who has read nothing since joining can read messages from before that.
func (r *Room) hasEarlierMessages(m *schema.Member) bool {
	return m.Read == m.Since && m.ReadCount > 0 && !r.hidesEarlierHistory()
}

// receiptsDeadline returns when the room needs a timer to flush its receipts, in Unix ms, or 0.
func (r *Room) receiptsDeadline() int64 {
	if r.receipts.Throttled() {
		return kernel.AlignSoon(r.receipts.DueAt())
	}
	return r.receipts.DueAt()
}

// flushReceipts stores the receipts and publishes the ticks, if any receipt has changed.
func (s *Step) flushReceipts() {
	tracker := &s.room.receipts
	if tracker.DueAt() == 0 {
		return
	}
	s.Write(schema.ReceiptsRow(), tracker.Row())
	throttled := tracker.Throttled()
	ticks := tracker.Flush(s.room.id, s.Now)
	s.Out.Publishes = append(s.Out.Publishes, ticks...)
	if len(ticks) > 0 && !throttled { // as in a direct room, where the sender watches for the tick
		s.Out.Urgency = kernel.Immediate
	}
}

// syncReceipt adds or removes a user's receipt after their membership has changed.
func (s *Step) syncReceipt(user string, m *schema.Member) {
	tracker := &s.room.receipts
	switch hasReceipt := s.room.receiptOf(user, s.Rows) != nil; {
	case !s.head.HasReceipts || hasReceipt == m.IsMember():
		return
	case !s.room.offersReceipts():
		tracker.Disable()
		s.head.HasReceipts = false
		s.Write(schema.ReceiptsRow(), nil)
		return
	case hasReceipt:
		tracker.Remove(user)
	default:
		tracker.Add(user, s.memberNumber(user), m.Since)
	}
	s.Write(schema.ReceiptsRow(), tracker.Row())
	tracker.ScheduleFlush(s.Now) // a member who has left may have held back the others' ticks
}
