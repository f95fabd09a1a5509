package chat

import (
	"time"

	"muster/actors/chat/search"
	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/kernel"
)

// handleTimer does the work that is due.
func (s *Step) handleTimer() {
	if s.room.Exists() && !s.room.IsLobby() && s.head.Bots == nil { // players and workers wait for their timers
		s.Out.Urgency = kernel.Lazy
	}
	switch h := s.head; {
	case h.MaintenanceAt == 0 || s.Now < h.MaintenanceAt:
	case h.EndedAt != 0:
		s.releaseMembers()
		return
	default:
		h.MaintenanceAt = s.trimLog(trimsPerTimer)
		s.Out.Unfinished = h.MaintenanceAt == s.Now+1
		s.updateAllLists()
		s.WriteHead()
		return // Rows still shows the trimmed entries, so all other work waits for the next step
	}
	if h := s.head; h.DeletionAt != 0 && h.DeletionAt <= s.Now {
		s.continueDeletion()
		return // likewise, Rows still shows the deleted messages
	}
	if s.room.receipts.DueAt() <= s.Now {
		s.flushReceipts()
	}
	s.announceReactions(nil, false)
	s.expireStreams()
	s.buildIndexes()
	s.runPushRound()
	s.runThreadRound()
	s.buildThreadIndex()
	s.recountThreads()
}

// ChangesTimers reports whether the step can have changed when the room needs its next timer.
func (s *Step) ChangesTimers() bool { return len(s.Out.Writes) > 0 || s.In.Timer }

// setTimer sets the stored timer to the earliest of the room's stored times and the extension's.
func (s *Step) setTimer(next int64) {
	if !s.ChangesTimers() {
		return
	}
	h := s.head
	next = core.Earlier(core.Earlier(next, h.MaintenanceAt), core.Earlier(unread.RoundDue(h), s.room.reactionsDue()))
	next = core.Earlier(core.Earlier(next, h.DeletionAt), h.Threads.GetRoundAt())
	if s.room.buildsThreadIndex() || s.room.AwaitsRecount() {
		next = s.Now + 1
	}
	next = core.Earlier(core.Earlier(next, search.NextTimer(h)), s.botsTimer())
	for _, stream := range h.Streams {
		next = core.Earlier(next, stream.EndsAt)
	}
	if next != 0 {
		next = max(next, s.Now+1)
	}
	// A busy room must not keep postponing a timer that is about to fire.
	firing := next == s.Now+1 && h.Timer != 0 && h.Timer <= s.Now && !s.In.Timer
	if next == h.Timer || firing {
		return
	}
	s.Out.Timer, h.Timer = (kernel.Timer{At: next, Cancel: h.Timer}), next
	if !s.room.Unused() {
		s.WriteHead()
	}
}

// NextDeadline returns the room's Deadline in Unix ms, or 0. A resident room has no deadline for leaving memory. The
// stored timer can fire two seconds late, so work that users wait for also has a deadline, which is punctual.
func (r *Room) NextDeadline(resident bool) int64 {
	at := r.workDue()
	if at == 0 && !resident {
		idleAt, _ := r.idle.Deadline()
		at = idleAt.UnixMilli() + 1
	}
	return core.Earlier(core.Earlier(at, r.indexAt), core.Earlier(r.receiptsDue(), r.reactionsDue()))
}

// workDue returns when the work that keeps the room in memory continues, in Unix ms, or 0.
func (r *Room) workDue() int64 {
	at := core.Earlier(core.Earlier(r.roundDue(), r.head.DeletionAt), r.head.Threads.GetRoundAt())
	return r.earlierOrBotsDue(core.Earlier(at, r.endingsDue()))
}

// Deadline implements kernel.Actor.
func (r *Room) Deadline() (time.Time, bool) { return time.UnixMilli(r.NextDeadline(false)), true }

// Idle implements kernel.Actor.
func (r *Room) Idle(now time.Time) bool { return r.workDue() == 0 && r.idle.Idle(now) }
