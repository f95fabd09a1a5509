package chat

import (
	"cmp"
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
)

// A step derives a summary from a thread's latest replies. If the earlier ones could change the result, a thread round
// reads them all.

// queueSummary has the next thread round derive a thread's summaries from all of its replies.
func (s *Step) queueSummary(parent uint64) {
	s.queueThread(parent, 0, false)
	at, pending := schema.PendingRow(parent), &schema.PendingThread{}
	s.Rows.Get(at, pending)
	pending.Walk = &schema.SummaryWalk{}
	s.Write(at, pending)
}

// continueSummaries reads the next replies for one of a thread's summaries, and reports whether none was left.
func (s *Step) continueSummaries(offset uint64, walk *schema.SummaryWalk) (done bool) {
	parent := schema.ReadEntry(s.Rows, offset)
	if parent == nil {
		return true
	}
	left := slices.DeleteFunc(parent.Summaries(nil), func(one schema.Summary) bool { return one.Member < walk.Member })
	if len(left) == 0 {
		return true
	}
	summary := slices.MinFunc(left, func(a, b schema.Summary) int { return cmp.Compare(a.Member, b.Member) })
	if walk.From == 0 || walk.Member != summary.Member {
		*walk = schema.SummaryWalk{Member: summary.Member, From: summary.LastReply, Next: summary.LastReply}
	}
	users := s.walkReplies(walk)
	if walk.Next != 0 {
		return false
	}
	if walk.From == summary.LastReply {
		*summary.LastAt = walk.LastAt
	}
	later := *summary.Participants // they may have replied during the walk
	*summary.Participants = users
	for _, user := range later {
		summary.AddParticipant(user)
	}
	s.Write(schema.EntryRow(offset), parent)
	s.Invalidate(offset)
	*walk = schema.SummaryWalk{Member: summary.Member + 1}
	return len(left) == 1
}

// walkReplies advances a walk, and returns the participants that it has found so far.
func (s *Step) walkReplies(walk *schema.SummaryWalk) []string {
	reader := history.Reader{Rows: s.Rows, Number: walk.Member}
	seen := schema.NewSummary()
	firstReply := map[string]uint64{}
	add := func(offset uint64) (previous uint64) {
		reply := reader.View(offset) // retained, because it is newer than its parent
		seen.AddEarlier(reply.Message)
		if !reply.Message.Deleted {
			firstReply[reply.Message.From] = offset
		}
		return reply.PreviousReply
	}
	for _, offset := range slices.Backward(walk.FirstReplies) {
		add(offset)
	}
	for n := 0; walk.Next != 0 && n < repliesPerStep; n++ {
		walk.Next = add(walk.Next)
	}
	walk.LastAt = cmp.Or(walk.LastAt, *seen.LastAt)
	walk.FirstReplies = nil
	for _, user := range *seen.Participants {
		walk.FirstReplies = append(walk.FirstReplies, firstReply[user])
	}
	return *seen.Participants
}
