package unread

import (
	"cmp"
	"slices"
	"strings"

	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/notify"
	"muster/actors/notify/rule"
	"muster/clients/wire"
)

const (
	roundDelay = 1200             // ms after a message, by when connected devices have acknowledged it
	roundEvery = notify.ReadGrace // minimum ms between rounds; a member who received a message has that long to read it
	lookBack   = 256              // messages searched for one to show in a push
	maxDeleted = 100              // deleted messages that a round reports, and likewise edited ones

	correctionDelayPerMember = 10 // ms; a correction can cost as much as a round, so larger rooms get fewer
)

// planRound plans a round for the given time, or for the earliest later time that the rate allows.
func planRound(head *schema.Head, at int64) *schema.Round {
	if head.NextRound == nil {
		head.NextRound = &schema.Round{}
	}
	r := head.NextRound
	r.At = domain.Earlier(r.At, max(at, head.RoundAt+roundEvery))
	return r
}

// PlanMessage plans a round for the message that was just appended.
func PlanMessage(head *schema.Head, now int64, m *wire.RoomMessage) {
	r := planRound(head, now+roundDelay)
	if r.Fresh == 0 {
		r.Fresh = m.Offset
	}
	if m.InRoom {
		r.Replies = KeepNewest(r.Replies, m.Offset)
	}
}

// PlanFinished plans a round for a message that has just ended, and for which AwaitsEnd was true.
func PlanFinished(head *schema.Head, now int64, offset uint64) {
	r := planRound(head, now+roundDelay)
	r.Finished = KeepNewest(r.Finished, offset)
}

// PlanDeletion plans a round that retracts the pushes for a deleted message.
func PlanDeletion(head *schema.Head, now int64, offset uint64) {
	r := planCorrection(head, now)
	r.Deleted = KeepNewest(r.Deleted, offset)
}

// PlanEdit plans a round that keeps a message's previous preview from being pushed.
func PlanEdit(head *schema.Head, now int64, offset uint64) {
	r := planCorrection(head, now)
	r.Edited = KeepNewest(r.Edited, offset)
}

// planCorrection plans a round whose deletions and edits do not wait for the rate of rounds.
func planCorrection(head *schema.Head, now int64) *schema.Round {
	r := planRound(head, now+roundDelay)
	r.CorrectAt = domain.Earlier(r.CorrectAt, now+max(roundDelay, int64(head.Members)*correctionDelayPerMember))
	return r
}

// HurryCorrections makes the deletions and edits that are planned for a round due at once.
func HurryCorrections(head *schema.Head, now int64) {
	if head.NextRound.GetCorrectAt() != 0 {
		head.NextRound.CorrectAt = now + 1
	}
}

// KeepNewest adds an offset. It keeps the newest messages, in whichever order they change, because pushes show those.
func KeepNewest(offsets []uint64, offset uint64) []uint64 {
	if slices.Contains(offsets, offset) {
		return offsets
	}
	if offsets = append(offsets, offset); len(offsets) > maxDeleted {
		slices.Sort(offsets)
		return offsets[1:]
	}
	return offsets
}

// StartRound starts the planned round, or only its corrections if the rest is not due yet.
func StartRound(head *schema.Head, now int64) {
	next := head.NextRound
	if now >= next.At {
		head.Round, head.NextRound, head.RoundAt = next, nil, now
		chooseExtent(head, next, now)
		return
	}
	head.Round = &schema.Round{
		Deleted: next.Deleted, Edited: next.Edited, CorrectsOnly: true, Through: head.ReportedThrough,
	}
	next.Deleted, next.Edited, next.CorrectAt = nil, nil, 0
}

// Retracts reports whether a round has yet to report deleted messages.
func Retracts(head *schema.Head) bool {
	return len(head.Round.GetDeleted())+len(head.NextRound.GetDeleted()) > 0 || head.Threads.GetRetractions() > 0
}

// RoundDue returns when a round starts or continues, in Unix ms, or 0 if none is planned.
func RoundDue(head *schema.Head) int64 {
	if head.Round != nil {
		return head.Round.At
	}
	return domain.Earlier(head.NextRound.GetAt(), head.NextRound.GetCorrectAt())
}

// Scanner finds the messages to report to notifiers. It lasts for one step and reads each entry at most once, however
// many members it examines.
type Scanner struct {
	Head         *schema.Head
	Rows         domain.Rows
	Now          int64  // Unix ms
	First        uint64 // earlier entries have expired
	Epoch        uint64
	MentionsOnly bool
	Title        string

	entries map[uint64]*schema.Entry
	numbers map[string]uint32
}

