package notify

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/notify/rule"
	"muster/clients/wire"
	"muster/internal/displaytext"
)

// NotifierKind is the name of Notifiers.
const NotifierKind = "pushes"

// Notifiers is the kind of the actor that decides on one user's pushes. Its ID is the user's. Its Input.Env is a
// *Reach, or nil while the user is being erased.
var Notifiers = &kernel.Kind{
	Name: NotifierKind, Messages: []proto.Message{&Message{}},
	Restore: func(user string, _ domain.Rows, _ uint64) kernel.Actor { return &notifier{user: user} },
}

// notifier stores each push event in the same write as the decision that caused it, so no message is pushed twice. It
// rereads its head in every step, because an erasure deletes the rows while the actor is in memory.
type notifier struct {
	kernel.IdleTimer
	user string
	head Head
}

// Key prefixes of a notifier's rows, besides its head.
const (
	ofNote     = 'n' // by collapse key
	ofDecision = 'D' // a ring buffer
)

// These bounds keep a step within one proposal.
const (
	pushesPerStep = 8
	notesPerStep  = 200
)

// NoteRow returns the row of the Note for a collapse key: a room's ID, that with wire.ThreadsKey, wire.RingKey or
// wire.GameKey, or wire.OutboxKey.
func NoteRow(about string) domain.Row { return domain.Row{Kind: ofNote, ID: about} }

// Alarm returns when a notifier reconsiders its deferred messages, in Unix ms, or 0 if it has none.
func Alarm(rows domain.Rows) int64 { return domain.Read[Head](rows, kernel.HeadRow()).Alarm }

// needsPunctualTimer reports whether the notifier must stay in memory. A reminder can wait for the stored timer.
func (n *notifier) needsPunctualTimer() bool {
	return n.head.Alarm != 0 && n.head.Alarm != n.head.RemindAt
}

// Deadline implements kernel.Actor.
func (n *notifier) Deadline() (time.Time, bool) {
	if n.needsPunctualTimer() {
		return time.UnixMilli(n.head.Alarm), true
	}
	return n.IdleTimer.Deadline()
}

// Idle implements kernel.Actor.
func (n *notifier) Idle(now time.Time) bool { return !n.needsPunctualTimer() && n.IdleTimer.Idle(now) }

// Step implements kernel.Actor.
func (n *notifier) Step(now time.Time, in *kernel.Input, rows domain.Rows) (out kernel.Output) {
	n.Touch(now, in)
	reach, _ := in.Env.(*Reach)
	n.head.Reset()
	if reach == nil {
		return out
	}
	hasHead := rows.Get(kernel.HeadRow(), &n.head)
	s := step{notifier: n, now: now.UnixMilli(), reach: reach, rows: rows, out: &out, updated: map[string]*Note{}}
	s.updateTracking(hasHead)
	switch m, _ := in.Message.(*Message); {
	case in.Timer:
		s.checkBadge = true
		s.reconsiderAll()
	case m.GetUninvited():
		s.withdrawOffer(in.From)
	case m.GetRing() != nil:
		s.handleReport(in.From+wire.RingKey, m.GetRing())
	case m.GetGame() != nil:
		s.handleReport(in.From+wire.GameKey, m.GetGame())
	case m.GetOutbox():
		s.handleReport(wire.OutboxKey, reach.Outbox)
	case m.GetUnread() != nil:
		s.handleRoomReport(in.From, m.GetUnread())
	case m.GetReplies() != nil:
		s.handleRoomReport(in.From+wire.ThreadsKey, m.GetReplies())
	}
	s.finish()
	if !slices.ContainsFunc(s.pushes, func(e *wire.PushEvent) bool { return e.Room == "" }) {
		out.Urgency = kernel.Lazy // unlike a match or a ring, a room's message has already waited for its round
	}
	return out
}

// step is a notifier while it handles one input.
type step struct {
	*notifier
	now   int64 // Unix ms
	reach *Reach
	rows  domain.Rows
	out   *kernel.Output

	next    int64            // the next timer
	stored  []storedNote     // all notes, once the step has needed them
	updated map[string]*Note // the notes that this step has updated
	pushes  []*wire.PushEvent
	routine []*wire.PushEvent // those of pushes that can wait for the shard's next flush
	// badgeUpdate cancels messages that have no push to retract. It is sent only if the badge would stay too high.
	badgeUpdate *wire.PushEvent
	checkBadge  bool // the badge may have fallen since the last event
	mustWrite   bool // the head is stored even if no other row is
}

// storedNote is a note with its collapse key.
type storedNote struct {
	about string
	note  *Note
}

