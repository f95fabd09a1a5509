package actors

import (
	"time"

	"muster/actors/core"
	"muster/actors/kernel"
)

// Inputs that an actor cannot answer before another one has: see kernel.Output.Wait.

// waitingInput is an input that its actor wants again when it has been told something.
type waitingInput struct {
	*ownInput
	since time.Time
}

// resume gives an actor again what waits for what it was told.
func (s *shardActor) resume(a *activation) {
	list := s.waiting[a.name()]
	delete(s.waiting, a.name())
	for _, w := range list {
		if c, ok := a.own().Actor.(kernel.Waiter); ok && c.StillWaits(&w.in) {
			s.waiting[a.name()] = append(s.waiting[a.name()], w)
			continue
		}
		w.in.Resumed = true
		a.PostUserMessage(w.ownInput)
	}
}

// endWaiting answers those who have waited for too long: they send it again.
func (s *shardActor) endWaiting(now time.Time) {
	for of, list := range s.waiting {
		if now.Sub(list[0].since) < maxHold {
			continue
		}
		delete(s.waiting, of)
		for _, w := range list {
			s.refuseAct(w.up, core.Busy, "another user's shard did not respond")
		}
	}
}