// NeedsReport reports whether a round must report to a member's notifier. If a device has received all new messages,
// according to the position delivered, it plans another round instead, which gives the member time to read them.
func (s *Scanner) NeedsReport(round *schema.Round, user string, m *schema.Member, delivered uint64) bool {
	if wasCounted(round.Deleted, m) || wasReported(round.Edited, m) {
		return true
	}
	if round.CorrectsOnly {
		return false
	}
	if s.lastFinished(user, m, round) != nil {
		return true
	}
	known := max(m.Read, m.Notified)
	hasNone := countOthers(s.Head, m) == 0 && len(m.Addressed) == 0
	if hasNone || s.lastMessage(user, m, known, LastOffset(s.Head, m)) == nil {
		return false
	}
	if round.HoldsBack && s.holdBack(user, m, delivered) {
		return false
	}
	if round.Fresh != 0 && delivered >= round.Fresh && s.lastMessage(user, m, known, round.Fresh-1) == nil {
		planRound(s.Head, s.Now)
		return false
	}
	return true
}

// wasCounted reports whether the counts that a member's notifier has may include one of a round's deleted messages. A
// report counts all unread messages, even those that it is too early to push.
func wasCounted(offsets []uint64, m *schema.Member) bool {
	read := m.Read
	if m.Mark != nil {
		read = min(read, m.Mark.Read)
	} else if m.Notified == 0 {
		return false
	}
	// A full list may have dropped the member's message.
	return len(offsets) >= maxDeleted || slices.ContainsFunc(offsets, func(at uint64) bool { return at > read })
}

// wasReported reports whether a member's notifier may know one of a round's edited messages as unread.
func wasReported(offsets []uint64, m *schema.Member) bool {
	if len(offsets) >= maxDeleted { // the round may have dropped the member's message
		return m.Read < m.Notified
	}
	return slices.ContainsFunc(offsets, func(at uint64) bool {
		at = cmp.Or(findAddressed(m, at).GetOffset(), at)
		return m.Read < at && at <= m.Notified
	})
}

// Report returns what a member has not read, with the messages up to an offset. It updates m.Notified, so the caller
// must store m. round may be nil.
func (s *Scanner) Report(user string, m *schema.Member, upTo uint64, round *schema.Round) *notify.Unread {
	u := &notify.Unread{Epoch: s.Epoch, Read: m.Read, Deleted: round.GetDeleted(), Edited: round.GetEdited()}
	u.Last = s.lastMessage(user, m, m.Read, upTo)
	m.Notified, m.FollowsRounds = u.Last.GetOffset(), false
	if !m.IsMember() || u.Last == nil && m.Mark == nil {
		return u
	}
	tally := TallyOf(s.Head, m, s.Rows, s.First)
	u.Marked = tally.Marked
	if u.Last == nil {
		return u
	}
	u.Count, u.Named, u.Title = tally.Messages, tally.Named, s.Title
	u.Crowded = isCrowded(s.Head)
	u.Finished = s.lastFinished(user, m, round)
	// Each kind has its own message, so that a mute or a level cannot drop one together with a lower kind.
	everyone := s.lastOfEveryone(user, m, m.Read, upTo)
	u.Urgent = cmp.Or(s.lastNamed(user, m, m.Read, upTo), everyone)
	u.Followed = later(s.followedReply(user, m, m.Read, upTo), s.lastAddressed(user, m, m.Read, upTo, isUnnamed))
	if everyone.GetOffset() > u.Urgent.GetOffset() {
		u.Followed = later(u.Followed, everyone)
	}
	return u
}

func isUnnamed(a *schema.Addressed) bool { return !a.Named }

// later returns the teaser with the higher offset. Either can be nil.
func later(a, b *notify.Teaser) *notify.Teaser {
	if b.GetOffset() > a.GetOffset() {
		return b
	}
	return a
}

// lastMessage returns the last message in (after, upTo] that a member should be notified of, or nil.
func (s *Scanner) lastMessage(user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	last := s.lastAddressed(user, m, after, upTo, anyAddressed)
	after = max(after, last.GetOffset())
	if s.MentionsOnly {
		return cmp.Or(later(s.followedReply(user, m, after, upTo), s.lastMention(user, m, after, upTo)), last)
	}
	for at, n := upTo, 0; at > after && n < lookBack; {
		switch e, t := s.entry(at), s.teaser(user, m, at); {
		case e == nil || t != nil:
			return cmp.Or(t, last)
		case e.Counts():
			at, n = at-1, n+1
		default:
			at = e.SkipUncounted(s.First, s.entry)
		}
	}
	return cmp.Or(s.lastMention(user, m, after, upTo), last) // however many blocked or deleted messages follow it
}

// lastMention returns the last message in (after, upTo] that mentions a member, or nil.
func (s *Scanner) lastMention(user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	return later(s.lastNamed(user, m, after, upTo), s.lastOfEveryone(user, m, after, upTo))
}

func (s *Scanner) lastNamed(user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	addressed := s.lastAddressed(user, m, after, upTo, (*schema.Addressed).GetNamed)
	return later(addressed, s.lastOf(m.Mentions, user, m, after, upTo))
}

func (s *Scanner) lastOfEveryone(user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	private := s.lastAddressed(user, m, after, upTo, (*schema.Addressed).GetEveryone)
	shared := cmp.Or(s.lastOf(s.Head.Mentions, user, m, after, upTo), s.lastOf(m.KeptMentions, user, m, after, upTo))
	return later(private, shared)
}