// notes yields all stored notes by collapse key. A step decodes them only once.
func (s *step) notes(yield func(about string, n *Note) bool) {
	if s.stored == nil {
		for at, n := range domain.Scan[Note](s.rows, NoteRow(""), NoteRow("\xff")) {
			s.stored = append(s.stored, storedNote{at.ID, n})
		}
	}
	for _, stored := range s.stored {
		if !yield(stored.about, stored.note) {
			return
		}
	}
}

// reconsiderAll decides again on all deferred messages.
func (s *step) reconsiderAll() {
	for about, n := range s.notes {
		switch {
		case len(s.pushes) >= pushesPerStep || len(s.out.Writes) >= notesPerStep:
			s.next = s.now + 1
		case s.head.ignoresRooms() && isConversation(about): // finish deletes the note
		case about == wire.OutboxKey:
			s.updateNote(about, n, s.reach.Outbox)
		default:
			s.updateNote(about, n, nil)
		}
	}
}

// handleReport updates one note. The timer for the other notes stays.
func (s *step) handleReport(about string, report *Unread) {
	s.next = s.head.Alarm
	// A report that was on its way when the user left the room, or was erased, must not create rows.
	listed := func() bool { return !isConversation(about) || s.reach.settingsOf(about) != nil }
	if n := new(Note); s.rows.Get(NoteRow(about), n) || report.hasUnread() && listed() {
		s.updateNote(about, n, report)
	}
}

func (u *Unread) hasUnread() bool { return u.GetLast() != nil || u.GetMarked() > 0 }

// updateNote applies a report, if there is one, decides on the pending message, and stores the note if it has changed.
func (s *step) updateNote(about string, n *Note, report *Unread) {
	before := n.encode()
	if report != nil {
		s.applyReport(about, n, proto.CloneOf(report))
	}
	for _, t := range n.Unread.teasers() {
		*t = s.reach.withoutErased(*t)
		if expires := (*t).GetExpires(); expires != 0 && expires < s.now && isConversation(about) {
			*t = nil
		}
	}
	var settings *wire.ConversationSettings
	if isConversation(about) && n.pending() != nil {
		if settings = s.reach.settingsOf(about); settings == nil { // the user has left the room since
			s.applyReport(about, n, &Unread{Epoch: n.Unread.Epoch})
		}
	}
	s.updated[about] = n
	if t := n.pending(); t == nil || s.applyRule(about, settings, n, t) != held {
		n.recordMention(t)
		n.clearPending()
	}
	if n.Unread.Count+n.Unread.Marked == 0 { // the note is still needed until the next push would be allowed
		if s.now >= n.PushedAt+PushEvery {
			s.out.Writes = append(s.out.Writes, domain.Put{Row: NoteRow(about)})
			return
		}
		s.next = domain.Earlier(s.next, n.PushedAt+PushEvery)
	}
	if !bytes.Equal(n.encode(), before) {
		s.out.Writes = append(s.out.Writes, domain.Put{Row: NoteRow(about), Value: n})
	}
}

// encode returns a note's encoding. Every timer checks all of a user's notes for changes, and comparing encodings is
// several times cheaper than proto.Clone and proto.Equal.
func (n *Note) encode() []byte {
	encoded, _ := proto.Marshal(n) // an invalid note differs from the stored one, so its write reports the error
	return encoded
}

// applyReport replaces a note's unread state. It drops a deferred message and retracts a push if they are obsolete.
func (s *step) applyReport(about string, n *Note, report *Unread) {
	old, pending, obsolete := n.Unread, n.pending(), report.obsoleteReason
	latest := max(n.Decided, pending.GetOffset())
	n.Unread = report
	n.keepFinished(old, report)
	if old.GetEpoch() != report.Epoch {
		n.Decided, obsolete = 0, func(uint64) string { return "gone" }
		n.DecidedMentions = nil
	}
	s.skipBacklog(n)
	n.DecidedMentions = slices.DeleteFunc(n.DecidedMentions, func(at uint64) bool { return at <= report.Read })
	if why := obsolete(pending.GetOffset()); pending != nil && why != "" {
		s.logDecision(about, pending.Offset, dropped, why)
		n.Why = ""
	}
	cancel := func(offset uint64) *wire.PushEvent {
		e := s.newEvent(about, n, offset)
		e.Epoch, e.Reason = wire.EpochWord(old.Epoch), obsolete(offset)
		return e
	}
	s.checkBadge = s.checkBadge || report.hasFewerThan(old)
	s.trackReading(n, old)
	n.ShownEdited = n.ShownEdited || slices.Contains(report.Edited, n.shownOffset())
	switch {
	case n.Shown != 0 && obsolete(n.Shown) != "":
		s.logDecision(about, n.Shown, cancelled, obsolete(n.Shown))
		s.retractShown(n, cancel(n.Shown))
	case n.Shown == 0 && report.messages() < old.messages() && obsolete(latest) != "":
		s.badgeUpdate = cancel(latest)
	}
	s.retractEarlier(n, cancel)
	report.Deleted, report.Edited, report.Seen = nil, nil, nil
	report.Resent = false
}

