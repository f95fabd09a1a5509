package chat

import (
	"cmp"
	"math"
	"slices"

	"muster/actors/chat/document"
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/notify"
	"muster/clients/wire"
)

// A step updates a few followers of the threads that it has changed, and leaves the rest to a thread round. The round
// also reports new replies to the followers' notifiers. It visits only the followers of the pending threads, and only
// once however many replies those have had.

const (
	followersPerStep      = 32
	followersPerRoundStep = 100
	threadRoundDelay      = 1200 // ms after a change; after a round, at least 1 ms for each follower visited
	threadsPerReport      = 20   // searched for a member's latest unread reply
)

// threadChange is what has happened to a thread's unread replies.
type threadChange int

const (
	repliesAdded threadChange = iota
	repliesRemoved
)

// touchedThread is a thread that the current step has changed.
type touchedThread struct {
	parent    uint64
	change    threadChange
	first     []string // followers who are updated in this step, however many others there are
	onlyFirst bool     // the others cannot see the change
}

// touchThread has the followers of a message's thread updated at the end of the step.
func (s *Step) touchThread(parent uint64, change threadChange) {
	same := func(t touchedThread) bool { return t.parent == parent && t.change == change && !t.onlyFirst }
	if s.tracksFollowers() && !slices.ContainsFunc(s.touched, same) {
		s.touched = append(s.touched, touchedThread{parent: parent, change: change})
	}
}

// settleThreads updates the followers of the threads that the step has touched, and publishes their new totals.
func (s *Step) settleThreads() {
	if len(s.touched)+len(s.recounted) == 0 || !s.room.Exists() {
		return
	}
	budget := followersPerStep
	for _, touched := range s.touched {
		s.settleThread(touched, &budget)
	}
	for _, user := range s.recounted {
		if m := s.room.listedMember(user, s.Rows); m != nil {
			c := s.room.summarize(user, m, s.Rows)
			s.publish(&wire.Push{Conversations: []*wire.Conversation{c}}, user)
		}
	}
	s.touched, s.recounted = nil, nil
}

func (s *Step) settleThread(touched touchedThread, budget *int) {
	t := s.loadThread(touched.parent)
	if at := schema.RecentRow(t.offset); t.parent == nil && s.Rows.Get(at, &schema.RecentReplies{}) {
		s.Write(at, nil)
	}
	var followers []*schema.Follower
	pending := false
	if !touched.onlyFirst {
		followers = s.readFollowers(t.offset, 0, *budget+1)
	}
	if len(followers) > *budget {
		followers, pending = nil, true
	}
	*budget -= len(followers)
	for _, user := range touched.first {
		f := threads.ReadFollower(s.Rows, t.offset, s.Member(user).Number)
		if !slices.ContainsFunc(followers, func(other *schema.Follower) bool { return other.Member == f.Member }) {
			followers = append(followers, f)
		}
	}
	retracts := pending && touched.change == repliesRemoved
	for _, f := range followers {
		user := s.visitFollower(f, t, nil, touched.change == repliesAdded && s.room.hasThreads())
		pending = pending || s.Member(user).RepliesUnreported && t.parent != nil
	}
	if pending {
		s.queueThread(t.offset, 0, retracts)
	}
}

// readFollowers returns up to n of a thread's rows from a member's number on.
func (s *Step) readFollowers(parent uint64, from uint32, n int) []*schema.Follower {
	first, last := schema.FollowerRow(parent, from), schema.FollowerRow(parent, math.MaxUint32)
	return core.ReadRange[schema.Follower](s.Rows, first, last, n)
}

// visitFollower updates one of a thread's rows, or deletes it if it is void. It returns the follower, or "". They
// receive the thread if their unread replies have changed, or if announce is set.
func (s *Step) visitFollower(f *schema.Follower, t loadedThread, edited []uint64, announce bool) (user string) {
	user = core.Read[schema.Reactor](s.Rows, schema.ReactorRow(f.Member)).User
	m := s.Member(user)
	if f.Follows(m) && (s.refreshFollower(user, f, t, edited) || announce) && !m.LeftOutOfList() {
		s.publish(&wire.Push{Threads: []*wire.RoomThread{s.currentThread(user, m, t.offset)}}, user)
	}
	if t.parent == nil || !f.AppliesTo(m) {
		s.Write(schema.FollowerRow(t.offset, f.Member), nil)
	}
	if !f.Follows(m) {
		return ""
	}
	return user
}

