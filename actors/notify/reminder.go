package notify

import (
	"cmp"
	"slices"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/notify/rule"
	"muster/clients/wire"
)

// The event user.unread reminds a user of messages that have stayed unread, for example by email. Its state changes
// only in writes that the push decision makes anyway. An event covers all notes that are waiting by then, and is stored
// with Head.RemindedAt, from which the next one keeps its distance.

const (
	maxReminded = 100 // conversations in one event

	// The minimum times between two events, in ms. The longer one applies to more messages in a conversation that an
	// event has listed, until the user reads it or is mentioned there by name.
	remindEvery = 3_600_000
	repeatEvery = 24 * 3_600_000

	// While the user must not be disturbed, the notifier checks again at this interval, for a limited time. In ms.
	postponeBy      = 15 * 60_000
	maxPostponement = 3 * 24 * 3_600_000
)

// isWaiting reports whether a note has a message that no event has covered yet.
func (s *step) isWaiting(n *Note) bool {
	return n.WaitingSince > s.head.RemindedAt && n.Unread.messages() > 0
}

// reminderDue returns when a waiting note causes an event, in Unix ms.
func (s *step) reminderDue(n *Note) int64 {
	distance := int64(remindEvery)
	if n.Reminded {
		distance = repeatEvery
	}
	return max(n.WaitingSince+s.reach.RemindAfter, s.head.RemindedAt+distance)
}

// startWaiting plans a reminder for a message that the user wants to hear of.
func (s *step) startWaiting(about string, n *Note, t *Teaser) {
	if s.reach.RemindAfter == 0 || !isConversation(about) {
		return
	}
	if !s.isWaiting(n) {
		n.WaitingSince = max(s.now, s.head.RemindedAt+1)
	}
	n.Reminded = n.Reminded && t.Kind() < rule.Named
	n.recordKind()
	s.planReminder(n)
}

func (s *step) planReminder(n *Note) {
	s.head.RemindAt = domain.Earlier(s.head.RemindAt, max(s.reminderDue(n), s.now+s.reach.RemindAfter))
}

// recordKind keeps what a reminder needs of a report's messages, which clearPending drops.
func (n *Note) recordKind() {
	u := n.Unread
	n.WaitingKind = uint32(max(u.Urgent.Kind(), u.Followed.Kind(), u.Last.Kind()))
	n.WaitingMention = u.Urgent.GetMention()
}

// trackReading updates a note's wait for a new report. The wait starts again if the user has read since the old one.
func (s *step) trackReading(n *Note, old *Unread) {
	hasRead := old != nil && (n.Unread.Read > old.Read || len(n.Unread.Seen) > 0)
	wasCovered := n.WaitingSince != 0 && n.WaitingSince <= s.head.RemindedAt
	n.Reminded = (n.Reminded || wasCovered) && !hasRead && n.Unread.messages() > 0
	if !s.isWaiting(n) {
		n.WaitingSince = 0
		n.WaitingKind = 0
		n.WaitingMention = false
		return
	}
	n.recordKind()
	if hasRead {
		n.WaitingSince = max(s.now, n.WaitingSince)
		s.planReminder(n)
	}
}

// updateReminder sends the event if it is due, and adds its time to the notifier's timer.
func (s *step) updateReminder() {
	if s.head.RemindAt != 0 && s.head.RemindAt <= s.now {
		s.head.RemindAt = s.remind()
		s.mustWrite = true
	}
	s.next = domain.Earlier(s.next, s.head.RemindAt)
}

// remind sends the event if a message has waited long enough. It returns when to try again, in Unix ms, or 0.
func (s *step) remind() (next int64) {
	waiting, due := s.waitingConversations()
	switch {
	case len(waiting) == 0 || s.reach.RemindAfter == 0:
		return 0
	case s.now < due:
		return due
	case s.reach.Unknown:
		return s.now + 1000
	case s.now < s.reach.ActiveUntil:
		return s.reach.ActiveUntil + min(s.reach.RemindAfter, postponeBy)
	case !s.reach.mayDisturb(s.now) && s.now < due+maxPostponement:
		return s.now + postponeBy
	case s.reach.mayDisturb(s.now):
		data := &wire.UnreadEvent{Conversations: waiting[:min(len(waiting), maxReminded)]}
		data.More = len(waiting) > maxReminded
		s.out.Events = append(s.out.Events, kernel.Event{Type: wire.EventUnread, User: s.user, Data: data})
	}
	s.head.RemindedAt = s.now
	return 0
}

// waitingConversations returns what an event would list now, longest unread first, and when the first of them is due.
// The user may have left or silenced a room since its message.
func (s *step) waitingConversations() (all []wire.UnreadConversation, due int64) {
	for about, stored := range s.notes {
		n := cmp.Or(s.updated[about], stored)
		if !s.isWaiting(n) {
			continue
		}
		kind := rule.Kind(n.WaitingKind)
		if n.WaitingMention && kind == rule.Ordinary { // release 0.6 stores no kind
			kind = rule.Named
		}
		settings := s.reach.settingsOf(about)
		if settings == nil || s.reach.silencedBy(s.now, about, settings, kind) != "" {
			continue
		}
		due = domain.Earlier(due, s.reminderDue(n))
		all = append(all, wire.UnreadConversation{
			Room: roomOf(about), Direct: isDirect(about), Threads: isThreads(about),
			Unread: n.Unread.messages(), Mention: n.WaitingMention, SinceAt: n.WaitingSince,
		})
	}
	slices.SortStableFunc(all, func(a, b wire.UnreadConversation) int { return cmp.Compare(a.SinceAt, b.SinceAt) })
	return all, due
}
