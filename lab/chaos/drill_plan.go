package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// The faults of drills.
const (
	powerLoss      fault = "power loss"
	crash          fault = "crash"
	freeze         fault = "freeze"
	split          fault = "split"
	lostPeers      fault = "lost peers"
	cutLink        fault = "cut link"
	flapping       fault = "flapping"
	throttledCPU   fault = "throttled CPU"
	stutteringDisk fault = "stuttering disk"
	hungDisk       fault = "hung disk"
	clientPort     fault = "blocked client port"
	apiPort        fault = "blocked API port"
	gossipPort     fault = "blocked gossip port"
	actorPort      fault = "blocked actor port"
	raftPort       fault = "blocked Raft port"
	noFault        fault = "no fault"
)

const (
	drillHold = 65 * time.Second // outlasts the failure grace, so that the repair cannot rescue a stuck client
	splitHold = 45 * time.Second
	groupSize = 6 // residents who share a room, one for each part
)

// drillRule describes the fault of a drill.
type drillRule struct {
	needs capability
	hits  func(nodeSpec) bool // which nodes can have the fault; nil means all
	dead  bool                // the node no longer answers its clients, so senderLimit applies
}

var drillRules = map[fault]drillRule{
	powerLoss:      {needs: canDropByAddress, dead: true},
	crash:          {dead: true},
	freeze:         {dead: true},
	split:          {needs: canDropByAddress},
	lostPeers:      {needs: canDropByAddress},
	cutLink:        {needs: canDropByAddress},
	flapping:       {needs: canDropByAddress},
	throttledCPU:   {},
	stutteringDisk: {hits: nodeSpec.isCore},
	hungDisk:       {hits: nodeSpec.isCore},
	clientPort:     {needs: canDropByPort, hits: nodeSpec.isFrontend, dead: true},
	apiPort:        {needs: canDropByPort, hits: nodeSpec.isFrontend},
	gossipPort:     {needs: canDropByPort},
	actorPort:      {needs: canDropByPort, hits: nodeSpec.isCore},
	raftPort:       {needs: canDropByPort, hits: nodeSpec.isCore},
	noFault:        {},
}

// possibleVictims returns the nodes that a drill can choose for its fault.
func possibleVictims(f fault, o Options) []string {
	hits := drillRules[f].hits
	return newTopology(o).where(func(p nodeSpec) bool {
		wanted := o.Victim == "" || o.Victim == p.name
		return wanted && (hits == nil || hits(p))
	})
}

// filterDrill is filterFaults for a drill.
func filterDrill(f fault, o Options, supports map[capability]bool) (can []fault, skipped []string) {
	top := newTopology(o)
	var reason string
	switch frontends := len(top.frontends()); {
	case !supports[drillRules[f].needs]:
		reason = "not on this machine, or not without root"
	case len(top.cores()) < replicas || frontends < 2:
		reason = "needs 3 core nodes, and 2 nodes that accept clients"
	case o.Sessions < groupSize*frontends:
		reason = fmt.Sprintf("needs %d sessions", groupSize*frontends)
	case len(possibleVictims(f, o)) == 0:
		reason = "does not apply to the role of " + o.Victim
	default:
		return []fault{f}, nil
	}
	return nil, []string{string(f) + ": " + reason}
}

// planDrill chooses the nodes and the duration of a drill's fault.
func planDrill(f fault, o Options) injection {
	p := newPlanner(o.Seed, nil, newTopology(o), 0)
	victim := p.pickNames(possibleVictims(f, o), 1)
	i := injection{fault: f, nodes: victim, hold: cmp.Or(o.Hold, drillHold)}
	switch f {
	case noFault:
		i.nodes = nil
	case lostPeers:
		i.cuts = cutsBetween(victim, without(p.all, victim))
	case cutLink:
		peer := p.pickNames(without(p.cores, victim), 1)
		i.nodes = slices.Concat(victim, peer)
		i.cuts = cutsBetween(victim, peer)
	case split:
		i.nodes = p.all
		i.hold = cmp.Or(o.Hold, splitHold)
		for n := range p.all {
			i.cuts = append(i.cuts, cutsBetween(p.all[n:n+1], p.all[n+1:])...)
		}
	}
	return i
}