// queueThread has the next thread round visit a thread's followers. edited is the offset of a changed message, or 0.
func (s *Step) queueThread(parent, edited uint64, retracts bool) {
	state, at, pending := s.head.Threads, schema.PendingRow(parent), &schema.PendingThread{}
	if s.Rows.Get(at, pending) && edited == 0 && (pending.Retracts || !retracts) {
		return
	}
	if edited != 0 {
		pending.Edited = unread.KeepNewest(pending.Edited, edited)
	}
	if retracts && !pending.Retracts {
		pending.Retracts, state.Retractions = true, state.Retractions+1
	}
	s.Write(at, pending)
	state.RoundAt = cmp.Or(state.RoundAt, s.Now+threadRoundDelay)
	s.WriteHead()
}

// queueFinishedReply has the next thread round report a reply that has just ended, and for which unread.AwaitsEnd was
// true.
func (s *Step) queueFinishedReply(m *wire.RoomMessage) {
	if !s.tracksFollowers() {
		return
	}
	s.queueThread(m.ReplyTo, 0, false)
	at, pending := schema.PendingRow(m.ReplyTo), &schema.PendingThread{}
	s.Rows.Get(at, pending)
	pending.Finished = unread.KeepNewest(pending.Finished, m.Offset)
	s.Write(at, pending)
}

// lastFinishedReply returns what a push shows of the last of some replies that a follower has not read, or nil. It
// prefers one that mentions them.
func (s *Step) lastFinishedReply(m *schema.Member, f *schema.Follower, finished []uint64) (last *notify.Teaser) {
	if len(finished) == 0 || f.LastReply == 0 || !m.IsMember() {
		return nil
	}
	thread := core.Read[schema.UnreadThread](s.Rows, schema.UnreadRow(f.Member, f.LastReply))
	for _, at := range finished {
		if !slices.Contains(thread.Offsets, at) {
			continue
		}
		if t := s.replyTeaser(m, s.lastNotifying([]uint64{at}, 0)); t != nil && (t.Mention || !last.GetMention()) {
			last = t
		}
	}
	return last
}

// announceParent has a message's followers fetch their unread threads again, which show it. They may not receive the
// room's entries. In a direct room, a blocked user would notice that their edit causes no such push.
func (s *Step) announceParent(e *schema.Entry) {
	if offset := e.Message.Offset; e.LastReply != 0 && s.tracksFollowers() && s.room.hasThreads() &&
		!s.room.isDirect() {
		s.queueThread(offset, offset, false)
	}
}

// runThreadRound starts or continues a thread round, if one is due. It takes the pending threads in the order of their
// parents. One that changes after its turn has begun is pending again, for the next round.
func (s *Step) runThreadRound() {
	state := s.head.Threads
	s.WriteHead()
	state.RoundAt = s.Now + 1
	for budget := followersPerRoundStep; budget > 0; budget-- {
		if state.Pass == nil && !s.takePendingThread() {
			return
		}
		if walk := state.Pass.Walk; walk != nil {
			if s.continueSummaries(state.RoundParent, walk) {
				state.Pass.Walk = nil
			}
			return // it has used up the step's reads
		}
		t, followers := s.loadThread(state.RoundParent), s.readFollowers(state.RoundParent, state.PassFrom, budget)
		for _, f := range followers {
			user := s.visitFollower(f, t, state.Pass.Edited, false)
			if user != "" && f.LastReply != 0 && slices.Contains(state.Pass.Edited, t.offset) {
				s.PublishStale("threads.unread", user)
			}
			m := s.Member(user)
			if finished := s.lastFinishedReply(m, f, state.Pass.Finished); m.RepliesUnreported || finished != nil {
				s.reportReplies(user, m, &notify.Unread{Finished: finished})
			}
			state.PassFrom, state.Visited = f.Member+1, state.Visited+1
		}
		if budget -= len(followers); budget > 0 {
			if state.Pass.Retracts {
				state.Retractions--
			}
			state.Pass = nil
		}
	}
}

