package threads

import (
	"cmp"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/domain"
	"muster/actors/notify"
)

// Bounds on a member's unread threads, the latest first.
const (
	threadsPerRecount = 200 // kept by Recount
	threadsPerReport  = 20  // searched for the latest unread reply
)

// Inbox is one member's unread replies in all threads, and what their notifier knows of them.
//
// Member.UnreadReplies and UnreadMentions are the sums over their UnreadThread rows, to which only refresh adds. The
// notifier holds a reply only while Member.RepliesNotified is set, and lacks a new one while RepliesUnreported is.
type Inbox struct {
	step   *Step
	user   string
	member *schema.Member
}

// Inbox returns the Inbox of a user with their row.
func (s *Step) Inbox(user string, m *schema.Member) Inbox { return Inbox{s, user, m} }

// CountMentions returns how many of a member's unread replies mention them.
func CountMentions(m *schema.Member) uint64 {
	return max(m.UnreadMentions, uint64(len(m.ReplyMentions)))
}

// Clear forgets all unread replies, but does not notify the notifier. The caller stores the member's row.
func (b Inbox) Clear() {
	s, m := b.step, b.member
	if m.UnreadReplies > 0 {
		s.Rows.DeleteRows(schema.UnreadRow(m.Number, math.MaxUint64), schema.UnreadRow(m.Number, 0))
		s.Room.PublishStale("threads.unread", b.user)
	}
	m.UnreadReplies, m.ReplyMentions = 0, nil
	m.UnreadMentions = 0
}

// Retract makes the notifier forget the unread replies. The caller stores or deletes the member's row.
func (b Inbox) Retract() {
	if b.member.RepliesNotified {
		b.step.Room.ReportReplies(b.user, &notify.Unread{})
	}
	b.member.RepliesNotified, b.member.RepliesUnreported = false, false
}

// Resend reports the unread replies again, if any have been reported.
func (b Inbox) Resend() {
	if b.member.RepliesNotified {
		b.report(&notify.Unread{Resent: true})
	}
}

// ReadWithRoom lets the command read clear unread replies once the setting threads is off, because the room then shows
// them, and its clients may have no other way.
func (b Inbox) ReadWithRoom(to uint64) {
	s, m := b.step, b.member
	if to = min(to, s.Head.Offset); m.UnreadReplies > 0 && to > m.RepliesRead && !s.Enabled() {
		m.RepliesRead = to
		b.Recount()
	}
}

// Recount drops the unread replies up to readUpTo.
func (b Inbox) Recount() {
	m := b.member
	if m.UnreadReplies == 0 {
		return
	}
	var kept []*schema.UnreadThread
	read, mentions := readUpTo(m), m.ReplyMentions
	for _, u := range scanUnread(b.step.Rows, m, math.MaxUint64) {
		if u.LastReply <= read || len(kept) == threadsPerRecount {
			break
		}
		u.Offsets = slices.DeleteFunc(u.Offsets, func(at uint64) bool { return at <= read })
		u.Mentions = slices.DeleteFunc(u.Mentions, notIn(u.Offsets))
		kept = append(kept, u)
	}
	b.Clear()
	for _, u := range kept {
		if len(u.Offsets) > 0 {
			b.step.Rows.Write(schema.UnreadRow(m.Number, u.LastReply), u)
			m.UnreadReplies += uint64(len(u.Offsets))
			m.UnreadMentions += uint64(len(u.Mentions))
			m.ReplyMentions = append(m.ReplyMentions, slices.DeleteFunc(slices.Clone(mentions), notIn(u.Offsets))...)
		}
	}
	slices.Sort(m.ReplyMentions)
	b.storeTotals()
	if m.RepliesNotified {
		b.report(&notify.Unread{})
	}
}

// storeTotals stores the member's row, and has their totals published at the end of the step.
func (b Inbox) storeTotals() {
	b.step.Room.Write(schema.MemberRow(b.user), b.member)
	if !slices.Contains(b.step.recounted, b.user) {
		b.step.recounted = append(b.step.recounted, b.user)
	}
}

