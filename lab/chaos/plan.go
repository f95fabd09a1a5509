package chaos

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// fault is a kind of failure that the nemesis can inject.
type fault string

const (
	killCore     fault = "kill core"
	killMajority fault = "kill majority"
	killAll      fault = "kill all cores"
	blackout     fault = "kill all servers"
	killEdge     fault = "kill edge"
	pauseCore    fault = "pause core"
	pauseEdge    fault = "pause edge"
	killWorker   fault = "kill worker"
	pauseWorker  fault = "pause worker"
	partition    fault = "partition"
	oneWay       fault = "partition one way"
	bridge       fault = "partition bridge"
	gossipOnly   fault = "partition of gossip"
	raftOnly     fault = "partition of raft"
	rolling      fault = "rolling restart"
	wipe         fault = "wiped disk"
	replaceDisks fault = "replaced disks"
	slowLine     fault = "slow network"
	thinLine     fault = "thin network"
	diskLow      fault = "disk low"
	diskFull     fault = "disk full"
	slowDisks    fault = "slow disks"
	slowDisk     fault = "slow disk"
	announcement fault = "announcement"
	overload     fault = "overload"
	overloadKill fault = "overload and kill core"
	starvedCPU   fault = "starved CPU"
	doubleStart  fault = "double start"
	wrongClock   fault = "wrong clock"
	skewedClock  fault = "skewed clock"
	olderDisk    fault = "older disk"
	clonedDisk   fault = "cloned disk"
	drainCore    fault = "drain and return"
	logUnread    fault = "unread log"
	logClosed    fault = "closed log"
	crowded      fault = "silent strangers"
	lateStart    fault = "one starts late" // during cluster formation
	killStarting fault = "one is killed"   // during cluster formation
	cutStarting  fault = "one is cut off"  // during cluster formation
	join         fault = "join"            // in a scenario that grows the cluster
	leave        fault = "leave"           // in a scenario that grows the cluster
)

// replicas is how many voters a shard has in a cluster that is large enough.
const replicas = 3

// capability is something that a fault requires of the machine.
type capability int

const (
	canSignal        capability = iota // start, kill and freeze processes
	canDropByAddress                   // drop packets by address
	canDropByPort                      // drop packets by port
	canDelay                           // delay packets
	canMount                           // mount a disk
)

// injection is a fault with its targets.
type injection struct {
	fault       fault
	nodes       []string    // the targets
	cuts        [][2]string // from, to
	only        string      // the port to cut: "gossip", "raft", or "" for all
	hold        time.Duration
	link        linkQuality
	amount      int64 // free bytes to leave on a disk, or recipients of an announcement
	clockOffset time.Duration
}

// linkQuality describes the network link between one node and all others.
type linkQuality struct {
	delay time.Duration // one way; jitter adds up to 50 %
	loss  float64       // fraction of packets dropped
	rate  int64         // bytes per second in each direction; 0 means unlimited
}

func (i injection) String() string {
	s := strings.TrimSpace(string(i.fault) + " " + strings.Join(i.nodes, " "))
	if i.hold > 0 {
		s += fmt.Sprintf(" for %v", i.hold.Round(100*time.Millisecond))
	}
	if i.clockOffset/day != 0 {
		s += fmt.Sprintf(", %+d days", i.clockOffset/day)
	} else if i.clockOffset != 0 {
		s += fmt.Sprintf(", %+d s", i.clockOffset/time.Second)
	}
	if q := i.link; q.rate > 0 {
		s += fmt.Sprintf(", %.1f Mbit/s", float64(q.rate)/125000)
	} else if q.delay > 0 {
		s += fmt.Sprintf(", %v each way, %.1f %% lost", q.delay.Round(time.Millisecond), 100*q.loss)
	}
	return s
}

// faultRule defines what a fault requires and how its targets are chosen.
type faultRule struct {
	needs capability
	cores int // minimum number of core nodes
	edges int
	pick  func(*planner) injection
}

