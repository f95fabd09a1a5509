package chat

import (
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
)

// The bounds on the replies that one step reads to update summaries: of one thread, and of all.
const (
	repliesPerSummary = 500
	repliesPerStep    = 4000
)

// thinnedThread is a thread in which the step has deleted replies of some authors, or removed their names.
type thinnedThread struct {
	parent  uint64
	authors []string
}

// thinThread has a thread's summary updated at the end of the step.
func (s *Step) thinThread(parent uint64, author string) {
	i := slices.IndexFunc(s.thinned, func(t thinnedThread) bool { return t.parent == parent })
	if i < 0 {
		i = len(s.thinned)
		s.thinned = append(s.thinned, thinnedThread{parent: parent})
	}
	s.thinned[i].authors = append(s.thinned[i].authors, author)
}

// noteDeletedReply counts a message that is about to be deleted or to expire in the summary of its thread.
func (s *Step) noteDeletedReply(e *schema.Entry) {
	m := e.Message
	if s.head.Threads == nil || !e.IsReply() || m.Deleted || m.Offset < s.head.Threads.IndexedFrom {
		return
	}
	t := s.loadThread(m.ReplyTo)
	if t.parent == nil {
		return
	}
	if !s.leavesToRecount(m.Offset) {
		for _, summary := range t.parent.Summaries(e) {
			*summary.Deleted++
		}
	}
	s.storeThinned(t, m.From)
	if t.parent != t.recent.Remnant {
		s.Invalidate(t.offset)
	}
}

// storeThinned stores the parent or remnant of a thread that has lost a reply of an author.
func (s *Step) storeThinned(t loadedThread, author string) {
	if t.parent == t.recent.Remnant {
		s.Write(schema.RecentRow(t.offset), t.recent)
		return
	}
	s.Write(schema.EntryRow(t.offset), t.parent)
	s.thinThread(t.offset, author)
}

// removeParticipant removes an erased user from the summary of a thread. It returns the cost, as for walkChain.
func (s *Step) removeParticipant(offset uint64, user string) (cost int) {
	parent := &schema.Entry{}
	if offset == 0 || s.head.Threads == nil || !s.Rows.Get(schema.EntryRow(offset), parent) ||
		!parent.HasParticipant(user) {
		return 0
	}
	s.thinThread(offset, user)
	s.Invalidate(offset)
	return 1 + history.Weight(parent.Message)/512
}

// updateSummaries takes the replies that the step has removed out of their parents' participants and times.
func (s *Step) updateSummaries() {
	for _, t := range s.thinned {
		parent := &schema.Entry{}
		if !s.room.Exists() || !s.Rows.Get(schema.EntryRow(t.parent), parent) {
			continue
		}
		outdatesWalk := s.head.Threads.RoundParent == t.parent && s.head.Threads.Pass.GetWalk() != nil
		exact := !outdatesWalk
		for _, summary := range parent.Summaries(nil) {
			exact = s.updateSummary(summary, t.authors, min(repliesPerSummary, repliesPerStep/len(s.thinned))) && exact
		}
		s.Write(schema.EntryRow(t.parent), parent)
		if !exact {
			s.queueSummary(t.parent)
		}
	}
	s.thinned = nil
}

// updateSummary derives a summary from the latest n replies. If there are more, the participants stay, except for the
// authors of removed replies. It reports whether the earlier replies could not change the result.
func (s *Step) updateSummary(summary schema.Summary, authors []string, n int) (exact bool) {
	seen := schema.NewSummary()
	reader := history.Reader{Rows: s.Rows, Number: summary.Member}
	at := summary.LastReply
	for ; at != 0 && n > 0; n-- {
		reply := reader.View(at) // retained, because it is newer than its parent
		seen.AddEarlier(reply.Message)
		at = reply.PreviousReply
	}
	complete := at == 0
	if complete || *seen.LastAt != 0 {
		*summary.LastAt = *seen.LastAt
	}
	listed := len(*summary.Participants)
	*summary.Participants = slices.DeleteFunc(*summary.Participants, func(user string) bool {
		return complete || slices.Contains(authors, user)
	})
	exact = complete || *seen.LastAt != 0 && len(*summary.Participants) == listed
	for _, user := range *seen.Participants {
		summary.AddParticipant(user)
	}
	return exact
}

// keepRemnant lets the thread of an expiring message last as long as its replies, which only that thread shows. It
// reports whether it has.
func (s *Step) keepRemnant(parent *schema.Entry) bool {
	if s.head.Threads == nil || len(threads.LastReplies(parent)) == 0 {
		return false
	}
	recent := s.readRecent(parent.Message.Offset)
	recent.Remnant = parent.ToRemnant()
	s.Write(schema.RecentRow(parent.Message.Offset), recent)
	return true
}

// shortenRemnant takes an expiring reply out of its thread, which ends with its last one.
func (s *Step) shortenRemnant(reply *schema.Entry) {
	if s.head.Threads == nil || !reply.IsReply() {
		return
	}
	parent := reply.Message.ReplyTo
	remnant := s.readRecent(parent).Remnant
	if remnant == nil {
		return
	}
	s.touchThread(parent, repliesRemoved)
	remains := func(last uint64) bool { // a blocked user's own replies can expire before the shared ones
		e := schema.ReadEntry(s.Rows, last)
		return last != reply.Message.Offset && e != nil && e.Gap == nil
	}
	if slices.ContainsFunc(threads.LastReplies(remnant), remains) {
		s.noteDeletedReply(reply)
		return
	}
	s.Write(schema.RecentRow(parent), nil)
	s.deleteThreadRows(remnant)
}
