package chat

import (
	"cmp"
	"time"

	"muster/actors/chat/document"
	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/kernel"
	"muster/actors/notify"
	"muster/clients/wire"
)

// membersPerRoundStep is the number of members that a push round examines in one step.
const membersPerRoundStep = 200

// maxPushWait is how long a push can be expected to wait for its user or their device.
const maxPushWait = 48 * time.Hour

// causesPush reports whether a message, or any if m is nil, can cause a push notification.
func (s *Step) causesPush(m *wire.RoomMessage) bool {
	isPersonal := len(m.GetMentions()) > 0 || m.GetInRoom() || m.GetOnly() != nil
	return s.Env.Push && !s.head.Ephemeral && (isPersonal || !s.room.Large())
}

// mayAwaitPush reports whether notifiers must learn that a message expires: it is the last one, without which a badge
// would count a room that shows nothing to read, or they may hold its preview. Other messages are skipped, so that
// routine trimming starts no push rounds.
func (s *Step) mayAwaitPush(e *schema.Entry) bool {
	m := e.Message
	isHeld := (len(m.Mentions) > 0 || m.Only != nil) && s.Now-int64(m.At) < maxPushWait.Milliseconds()
	return isHeld || m.Offset == s.head.LastInRoom().Offset
}

func (s *Step) newScanner() *unread.Scanner {
	return &unread.Scanner{
		Head: s.head, Rows: s.Rows, Now: s.Now, Epoch: s.room.Epoch(), MentionsOnly: s.room.Large(),
		Title: document.Title(s.room.publicDocument(s.Rows)), First: s.room.FirstRetained(s.Rows),
	}
}

// roundDeadline returns when the room needs a timer for its push rounds, in Unix ms, or 0.
func (r *Room) roundDeadline() int64 {
	at := r.roundDue()
	severalSteps := r.head.Round != nil || r.head.Members > membersPerRoundStep // their reports leave together
	if severalSteps || r.head.NextRound.GetCorrectAt() != 0 {
		return at
	}
	return kernel.AlignSoon(at)
}

// runPushRound starts or continues a push round.
func (s *Step) runPushRound() {
	h := s.head
	s.WriteHead()
	if !s.Env.Push {
		h.Round, h.NextRound = nil, nil
		return
	}
	if h.Round == nil {
		unread.StartRound(h, s.Now)
	}
	round, scanner, n := h.Round, s.newScanner(), 0
	h.Round = nil
	for at, m := range schema.ScanMembers(s.Rows, round.From) {
		user := at.ID
		n++
		if n > membersPerRoundStep {
			h.Round, round.From, round.At = round, user, s.Now+1
			return
		}
		if cached := s.room.members[user]; cached != nil {
			m = cached
		}
		s.examineMember(scanner, round, user, m)
	}
	h.ReportedThrough = max(h.ReportedThrough, round.Through)
	if round.From != "" { // the reports of the earlier steps have waited for this one
		s.Out.Urgency = kernel.Immediate
	}
}

// examineMember sends a round's report to a member's notifier if that needs one, and stores what has changed.
func (s *Step) examineMember(scanner *unread.Scanner, round *schema.Round, user string, m *schema.Member) {
	implied := max(m.Notified, round.Through) // after this round, if the member follows rounds and is not stored
	wasImplied := unread.ResolveNotified(s.head, user, m)
	delivered := s.room.receiptOf(user, s.Rows).GetDelivered()
	follows := scanner.NoteFollowedReply(round, user, m)
	reports := m.IsMember() && scanner.NeedsReport(round, user, m, delivered)
	if reports {
		upTo := unread.LastOffset(s.head, m)
		if round.CorrectsOnly { // the member still has time to read newer messages
			upTo = m.Notified
		}
		s.sendToNotifier(user, scanner.Report(user, m, upTo, round))
	}
	absent := wasImplied || reports && delivered < m.Notified
	m.FollowsRounds = absent && m.Notified != 0 && m.Notified >= round.Through
	stillImplied := wasImplied && m.FollowsRounds && m.Notified == implied
	if changed := (reports || wasImplied) && !stillImplied; changed || follows {
		s.Write(schema.MemberRow(user), m)
	}
}

// updateNotifier corrects an earlier report after a member has read on or left. It does not wait for a round, because
// the notifier may be about to push. The caller stores the member.
func (s *Step) updateNotifier(user string, m *schema.Member) {
	if m.Notified != 0 || m.Mark != nil {
		s.correctNotifier(user, m, nil)
	}
}

// correctNotifier is updateNotifier, also for a notifier that seems to know of nothing. changes may be nil.
func (s *Step) correctNotifier(user string, m *schema.Member, changes *schema.Round) {
	if !s.Env.Push && m.Notified == 0 {
		return
	}
	unread.ResolveNotified(s.head, user, m)
	upTo := m.Notified
	if !m.IsMember() {
		upTo = 0
	}
	s.sendToNotifier(user, s.newScanner().Report(user, m, upTo, changes))
}

// resendReports reports what a member has not read, for a notifier that ignored it while they had no push token.
func (s *Step) resendReports(user string) {
	m := s.Member(user)
	if !m.IsMember() {
		return
	}
	wasReported := m.Notified != 0 || m.Mark != nil
	awaitsRound := s.head.Round != nil || s.head.NextRound != nil
	if wasReported || !awaitsRound {
		isBacklog := m.Notified == 0 && !awaitsRound // no round has seen the messages, as after an import
		report := s.newScanner().Report(user, m, unread.LastOffset(s.head, m), nil)
		report.Resent = true
		report.Backlog = isBacklog
		if wasReported || report.Last != nil {
			s.sendToNotifier(user, report)
			s.Write(schema.MemberRow(user), m)
		}
	}
	s.threads.Inbox(user, m).Resend()
}

func (s *Step) sendToNotifier(user string, report *notify.Unread) {
	s.sendInBackground(user, &notify.Message{What: &notify.Message_Unread{Unread: report}})
}

func (s *Step) sendInBackground(user string, m *notify.Message) {
	if s.isBot(user) { // its workers claim the messages instead
		return
	}
	if keep := s.room.keepMs(); keep < maxPushWait.Milliseconds() {
		cmp.Or(m.GetUnread(), m.GetReplies()).ExpireAfter(keep)
	}
	s.Out.Send(notify.NotifierKind, user, m)
	s.Out.Messages[len(s.Out.Messages)-1].Background = true
}
