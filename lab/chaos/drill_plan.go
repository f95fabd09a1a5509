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
	delayedNode    fault = "network delay"
	reloads        fault = "power loss and reloads"
	failovers      fault = "three failovers"
	zoneLoss       fault = "zone loss"
	twoMachines    fault = "loss of two machines"
	nodeReturn     fault = "crash and return"
	proxyAway      fault = "proxy away"
	proxyFreeze    fault = "frozen proxy"
	noFault        fault = "no fault"
)

const (
	drillHold = 65 * time.Second // outlasts the failure grace, so that the repair cannot rescue a stuck client
	groupSize = 6                // residents who share a room, one for each part

	failoverCount  = 3
	failoverEvery  = 33 * time.Second
	failoverOutage = 11 * time.Second

	zones      = 3
	moreCopies = 5
	addedDelay = 60 * time.Millisecond // each way; with the jitter, a round trip gains 150 ms on average
)

// drillRule describes the fault of a drill.
type drillRule struct {
	needs   capability
	hits    func(nodeSpec) bool // which nodes can have the fault; nil means all
	hold    time.Duration       // 0 means drillHold
	cores   int                 // how many core nodes it needs; 0 means replicas
	proxies int                 // how many proxies it needs; the first one has the fault, instead of a node
	load    int                 // messages per second that the backend publishes in addition

	dead   bool // the node or proxy no longer answers its clients, so senderLimit applies
	outage bool // nobody can be served, so waits count from the repair
}

var drillRules = map[fault]drillRule{
	powerLoss:      {needs: canDropByAddress, dead: true},
	crash:          {dead: true},
	freeze:         {dead: true},
	split:          {needs: canDropByAddress, hold: 45 * time.Second, outage: true},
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
	delayedNode:    {needs: canDelay, hits: nodeSpec.isCore, load: 500},
	reloads:        {needs: canDropByAddress, hits: nodeSpec.isFrontend, dead: true},
	failovers:      {hits: nodeSpec.isFrontend, hold: (failoverCount-1)*failoverEvery + failoverOutage, dead: true},
	zoneLoss:       {needs: canDropByAddress, dead: true},
	twoMachines:    {needs: canDropByAddress, hits: nodeSpec.isCore, cores: moreCopies, dead: true},
	nodeReturn:     {hits: nodeSpec.isFrontend, dead: true},
	proxyAway:      {proxies: 1, hold: 4 * time.Second, outage: true},
	proxyFreeze:    {proxies: 2, dead: true},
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
	rule := drillRules[f]
	cores := cmp.Or(rule.cores, replicas)
	var reason string
	switch frontends := len(top.frontends()); {
	case !supports[rule.needs]:
		reason = "not on this machine, or not without root"
	case len(top.cores()) < cores || frontends < 2:
		reason = fmt.Sprintf("needs %d core nodes, and 2 nodes that accept clients", cores)
	case rule.proxies > 0 && o.Proxy == "":
		reason = "needs --proxy"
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
	top := newTopology(o)
	p := newPlanner(o.Seed, nil, top, 0)
	victim := p.pickNames(possibleVictims(f, o), 1)
	i := injection{fault: f, nodes: victim, hold: cmp.Or(o.Hold, drillRules[f].hold, drillHold)}
	switch f {
	case noFault, proxyAway, proxyFreeze:
		i.nodes = nil
	case delayedNode:
		i.link = linkQuality{delay: addedDelay}
	case failovers:
		i.nodes = slices.Concat(victim, p.pickNames(without(p.cores, victim), failoverCount-1))
		i.hold = drillRules[f].hold
	case zoneLoss:
		i.nodes = top.where(func(n nodeSpec) bool { return n.zone == top.spec(victim[0]).zone })
	case twoMachines:
		i.nodes = slices.Concat(victim, p.pickNames(without(p.cores, victim), 1))
	case lostPeers:
		i.cuts = cutsBetween(victim, without(p.all, victim))
	case cutLink:
		peer := p.pickNames(without(p.cores, victim), 1)
		i.nodes = slices.Concat(victim, peer)
		i.cuts = cutsBetween(victim, peer)
	case split:
		i.nodes = p.all
		for n := range p.all {
			i.cuts = append(i.cuts, cutsBetween(p.all[n:n+1], p.all[n+1:])...)
		}
	}
	return i
}