var faultRules = map[fault]faultRule{
	killCore: {cores: 1, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(200*time.Millisecond, 8*time.Second)}
	}},
	killMajority: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, len(p.cores)/2+1), hold: p.between(time.Second, 8*time.Second)}
	}},
	killAll: {cores: 1, pick: func(p *planner) injection {
		return injection{nodes: p.cores, hold: p.between(0, 5*time.Second)}
	}},
	blackout: {cores: 1, edges: 1, pick: func(p *planner) injection {
		return injection{nodes: p.all, hold: p.between(time.Second, 75*time.Second)}
	}},
	killEdge: {edges: 1, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.edges, 1), hold: p.between(200*time.Millisecond, 15*time.Second)}
	}},
	pauseCore: {cores: 1, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(time.Second, 30*time.Second)}
	}},
	pauseEdge: {edges: 1, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.edges, 1), hold: p.between(time.Second, 30*time.Second)}
	}},
	killWorker:  {cores: 1, pick: (*planner).planWorkerFault},
	pauseWorker: {cores: 1, pick: (*planner).planWorkerFault},
	partition:   {needs: canDropByAddress, cores: 3, pick: (*planner).planPartition},
	oneWay:      {needs: canDropByAddress, cores: 3, pick: (*planner).planOneWay},
	bridge:      {needs: canDropByAddress, cores: 3, pick: (*planner).planBridge},
	gossipOnly:  {needs: canDropByPort, cores: 3, pick: func(p *planner) injection { return p.planPortCut("gossip") }},
	raftOnly:    {needs: canDropByPort, cores: 3, pick: func(p *planner) injection { return p.planPortCut("raft") }},
	rolling: {cores: 1, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.all, len(p.all))}
	}},
	wipe: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(time.Second, 15*time.Second)}
	}},
	replaceDisks: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, len(p.cores))}
	}},
	slowLine: {needs: canDelay, cores: 3, pick: func(p *planner) injection {
		return p.planBadLink(linkQuality{delay: p.between(5*time.Millisecond, 200*time.Millisecond),
			loss: 0.02 * p.rnd.Float64()})
	}},
	thinLine: {needs: canDelay, cores: 3, pick: func(p *planner) injection {
		return p.planBadLink(linkQuality{rate: 125000 * (1 + p.rnd.Int64N(8))})
	}},
	diskLow: {needs: canMount, cores: 1, pick: func(p *planner) injection {
		return p.planFullDisk(int64(64+p.rnd.IntN(512)) << 20)
	}},
	diskFull: {needs: canMount, cores: 1, pick: func(p *planner) injection {
		return p.planFullDisk(int64(p.rnd.IntN(2 << 20)))
	}},
	announcement: {cores: 1, pick: func(*planner) injection { return injection{amount: 70_000} }},
	overload: {cores: 1, pick: func(p *planner) injection {
		return injection{hold: p.between(10*time.Second, 30*time.Second)}
	}},
	overloadKill: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(10*time.Second, 30*time.Second)}
	}},
	slowDisks: {cores: 1, pick: func(p *planner) injection {
		return injection{nodes: p.cores, hold: p.between(5*time.Second, 20*time.Second)}
	}},
	slowDisk: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(20*time.Second, 30*time.Second)}
	}},
	starvedCPU: {cores: 3, edges: 1, pick: func(p *planner) injection {
		nodes := append(p.pickNames(p.cores, 1), p.pickNames(p.edges, 1)...)
		return injection{nodes: nodes, hold: p.between(20*time.Second, 30*time.Second)}
	}},
	doubleStart: {cores: 1, pick: func(p *planner) injection { return injection{nodes: p.pickNames(p.cores, 1)} }},
	logUnread:   {cores: 1, pick: (*planner).planAnyNode},
	logClosed:   {cores: 1, pick: (*planner).planAnyNode},
	wrongClock:  {cores: 1, pick: (*planner).planWrongClock},
	skewedClock: {cores: 3, pick: (*planner).planSkew},
	crowded:     {cores: 1, pick: (*planner).planAnyNode},
	olderDisk: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, len(p.cores)), hold: p.between(time.Second, 5*time.Second)}
	}},
	clonedDisk: {cores: 3, pick: func(p *planner) injection { return injection{nodes: p.pickNames(p.cores, 1)} }},
	lateStart: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(time.Second, 15*time.Second)}
	}},
	killStarting: {cores: 3, pick: func(p *planner) injection {
		return injection{nodes: p.pickNames(p.cores, 1), hold: p.between(100*time.Millisecond, 5*time.Second)}
	}},
	cutStarting: {needs: canDropByAddress, cores: 3, pick: func(p *planner) injection {
		i := injection{nodes: p.pickNames(p.cores, 1), hold: p.between(2*time.Second, 15*time.Second)}
		i.cuts = cutsBetween(i.nodes, without(p.all, i.nodes))
		return i
	}},
	drainCore: {cores: 4, pick: func(p *planner) injection { return injection{nodes: p.pickNames(p.cores, 1)} }},
}