// takePendingThread begins the round's next thread. If there is none, it ends the round and returns false.
func (s *Step) takePendingThread() bool {
	state, end := s.head.Threads, schema.PendingRow(math.MaxUint64)
	for at, pending := range core.Scan[schema.PendingThread](s.Rows, schema.PendingRow(state.RoundParent+1), end) {
		state.RoundParent, state.Pass, state.PassFrom = at.Offset, pending, 0
		s.Write(at, nil)
		return true
	}
	next := s.Now + max(threadRoundDelay, int64(state.Visited))
	state.RoundAt, state.RoundParent, state.PassFrom, state.Visited = 0, 0, 0, 0
	if len(core.ReadRange[schema.PendingThread](s.Rows, schema.PendingRow(0), end, 1)) > 0 {
		state.RoundAt = next
	}
	return false
}

// reportReplies completes a report of a member's unread replies, and sends it to their notifier.
func (s *Step) reportReplies(user string, m *schema.Member, report *notify.Unread) {
	last := s.lastUnreadReply(m)
	report.Epoch, report.Read = s.room.Epoch(), threads.ReadUpTo(m)
	if last != 0 {
		report.Count, report.Title = m.UnreadReplies, document.Title(s.room.publicDocument(s.Rows))
		report.Last, report.Urgent = s.replyTeaser(m, last), s.replyTeaser(m, s.lastNotifying(m.ReplyMentions, 0))
	}
	if last != 0 || m.RepliesNotified {
		s.sendInBackground(user, &notify.Message{What: &notify.Message_Replies{Replies: report}})
	}
	m.RepliesNotified, m.RepliesUnreported = last != 0, false
	s.Write(schema.MemberRow(user), m)
}

// lastUnreadReply returns a member's latest unread reply, or 0. It usually ends their first row, which spares a scan
// across all the rows that a busy thread has replaced.
func (s *Step) lastUnreadReply(m *schema.Member) (last uint64) {
	if m.UnreadReplies == 0 || m.LeftOutOfList() {
		return 0
	}
	first, end := schema.UnreadRow(m.Number, math.MaxUint64), schema.UnreadRow(m.Number, 0)
	for _, n := range []int{1, threadsPerReport} {
		for _, u := range core.ReadRange[schema.UnreadThread](s.Rows, first, end, n) {
			if last = max(last, s.lastNotifying(u.Offsets, last)); last >= u.LastReply {
				return last
			}
		}
	}
	return last
}

// lastNotifying returns the last of some ascending offsets that follows another and can cause a push, or 0. A
// member's rows can list a deleted reply until a round reaches them.
func (s *Step) lastNotifying(offsets []uint64, after uint64) uint64 {
	for _, at := range slices.Backward(offsets) {
		if at <= after || at < s.room.FirstRetained(s.Rows) {
			break
		}
		if e := new(schema.Entry); s.Rows.Get(schema.EntryRow(at), e) && unread.Notifies(s.head, e.Message) {
			return at
		}
	}
	return 0
}

// replyTeaser returns what a push to a member shows of a reply, or nil if the offset is 0.
func (s *Step) replyTeaser(m *schema.Member, offset uint64) *notify.Teaser {
	if offset == 0 {
		return nil
	}
	reply := core.Read[schema.Entry](s.Rows, schema.EntryRow(offset)).Message
	t := unread.NewTeaser(reply, slices.Contains(m.ReplyMentions, offset))
	t.ReplyTo = reply.ReplyTo
	return t
}

// retractReplies makes a user's notifier forget their unread replies. The caller stores or deletes their row.
func (s *Step) retractReplies(user string, m *schema.Member) {
	if m.RepliesNotified {
		report := &notify.Unread{Epoch: s.room.Epoch()}
		s.sendInBackground(user, &notify.Message{What: &notify.Message_Replies{Replies: report}})
	}
	m.RepliesNotified, m.RepliesUnreported = false, false
}