// retractShown cancels a note's last push with e.
func (s *step) retractShown(n *Note, e *wire.PushEvent) {
	e.Lobby, s.pushes = n.ShownLobby, append(s.pushes, e)
	n.Shown, n.ShownLobby, n.ShownEdited, n.ShownMessage = 0, "", false, 0
}

// applyRule decides on a message, carries out the decision and returns the outcome.
func (s *step) applyRule(about string, settings *wire.ConversationSettings, n *Note, t *Teaser) string {
	if hasReadGrace(about, settings) {
		n.Since = cmp.Or(n.Since, s.now)
	}
	s.reach.hideBlockedOpponent(t)
	v := s.reach.decide(s.now, about, settings, n, t)
	if !v.isUnwanted() {
		s.startWaiting(about, n, t)
	}
	if next := s.head.RangAt + inviteEvery; v.what == pushed && t.isCall() && s.now < next {
		v = verdict{held, "recent", next} // one user can create any number of lobbies
	}
	var sender *wire.Profile
	if v.what == pushed && t.From != "" && s.reach.Profile != nil {
		var waitUntil int64
		if sender, waitUntil = s.reach.Profile(t.From); waitUntil != 0 { // too brief to log as a decision
			s.next = domain.Earlier(s.next, waitUntil)
			return held
		}
	}
	if v.why != n.Why {
		s.logDecision(about, t.Offset, v.what, v.why)
	}
	n.Why, s.next = v.why, domain.Earlier(s.next, v.until)
	if v.what == pushed {
		n.keepEarlier(t.Lobby)
		n.Shown, n.ShownLobby, n.ShownEdited, n.PushedAt = t.Offset, t.Lobby, false, s.now
		n.ShownMessage = t.Message
		if t.isCall() {
			s.head.RangAt = s.now
		}
		e := s.newEvent(about, n, t.Offset)
		s.pushes = append(s.pushes, e)
		if n.Unread.Crowded && t.Kind() == rule.Ordinary {
			s.routine = append(s.routine, e)
		}
		e.From, e.Preview, e.Mention, e.ReplyTo = t.From, displaytext.Clean(t.Preview), t.Mention, t.ReplyTo
		e.FromName, e.FromPicture = displaytext.Clean(sender.GetName()), sender.GetPicture()
		e.Title = displaytext.Clean(n.Unread.Title)
		e.Class, e.ClientID, e.ExpiresAt = cmp.Or(t.Class, "normal"), t.ClientId, t.Expires
		e.Lobby, e.LobbyEvent, e.Files, e.FileKind = t.Lobby, t.LobbyEvent, t.Files, t.FileKind
	}
	return v.what
}

func (s *step) newEvent(about string, n *Note, offset uint64) *wire.PushEvent {
	e := &wire.PushEvent{
		Devices: append([]wire.PushDevice{}, s.reach.Devices...), CollapseKey: about,
		Epoch: wire.EpochWord(n.Unread.Epoch), Offset: offset, Unread: n.Unread.messages(),
	}
	if offset == n.Shown {
		e.Offset = n.shownOffset()
	}
	if isConversation(about) {
		e.Room, e.Direct = roomOf(about), isDirect(about)
	}
	return e
}

// finish turns the pushes into events, and stores the head and the timer.
func (s *step) finish() {
	s.reconcileRooms()
	s.updateReminder()
	if len(s.pushes) == 0 {
		s.lowerBadge()
	}
	if len(s.pushes) > 0 {
		s.head.Badge = s.badge()
		for _, e := range s.pushes {
			event := kernel.Event{Type: wire.EventPushRequest, User: s.user, Data: e}
			event.Lazy = slices.Contains(s.routine, e)
			e.UnreadTotal = s.head.Badge
			if e.Reason != "" {
				event.Type = wire.EventPushCancel
			}
			s.out.Events = append(s.out.Events, event)
		}
	}
	if s.next != s.head.Alarm {
		s.out.Timer, s.head.Alarm = kernel.Timer{At: s.next, Cancel: s.head.Alarm}, s.next
	} else if len(s.out.Writes)+len(s.pushes)+len(s.out.Events) == 0 && !s.mustWrite {
		return
	}
	s.out.Writes = append(s.out.Writes, domain.Put{Row: kernel.HeadRow(), Value: &s.head})
}