// planner chooses the sequence of faults. Its choices depend only on its seed.
type planner struct {
	rnd               *rand.Rand
	faults            []fault
	cores, edges, all []string
	maxHold           time.Duration // maximum duration of a fault
}

// filterFaults returns the faults that can be injected, and the reasons why the others cannot.
func filterFaults(faults []fault, t topology, supports map[capability]bool) (can []fault, skipped []string) {
	for _, f := range faults {
		switch r := faultRules[f]; {
		case !supports[r.needs]:
			skipped = append(skipped, string(f)+": not on this machine, or not without root")
		case len(t.cores()) < r.cores:
			skipped = append(skipped, fmt.Sprintf("%s: needs %d core nodes", f, r.cores))
		case len(t.edges()) < r.edges:
			skipped = append(skipped, fmt.Sprintf("%s: needs %d edge nodes", f, r.edges))
		default:
			can = append(can, f)
		}
	}
	if t.grow { // core nodes join at the start and leave at the end, regardless of the plan
		for _, r := range []struct {
			fault fault
			cores int
		}{{join, 2}, {leave, replicas + 1}} {
			if len(t.cores()) < r.cores {
				skipped = append(skipped, fmt.Sprintf("%s: needs %d core nodes", r.fault, r.cores))
			}
		}
	}
	return can, skipped
}

func newPlanner(seed uint64, faults []fault, t topology, longest time.Duration) *planner {
	return &planner{
		rnd: rand.New(rand.NewPCG(seed, 1)), faults: faults, cores: t.cores(), edges: t.edges(),
		all: t.where(func(nodeSpec) bool { return true }), maxHold: longest,
	}
}

// next returns the next fault and the time to wait before it.
func (p *planner) next() (after time.Duration, i injection) {
	after = p.between(2*time.Second, 6*time.Second)
	f := p.faults[p.rnd.IntN(len(p.faults))]
	i = faultRules[f].pick(p)
	i.fault, i.hold = f, min(i.hold, p.maxHold)
	return after, i
}

func (p *planner) between(low, high time.Duration) time.Duration {
	return low + time.Duration(p.rnd.Int64N(int64(high-low)+1))
}

// pickNames returns n of the names, in random order.
func (p *planner) pickNames(names []string, n int) []string {
	list := make([]string, 0, n)
	for _, i := range p.rnd.Perm(len(names))[:n] {
		list = append(list, names[i])
	}
	return list
}

// without returns the names that are not in excluded.
func without(names, excluded []string) (others []string) {
	in := map[string]bool{}
	for _, n := range excluded {
		in[n] = true
	}
	for _, n := range names {
		if !in[n] {
			others = append(others, n)
		}
	}
	return others
}

