package meta

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// randomView returns up to seven nodes, whose IDs count from 0, and a few groups with live and dead replicas.
func randomView(r *rand.Rand) (v View) {
	for id := range uint64(1 + r.IntN(7)) {
		v.Nodes = append(v.Nodes, Node{ID: id, Zone: []string{"", "a", "b", "c"}[r.IntN(4)]})
	}
	for range 1 + r.IntN(3) {
		var s ShardView
		voters := 1 + r.IntN(5)
		for i, id := range r.Perm(len(v.Nodes)) {
			if i < voters {
				s.Voters = append(s.Voters, uint64(id))
			} else {
				s.Learners = append(s.Learners, uint64(id))
			}
			if r.IntN(10) > 0 {
				s.Live = append(s.Live, uint64(id))
			}
		}
		v.Shards = append(v.Shards, s)
	}
	return v
}

// survivalByTrial fails every set of nodes and every zone in turn. A set has one bit for each node ID.
func survivalByTrial(v View) Survival {
	isFatal := func(failed uint) bool {
		return slices.ContainsFunc(v.Shards, func(s ShardView) bool {
			votes := 0
			for _, id := range s.Voters {
				if slices.Contains(s.Live, id) && failed&(1<<id) == 0 {
					votes++
				}
			}
			return 2*votes <= len(s.Voters)
		})
	}
	result := Survival{Nodes: len(v.Nodes), Zone: true}
	for failed := range uint(1) << len(v.Nodes) {
		if isFatal(failed) {
			result.Nodes = min(result.Nodes, bits.OnesCount(failed)-1)
		}
	}
	zones := map[string]uint{}
	for _, n := range v.Nodes {
		zones[n.Zone] |= 1 << n.ID
	}
	for _, failed := range zones {
		result.Zone = result.Zone && !isFatal(failed)
	}
	return result
}

func TestSurvivalMatchesBruteForce(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	seen := map[Survival]bool{}
	for range 5000 {
		v := randomView(r)
		want := survivalByTrial(v)
		if got := v.Survival(); got != want {
			t.Fatalf("got %q, want %q for %+v", got, want, v)
		}
		seen[want] = true
	}
	if len(seen) != 6 {
		t.Errorf("the views do not cover all outcomes: %v", seen)
	}
}
