package meta

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestRetriedRemovalSparesTheNodeThatTookItsName(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4)
	for id := range uint64(3) {
		w.start(id+1, nil)
	}
	w.settle(3)
	w.peer(3).kill()
	w.skew.Add(int64(downAfter + time.Second))
	w.state(3, Down)
	remove := func(requestID string) error { return w.peer(2).agent.Remove(t.Context(), "n3", requestID) }
	if err := errors.Join(remove("first"), w.join("raft-1", Node{ID: 9, Name: "n3", Raft: "raft-9"})); err != nil {
		t.Fatal(err)
	}
	if err := remove("first"); err != nil {
		t.Error("the retry:", err)
	}
}

func TestOnlyTheLatestRequestsAreRemembered(t *testing.T) {
	s := State{Nodes: map[uint64]Node{1: {ID: 1, State: Active}}}
	apply := func(id int, drain bool) (draining bool) {
		var err error
		s, _, err = s.Apply(requested{DrainNode{Node: 1, Drain: drain}, fmt.Sprint(id)}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		return s.Nodes[1].Drain
	}
	for id := range maxRequests + 1 {
		apply(id, false)
	}
	if apply(1, true) {
		t.Error("a retry was applied")
	}
	if !apply(0, true) {
		t.Error("the oldest request is still remembered")
	}
}