// lastOf returns the last of some ascending offsets that is in (after, upTo] and can cause a push, or nil.
func (s *Scanner) lastOf(offsets []uint64, user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	for _, at := range slices.Backward(offsets) {
		if at > after && at <= upTo {
			if t := s.teaser(user, m, at); t != nil {
				return t
			}
		}
	}
	return nil
}

// lastFinished returns the last of a round's finished streams that a member should be notified of, or nil. It prefers
// the highest kind.
func (s *Scanner) lastFinished(user string, m *schema.Member, round *schema.Round) (last *notify.Teaser) {
	for _, at := range round.GetFinished() {
		if at <= m.Read {
			continue
		}
		t := s.teaser(user, m, at)
		if t != nil && (t.Kind() > rule.Ordinary || !s.MentionsOnly) && t.Kind() >= last.Kind() {
			last = t
		}
	}
	return last
}

// entry returns the entry at an offset, or nil if it is not retained.
func (s *Scanner) entry(offset uint64) *schema.Entry {
	e, cached := s.entries[offset]
	if !cached && offset >= s.First {
		if s.entries == nil {
			s.entries = map[uint64]*schema.Entry{}
		}
		e = schema.ReadEntry(s.Rows, offset)
		s.entries[offset] = e
	}
	return e
}

// numberOf returns the Member.Number of an author.
func (s *Scanner) numberOf(user string) uint32 {
	number, cached := s.numbers[user]
	if !cached {
		if s.numbers == nil {
			s.numbers = map[string]uint32{}
		}
		number = domain.Read[schema.Member](s.Rows, schema.MemberRow(user)).Number
		s.numbers[user] = number
	}
	return number
}

// teaser returns what a push to a user would show of an entry, or nil if the entry causes no push.
func (s *Scanner) teaser(user string, to *schema.Member, offset uint64) *notify.Teaser {
	e := s.entry(offset)
	if e == nil || !(e.Counts() || e.IsPrivate() && IsAddressed(to, offset)) {
		return nil
	}
	if !Notifies(s.Head, e.Message) || e.Message.From == user {
		return nil
	}
	m := e.Message
	if len(to.Silenced) > 0 && !e.IsPrivate() && isSilenced(to, s.numberOf(m.From), offset) {
		return nil
	}
	t := NewTeaser(m, user)
	t.Followed = t.Followed || offset == to.FollowedReply
	return t
}

// AwaitsEnd reports whether a message is an open stream without a preview, which has nothing to show until it ends.
func AwaitsEnd(m *wire.RoomMessage) bool { return m.Open && m.Preview == "" }

// Notifies reports whether a message can cause a push now. A stream that was cut off before its first word never does.
func Notifies(head *schema.Head, m *wire.RoomMessage) bool {
	if awaitsRetry(head, m) {
		return false
	}
	cutOff := m.Outcome != "" && m.Outcome != wire.OutcomeDone
	return !m.Deleted && !AwaitsEnd(m) && (!cutOff || m.Preview != "" || m.Text != "" || len(m.Files) > 0)
}

// awaitsRetry reports whether a message is the fragment of a bot that has yet to give its answer.
func awaitsRetry(head *schema.Head, m *wire.RoomMessage) bool {
	return (m.Outcome == wire.OutcomeFailed || m.Outcome == wire.OutcomeAbandoned) &&
		slices.ContainsFunc(head.Bots.GetList(), func(b *schema.Bot) bool { return b.User == m.From && b.Task != nil })
}

// PushPreview returns the text of a push for a message: its preview, or else the start of its finished text.
func PushPreview(m *wire.RoomMessage) string {
	if m.Preview != "" || m.Open {
		return m.Preview
	}
	return schema.Shorten(m.Text)
}

// NewTeaser returns what a push or an alert shows of a message to a user, and how the message concerns them. The
// mention of everyone has no effect in a thread-only reply.
func NewTeaser(m *wire.RoomMessage, user string) *notify.Teaser {
	t := &notify.Teaser{
		Offset: m.Offset, From: m.From, Preview: PushPreview(m), At: int64(m.At), Followed: m.Only != nil,
		Files: uint32(len(m.Files)), FileKind: fileKind(m.Files),
	}
	named := slices.Contains(m.Mentions, user)
	t.Everyone = !named && !m.ThreadOnly && slices.Contains(m.Mentions, schema.MentionAll)
	t.Mention = named || t.Everyone
	if m.ThreadOnly {
		t.ReplyTo = m.ReplyTo
	}
	return t
}

// fileKind returns the value of wire.PushEvent.FileKind. A push never has the files' names, which can be private.
func fileKind(files []*wire.Attachment) (kind string) {
	for _, f := range files {
		own, _, _ := strings.Cut(strings.ToLower(f.Type), "/")
		if own != "image" && own != "video" && own != "audio" || kind != "" && kind != own {
			return "file"
		}
		kind = own
	}
	return kind
}