// refresh brings the unread replies in one thread up to date, and reports whether anything has changed. It reports at
// once to the notifier if replies are no longer unread, or are among those edited. New ones wait for a round.
func (b Inbox) refresh(f *schema.Follower, t thread, edited []uint64) bool {
	s, m := b.step, b.member
	old, next := &schema.UnreadThread{}, &schema.UnreadThread{}
	if f.LastReply != 0 && m.UnreadReplies > 0 {
		s.Rows.Get(schema.UnreadRow(f.Member, f.LastReply), old)
	}
	if dropDeleted(s.Rows, t.recent, f) {
		followers{s}.store(t.offset, f)
	}
	if offsets := Unread(s.Head, t.recent, f, m); len(offsets) > 0 && t.parent != nil {
		last := max(t.parent.LastReply, t.parent.ViewOf(f.Member).GetLastReply())
		next = &schema.UnreadThread{Parent: t.offset, Offsets: offsets, LastReply: last}
		for _, at := range offsets {
			if isMention(f, at) {
				next.Mentions = append(next.Mentions, at)
			}
		}
	}
	report := &notify.Unread{Edited: slices.DeleteFunc(slices.Clone(edited), notIn(next.Offsets))}
	changed := !proto.Equal(old, next)
	if changed {
		removed := slices.DeleteFunc(slices.Clone(old.Offsets), in(next.Offsets))
		m.ReplyMentions = slices.DeleteFunc(m.ReplyMentions, in(removed))
		for _, at := range removed {
			switch {
			case f.Unfollowed || at <= max(f.Read, readUpTo(m)):
				report.Seen = append(report.Seen, at)
			case t.parent == nil || at > t.recent.Dropped || in(old.Mentions)(at):
				report.Deleted = append(report.Deleted, at)
			}
		}
		f.LastReply = next.LastReply
		followers{s}.store(t.offset, f)
		b.replace(old, next)
	}
	if m.RepliesNotified && len(report.Seen)+len(report.Deleted)+len(report.Edited) > 0 {
		b.report(report)
	}
	return changed
}

func in[T cmp.Ordered](sorted []T) func(T) bool {
	return func(value T) bool { _, found := slices.BinarySearch(sorted, value); return found }
}

func notIn(offsets []uint64) func(uint64) bool {
	return func(at uint64) bool { return !in(offsets)(at) }
}

// replace replaces the row of an unread thread. Either value can be empty.
func (b Inbox) replace(old, next *schema.UnreadThread) {
	s, m := b.step, b.member
	if old.LastReply != 0 {
		s.Rows.Write(schema.UnreadRow(m.Number, old.LastReply), nil)
	}
	if next.LastReply != 0 {
		s.Rows.Write(schema.UnreadRow(m.Number, next.LastReply), next)
	}
	s.Room.PublishStale("threads.unread", b.user)
	if slices.Equal(old.Offsets, next.Offsets) && len(old.Mentions) == len(next.Mentions) {
		return
	}
	m.UnreadReplies += uint64(len(next.Offsets)) - uint64(len(old.Offsets))
	m.UnreadMentions += uint64(len(next.Mentions)) - uint64(len(old.Mentions))
	m.RepliesUnreported = s.Push && (m.RepliesUnreported || slices.ContainsFunc(next.Offsets, notIn(old.Offsets)))
	b.storeTotals()
}

// report completes a report of the unread replies, and sends it to the notifier.
func (b Inbox) report(report *notify.Unread) {
	m := b.member
	report.Read, report.Last = readUpTo(m), b.lastUnread()
	if report.Last != nil {
		report.Count, report.Urgent = m.UnreadReplies, b.lastTeaser(m.ReplyMentions, 0)
		report.Named = CountMentions(m)
	}
	if report.Last != nil || m.RepliesNotified {
		b.step.Room.ReportReplies(b.user, report)
	}
	m.RepliesNotified, m.RepliesUnreported = report.Last != nil, false
	b.step.Room.Write(schema.MemberRow(b.user), m)
}

// lastUnread returns the latest unread reply, or nil. It usually ends the first row, which spares a scan across all the
// rows that a busy thread has replaced.
func (b Inbox) lastUnread() (last *notify.Teaser) {
	if b.member.LeftOutOfList() {
		return nil
	}
	searched := 0
	for _, u := range scanUnread(b.step.Rows, b.member, math.MaxUint64) {
		searched++
		last = cmp.Or(b.lastTeaser(u.Offsets, last.GetOffset()), last)
		if last.GetOffset() >= u.LastReply || searched == threadsPerReport {
			break
		}
	}
	return last
}

// lastFinished returns the last of some replies of a thread that is unread, or nil. It prefers a mention.
func (b Inbox) lastFinished(f *schema.Follower, finished []uint64) (last *notify.Teaser) {
	if len(finished) == 0 || f.LastReply == 0 {
		return nil
	}
	u := domain.Read[schema.UnreadThread](b.step.Rows, schema.UnreadRow(f.Member, f.LastReply))
	for _, at := range slices.DeleteFunc(slices.Clone(finished), notIn(u.Offsets)) {
		if t := b.lastTeaser([]uint64{at}, 0); t != nil && (t.Mention || !last.GetMention()) {
			last = t
		}
	}
	return last
}

// lastTeaser returns what a push shows of the last of some ascending replies that follows an offset and can cause a
// push, or nil. The rows can list a deleted or expired reply until a round reaches them.
func (b Inbox) lastTeaser(offsets []uint64, after uint64) *notify.Teaser {
	s, first := b.step, b.step.Room.MemberReader(b.user).First
	for _, at := range slices.Backward(offsets) {
		if at <= after || at < first {
			break
		}
		if e := domain.Find[schema.Entry](s.Rows, schema.EntryRow(at)); e != nil && unread.Notifies(s.Head, e.Message) {
			t := unread.NewTeaser(e.Message, b.user)
			t.Mention = slices.Contains(b.member.ReplyMentions, at) // the room reports one that an edit has added
			return t
		}
	}
	return nil
}
