package actors

import (
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
)

const (
	backlogEvery = 10 * time.Millisecond
	maxBacklog   = 64
)

// backlog is the removals of a shard that take more than one step: history to trim, or the messages of an erased user.
// They would also be finished by the sweep or by retries of their transfer, but those come seconds apart, so a large
// room would take hours. The shard steps them in turn while the node has little else to write. It may forget them.
type backlog struct {
	removals []removal
	due      time.Time // of the next step; zero: there is none
}

type removal struct {
	room     core.Actor
	transfer *link.Up // of an erasure; nil for a trim
}

func (b *backlog) add(r removal, now time.Time) {
	same := func(other removal) bool {
		return other.room == r.room && other.transfer.GetTransfer().GetFrom() == r.transfer.GetTransfer().GetFrom()
	}
	if len(b.removals) < maxBacklog && !slices.ContainsFunc(b.removals, same) {
		b.removals = append(b.removals, r)
	}
	if b.due.IsZero() {
		b.due = now.Add(backlogEvery)
	}
}

// stepBacklog gives the next removal a step, which adds it again if it has not finished.
func (s *shardActor) stepBacklog(now time.Time) {
	b := &s.backlog
	b.due = time.Time{}
	if s.keepsUp() && s.node.bytesInFlight.all.Load() < maxBytesInFlight/16 {
		r := b.removals[0]
		if b.removals = slices.Delete(b.removals, 0, 1); r.transfer != nil {
			s.takeTransfer(r.transfer, now) // like a retry, it is ignored if the transfer is done
		} else {
			s.tellOwn(r.room, &kernel.Input{Timer: true}, nil, now)
		}
	}
	if len(b.removals) > 0 {
		b.due = now.Add(backlogEvery)
	}
}