// cutsBetween returns the cuts in both directions between every node of a and every node of b.
func cutsBetween(a, b []string) (cuts [][2]string) {
	for _, x := range a {
		for _, y := range b {
			cuts = append(cuts, [2]string{x, y}, [2]string{y, x})
		}
	}
	return cuts
}

// planPartition isolates a minority of the core nodes, sometimes together with an edge node.
func (p *planner) planPartition() injection {
	i := injection{
		nodes: p.pickNames(p.cores, 1+p.rnd.IntN((len(p.cores)-1)/2)), hold: p.between(2*time.Second, 30*time.Second),
	}
	if len(p.edges) > 1 && p.rnd.IntN(2) == 0 {
		i.nodes = append(i.nodes, p.pickNames(p.edges, 1)...)
	}
	i.cuts = cutsBetween(i.nodes, without(p.all, i.nodes))
	return i
}

// planOneWay drops either all inbound or all outbound packets of one core node.
func (p *planner) planOneWay() injection {
	i := injection{nodes: p.pickNames(p.cores, 1), hold: p.between(2*time.Second, 30*time.Second)}
	inbound := p.rnd.IntN(2) == 0
	for _, other := range without(p.all, i.nodes) {
		if inbound {
			i.cuts = append(i.cuts, [2]string{other, i.nodes[0]})
		} else {
			i.cuts = append(i.cuts, [2]string{i.nodes[0], other})
		}
	}
	return i
}

// planBridge splits the core nodes into two halves, and one node that can reach both.
func (p *planner) planBridge() injection {
	order := p.pickNames(p.cores, len(p.cores))
	half := (len(order) - 1) / 2
	a, b := order[1:1+half], order[1+half:]
	return injection{nodes: order[1:], cuts: cutsBetween(a, b), hold: p.between(2*time.Second, 30*time.Second)}
}

// planPortCut isolates one core node on one port.
func (p *planner) planPortCut(only string) injection {
	i := injection{nodes: p.pickNames(p.cores, 1), only: only, hold: p.between(2*time.Second, 30*time.Second)}
	i.cuts = cutsBetween(i.nodes, without(p.all, i.nodes))
	return i
}

// planBadLink degrades the link between one node and all others.
func (p *planner) planBadLink(q linkQuality) injection {
	return injection{nodes: p.pickNames(p.all, 1), link: q, hold: p.between(5*time.Second, 30*time.Second)}
}

func (p *planner) planFullDisk(left int64) injection {
	return injection{nodes: p.pickNames(p.cores, 1), amount: left, hold: p.between(2*time.Second, 15*time.Second)}
}

// planAnyNode picks any server and a duration.
func (p *planner) planAnyNode() injection {
	return injection{nodes: p.pickNames(p.all, 1), hold: p.between(5*time.Second, 30*time.Second)}
}

// workerNames are the processes that answer as the bot.
var workerNames = []string{"w1", "w2", "w3"}

// planWorkerFault picks a worker, and a duration that outlasts its leases.
func (p *planner) planWorkerFault() injection {
	return injection{nodes: p.pickNames(workerNames, 1), hold: p.between(maxTakeover, maxTakeover+3*time.Second)}
}

const day = 24 * time.Hour

// planWrongClock sets one clock wrong by more than the lifetime of messages. It is usually ahead, as after a machine
// resumes from suspension.
func (p *planner) planWrongClock() injection {
	i := injection{
		nodes: p.pickNames(p.all, 1), hold: p.between(2*time.Second, 20*time.Second),
		clockOffset: time.Duration(8+p.rnd.IntN(22)) * day,
	}
	if p.rnd.IntN(4) == 0 {
		i.clockOffset = -i.clockOffset
	}
	return i
}

// planSkew sets one clock 30 s ahead or behind, as on a machine without time synchronization.
func (p *planner) planSkew() injection {
	i := p.planAnyNode()
	i.clockOffset = time.Duration(2*p.rnd.IntN(2)-1) * 30 * time.Second
	return i
}
