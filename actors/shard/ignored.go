package shard

import (
	"time"

	"muster/actors/link"
)

// ignored holds the transfers that DurableSpec.Ignores has selected, until they can be acknowledged.
//
// They have no write whose commit would prove that this node still leads the shard, and a former leader must not ignore
// what its successor would apply. Like a linearizable read, they therefore wait for Store.Confirm. One confirmation is
// in flight at a time, for all that arrived before it, and lazy transfers wait for the one of the next sweep. They are
// safe to lose, because their sources retry.
type ignored struct {
	waiting    []*link.Transfer
	awaited    bool // one of waiting is not lazy
	confirming bool
}

// ignore acknowledges a transfer without applying it.
func (ts *transfers) ignore(m *link.Up, now time.Time) {
	t := m.GetTransfer()
	if !t.Lazy { // it ends a batch, whose other transfers are committed with it; see paced
		if ts.postponed.hasLazyFrom(t.Source) {
			ts.postponed.add(m, now)
			return
		}
		ts.shard.Storage.Expedite()
		ts.ignored.awaited = true
	}
	if len(ts.ignored.waiting) < MaxConfirming {
		ts.ignored.waiting = append(ts.ignored.waiting, t)
	}
	if ts.ignored.awaited {
		ts.confirmIgnored()
	}
}

func (ts *transfers) confirmIgnored() {
	s := ts.shard
	batch := ts.ignored.waiting
	if ts.ignored.confirming || len(batch) == 0 {
		return
	}
	ts.ignored = ignored{confirming: true}
	out := s.out
	s.Config.Store.Confirm(s.ID, func(err error) {
		s.node.DoInBackground(s.ID, func(*Shard, time.Time) {
			if s.out == out {
				ts.answerIgnored(batch, err)
			}
		}, func(error) {})
	})
}

func (ts *transfers) answerIgnored(batch []*link.Transfer, unconfirmed error) {
	code := link.Code_OK
	if unconfirmed != nil {
		code = link.Code_MOVING
	}
	ts.ignored.confirming = false
	for _, t := range batch {
		ts.shard.Route(Outcome(t, code))
	}
	if ts.ignored.awaited {
		ts.confirmIgnored()
	}
}
