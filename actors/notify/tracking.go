package notify

import (
	"cmp"

	"muster/actors/domain"
	"muster/actors/kernel"
)

// With Reach.NeedsToken, a notifier ignores the reports of rooms until its user has a push token. The rooms' own rows
// tell what is unread, so the notifier then asks each room to resend its last report, which restores the badge. It
// then tracks rooms for at least minTracking, so that a user cannot repeat that work at will by removing their token.
//
//	Head                         State
//	none                         it may have ignored reports, because that takes no write
//	LacksRooms                   it ignores reports, and deletes the notes of rooms
//	LacksRooms and TrackedSince  it is asking the rooms, from NextRoom on
//	otherwise                    it has all reports

const (
	roomsPerStep = 200            // that are asked to resend
	minTracking  = 24 * 3_600_000 // ms

	// maxBacklogAge is how long before a user's first token a message may have been sent and still be pushed, in ms. It
	// covers a message that arrives while a new user is granting their app the permission.
	maxBacklogAge = 120_000
)

// Effects is a notifier's Output.Effects.
type Effects struct {
	Resend []string // the rooms that must be asked to resend their reports
}

// IgnoresRooms reports whether, with Reach.NeedsToken and no token, a room's report would leave a notifier unchanged.
func IgnoresRooms(rows domain.Rows) bool {
	head := new(Head)
	return !rows.Get(kernel.HeadRow(), head) || head.ignoresRooms()
}

// HasDecided reports whether a notifier has ever decided on a message, so that stored events may show one.
func HasDecided(rows domain.Rows) bool {
	return domain.Read[Head](rows, kernel.HeadRow()).Decisions > 0
}

func (h *Head) ignoresRooms() bool { return h.LacksRooms && h.TrackedSince == 0 }

// updateTracking starts or stops ignoring rooms, at the beginning of a step.
func (s *step) updateTracking(hasHead bool) {
	lacksToken := s.reach.NeedsToken && s.reach.TokenSince == 0
	if s.reach.NeedsToken && !hasHead {
		s.head.LacksRooms = true
	}
	if lacksToken && !s.head.LacksRooms && s.now >= s.head.TrackedSince+minTracking {
		s.head.LacksRooms = true
		s.head.TrackedSince = 0
		s.mustWrite = true
	}
	if s.head.ignoresRooms() && !lacksToken && len(s.notesOfRooms()) == 0 {
		s.head.TrackedSince = cmp.Or(s.reach.TokenSince, s.now)
	}
}

// notesOfRooms returns the collapse keys of the stored notes for rooms and their threads.
func (s *step) notesOfRooms() (keys []string) {
	for about := range s.notes {
		if isConversation(about) {
			keys = append(keys, about)
		}
	}
	return keys
}

// handleRoomReport is handleReport for a room or its threads.
//
// An ignored report leaves no record, so its room can send it again after a failover, even behind newer ones. A report
// that is old enough for that could push a message that has been read. The notifier asks for a new one instead.
func (s *step) handleRoomReport(about string, report *Unread) {
	s.next = s.head.Alarm
	switch {
	case s.head.ignoresRooms():
	case s.head.TrackedSince == 0 || s.reach.ReportedAt > s.head.TrackedSince || report.Resent:
		s.handleReport(about, report)
	case report.hasUnread():
		s.requestReports(roomOf(about))
	default: // a room resends nothing if all is read
		s.handleReport(about, report)
		s.requestReports(roomOf(about))
	}
}

func (s *step) requestReports(rooms ...string) {
	effects := kernel.EffectsOf[Effects](s.out)
	effects.Resend = append(effects.Resend, rooms...)
	s.out.Effects = effects
	s.mustWrite = true // messages are stored only with a write
}

// reconcileRooms does the next part of what LacksRooms requires, at the end of a step.
func (s *step) reconcileRooms() {
	if s.head.ignoresRooms() {
		s.deleteNotesOfRooms()
	} else if s.head.LacksRooms {
		s.requestNextReports()
	}
}

// deleteNotesOfRooms deletes notes that would become stale. The user had no token, so no phone displays their pushes.
func (s *step) deleteNotesOfRooms() {
	keys := s.notesOfRooms()
	for _, about := range keys[:min(len(keys), notesPerStep)] {
		s.out.Writes = append(s.out.Writes, domain.Put{Row: NoteRow(about)})
		s.updated[about] = &Note{Unread: &Unread{}}
	}
	if len(keys) > 0 { // more may be left, or a token may have arrived
		s.next = s.now + 1
		s.head.Badge = 0 // or the next step would report a lower badge, although nothing was read
	}
}

func (s *step) requestNextReports() {
	rooms := s.reach.Rooms(s.head.NextRoom, roomsPerStep+1)
	s.head.LacksRooms = len(rooms) > roomsPerStep
	s.head.NextRoom = ""
	if s.head.LacksRooms {
		s.head.NextRoom = rooms[roomsPerStep]
		s.next = s.now + 1
	}
	s.requestReports(rooms[:min(len(rooms), roomsPerStep)]...)
}

// skipBacklog marks the old messages of a resent report as decided. They count toward the badge, but a first token must
// not bring a notification for each unread conversation.
func (s *step) skipBacklog(n *Note) {
	if !n.Unread.Resent {
		return
	}
	for _, field := range n.Unread.teasers() {
		if t := *field; t != nil && (n.Unread.Backlog || t.At < s.head.TrackedSince-maxBacklogAge) {
			n.Decided = max(n.Decided, t.Offset)
		}
	}
}
