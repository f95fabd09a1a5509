// Package rebalance decides when a node asks its clients to move, so that all nodes have about as many.
//
// A node cannot choose where a client goes: it asks the client to reconnect, and the load balancer decides. Least
// connections, round robin and random choice all spread the moved clients at least evenly, so moving too many wastes
// work but cannot overshoot. Other balancers, such as a sticky one, are recognized by a lack of progress.
//
// Each node has its own Planner. They need no coordination, because they see the same loads. The package is pure.
package rebalance

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"
)

// Round is the time between two calls of Planner.Step.
const Round = 5 * time.Second

const (
	calmRounds   = int(time.Minute / Round) // after a disturbance: the time that a failed node's clients need to return
	retryRounds  = int(time.Hour / Round)   // after giving up
	roundShare   = 0.05                     // of a node's clients that move in one round
	startGap     = 0.15                     // see spread.gap
	stopGap      = 0.10
	minRange     = 4    // a smaller difference between two nodes is not worth a move
	minSurge     = 10   // a smaller change in the number of clients is no disturbance
	trialShare   = 0.20 // of a node's clients that move before it expects progress
	trialPerNode = 8    // at least so many for each node, because a random balancer can miss a node for a while
	minProgress  = 0.05 // how much a trial must narrow the gap; round robin achieves about trialShare
)

// Load is what one node reports about itself. Nodes exchange it as JSON.
type Load struct {
	Process   string `json:"process"` // differs between nodes, and changes with a restart
	Clients   int    `json:"clients"`
	Accepting bool   `json:"accepting"` // the node is ready, and has room for more clients
	Disturbed bool   `json:"disturbed"` // it is draining, or knows of a shard without a leader
}

// Planner holds one node's state between rounds.
type Planner struct {
	Self string // this node's Load.Process

	accepting map[string]bool // by process, as of the last round
	clients   int             // in the whole cluster, likewise
	calm      int             // rounds since the last disturbance
	uneven    bool            // the gap has exceeded startGap, and has not yet fallen to stopGap
	trial     trial
	resting   int // rounds until the next attempt, after giving up
}

// trial is a series of moves that must narrow the gap.
type trial struct {
	gap       float64 // when it began
	remaining int     // moves; 0 if no trial has begun
	ended     bool
}

// GaveUp reports whether the node has stopped moving clients because that did not help. It tries again after an hour,
// or when the nodes change.
func (p *Planner) GaveUp() bool { return p.resting > 0 }

// Step returns how many clients this node should move in this round. loads lists every node of the cluster, or is
// empty if one of them did not respond.
func (p *Planner) Step(loads []Load) (moves int) {
	if !p.observeCalm(loads) {
		p.uneven, p.trial = false, trial{}
		return 0
	}
	if p.resting > 0 {
		p.resting--
		return 0
	}
	s := spreadOf(loads, p.Self)
	p.uneven = s.most-s.least >= minRange && (s.gap() > startGap || p.uneven && s.gap() > stopGap)
	if !p.uneven || float64(s.own) <= s.mean {
		p.trial = trial{}
		return 0
	}
	if p.trial.ended && s.gap() > p.trial.gap-minProgress {
		p.trial, p.resting = trial{}, retryRounds
		return 0
	}
	if p.trial.remaining <= 0 {
		p.trial = trial{gap: s.gap(), remaining: max(share(s.own, trialShare), trialPerNode*s.nodes)}
	}
	moves = min(share(s.own, roundShare), (s.own-s.least)/2)
	p.trial.remaining -= moves
	p.trial.ended = p.trial.remaining <= 0
	return moves
}

// observeCalm records a round, and reports whether the cluster has been undisturbed for long enough. A sudden change
// in the number of clients is a disturbance too, because a proxy may have failed.
func (p *Planner) observeCalm(loads []Load) bool {
	if len(loads) == 0 {
		p.calm = 0
		return false
	}
	accepting, clients := map[string]bool{}, 0
	for _, l := range loads {
		accepting[l.Process] = l.Accepting
		clients += l.Clients
	}
	surge := max(clients-p.clients, p.clients-clients) > max(p.clients/10, minSurge)
	switch {
	case !maps.Equal(accepting, p.accepting):
		p.calm, p.resting = 0, 0
	case surge || slices.ContainsFunc(loads, func(l Load) bool { return l.Disturbed }):
		p.calm = 0
	default:
		p.calm++
	}
	p.accepting, p.clients = accepting, clients
	return p.calm >= calmRounds
}

// spread summarizes the clients of the nodes that accept more. own is 0 if this node is not one of them.
type spread struct {
	nodes, own, least, most int
	mean                    float64
}

func spreadOf(loads []Load, self string) (s spread) {
	var counts []int
	total := 0
	for _, l := range loads {
		if !l.Accepting {
			continue
		}
		counts = append(counts, l.Clients)
		total += l.Clients
		if l.Process == self {
			s.own = l.Clients
		}
	}
	if s.nodes = len(counts); s.nodes > 0 {
		s.least, s.most, s.mean = slices.Min(counts), slices.Max(counts), float64(total)/float64(s.nodes)
	}
	return s
}

// gap returns the largest distance of a node from the mean, as a share of the mean. A node below the mean counts too:
// in a large cluster, an empty node leaves the others only slightly above it.
func (s spread) gap() float64 {
	return max(float64(s.most)-s.mean, s.mean-float64(s.least)) / cmp.Or(s.mean, 1)
}

// share returns a share of n, rounded up.
func share(n int, of float64) int { return int(math.Ceil(float64(n) * of)) }
