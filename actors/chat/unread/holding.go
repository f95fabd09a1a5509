package unread

import (
	"muster/actors/chat/schema"
	"muster/actors/notify"
)

// A notifier holds a push until notify.PushEvery after the previous one, which costs it a write and a timer. A crowded
// room does that for all of its absent members at once: its rounds in that time hold back their ordinary messages, and
// plan one that reports them. The members' rows tell what is unread, so nothing is stored for them.

const (
	// maxUncrowded is the most members for whom the notifiers' writes cost no more than the room's extra round.
	maxUncrowded = 10
	// holdMargin keeps a report from reaching its notifier just before that may push again, in ms.
	holdMargin = 300
)

func isCrowded(head *schema.Head) bool { return head.Members > maxUncrowded }

// chooseExtent decides how far a round that starts now reports to the members who are still away.
func chooseExtent(head *schema.Head, round *schema.Round, now int64) {
	round.HoldsBack = isCrowded(head) && now < head.ReportedAt+notify.PushEvery
	round.Through = head.ReportedThrough
	if round.HoldsBack {
		return
	}
	round.Through = max(round.Through, head.LastInRoom().Offset)
	if isCrowded(head) && round.Through > head.ReportedThrough {
		head.ReportedAt = now
	}
}

// holdBack reports whether a member's new messages can wait, and if so plans the round that reports them. They can if
// all are ordinary, and no device of the member has received the last reported one.
func (s *Scanner) holdBack(user string, m *schema.Member, delivered uint64) bool {
	if m.Notified <= max(m.Read, delivered) {
		return false
	}
	after := m.Notified
	upTo := LastOffset(s.Head, m)
	hasPersonal := s.lastMention(user, m, after, upTo) != nil || s.followedReply(user, m, after, upTo) != nil ||
		s.lastAddressed(user, m, after, upTo, anyAddressed) != nil
	if hasPersonal {
		return false
	}
	planRound(s.Head, s.Head.ReportedAt+notify.PushEvery+holdMargin)
	return true
}
