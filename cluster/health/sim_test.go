package health

import (
	"slices"
	"time"

	"muster/test/testkit/simtest"
)

func anyNode(*node) bool        { return true }
func isCore(n *node) bool       { return n.Core }
func takesClients(n *node) bool { return n.status.Clients }
func serves(n *node) bool       { return n.monitor.Standing() == Standing{} }
func idle(time.Duration)        {}

// fault sets a node's condition at a time since the fault began.
type fault func(n *node, since time.Duration)

func powerLoss(n *node, _ time.Duration)    { n.off = true }
func freeze(n *node, _ time.Duration)       { n.paused = true }
func isolate(n *node, _ time.Duration)      { n.isolated = true }
func hangDisk(n *node, _ time.Duration)     { n.diskStalled = true }
func slowDisk(n *node, _ time.Duration)     { n.sync = 400 * time.Millisecond }
func overload(n *node, _ time.Duration)     { n.queue = 400 * time.Millisecond }
func delay(n *node, _ time.Duration)        { n.lag = 150 * time.Millisecond }
func stutter(n *node, since time.Duration)  { n.diskStalled = since%(31*step) < 30*step }
func throttle(n *node, since time.Duration) { n.paused = since%(12*step) < 11*step }
func block(path Path) fault                 { return func(n *node, _ time.Duration) { n.blocked[path] = true } }

func keepRejoining(n *node, since time.Duration) { n.blocked[Gossip] = since%(4*second) < 50*step }

func throttleUnderLoad(n *node, since time.Duration) {
	throttle(n, since)
	overload(n, since)
	n.cpu = 0.05
}

func fallBehind(n *node, since time.Duration) {
	slowDisk(n, since)
	n.status.Behind = true
}

// starve is throttle with a gap that is long enough to count as an outage.
func starve(n *node, since time.Duration) {
	throttle(n, since)
	n.paused = n.paused || (since > 3*second && since < 5500*time.Millisecond)
}

var scenarios = []struct {
	name string
	run  func(*world)
}{
	{"power loss", sickens(anyNode, powerLoss, Unreachable)},
	{"freeze", sickens(anyNode, freeze, Unreachable)},
	{"isolation", sickens(anyNode, isolate, Unreachable)},
	{"throttled CPU", sickens(anyNode, throttle, Slow)},
	{"starved CPU", (*world).starveOne},
	{"hung disk", sickens(isCore, hangDisk, HungDisk)},
	{"slow disk", sickens(isCore, slowDisk, SlowDisk)},
	{"stuttering disk", sickens(isCore, stutter, SlowDisk)},
	{"actor port", sickens(isCore, block(Actor), ActorPort)},
	{"Raft port", sickens(isCore, block(Raft), RaftPort)},
	{"gossip port", sickens(anyNode, block(Gossip), GossipPort)},
	{"client port", sickens(takesClients, block(Client), ClientPort)},
	{"all disks slow", affectsAll(slowDisk)},
	{"all disks stutter", affectsAll(stutter)},
	{"all overloaded", affectsAll(overload)},
	{"all frozen", affectsAll(freeze)},
	{"a new firewall before all client ports", affectsAll(block(Client))},
	{"hot room", (*world).hotRoom},
	{"one link cut", (*world).cutLink},
	{"API port", (*world).blockAPI},
	{"Raft port, inbound only", (*world).blockInbound},
	{"gossip port, inbound only", sickens(anyNode, keepRejoining, GossipPort)},
	{"all split", (*world).splitAll},
	{"graceful restarts", (*world).restartGracefully},
	{"one crash", (*world).crashOnce},
	{"crash loop", (*world).crashLoop},
	{"flapping", (*world).flap},
	{"relapses", (*world).relapse},
	{"another node fails", (*world).failAnother},
	{"a flapping core node is needed", becomesNeeded(isCore)},
	{"a flapping edge node is needed", becomesNeeded(takesClients)},
	{"no director renews a verdict", (*world).abandonVerdict},
	{"a minority fails during an election", (*world).loseMinority},
	{"a minority cannot reach a node", (*world).blindMinority},
	{"overload slows one store first", overloadsStores(slowDisk)},
	{"overload stalls one store first", overloadsStores(hangDisk)},
	{"slow disk that falls behind", sickens(isCore, fallBehind, SlowDisk)},
	{"network delay under load", underLoad(sickens(anyNode, delay, Slow))},
	{"throttled CPU under load", underLoad(sickens(anyNode, throttleUnderLoad, Slow))},
	{"hot room on shared processors", underLoad((*world).hotRoomAmongBusyNodes)},
	{"most witnesses are overloaded", underLoad((*world).overloadWitnesses)},
	{"a zone loses power", (*world).loseZone},
	{"one link is late after a repair", (*world).reconnectLate},
	{"an edge node's link is cut", (*world).cutEdgeLink},
}

// The seeds run all scenarios on one layout after another. Separate roles come first, because on a node with both, the
// rule for one role can hide a mistake in the rule for the other.
var layouts = []layout{{3, 2}, {3, 0}, {5, 0}}

// checkInnocent fails if any node but the faulty ones has a verdict or refuses clients.
func (w *world) checkInnocent(faulty ...*node) {
	for _, n := range w.nodes {
		if !slices.Contains(faulty, n) && (!serves(n) || w.shown(n).Cause != "") {
			simtest.Fail("%v: %s is innocent, but has %+v, %+v", w.now, n.Name, n.monitor.Standing(), w.shown(n))
		}
	}
}

func (w *world) checkOut(n *node, causes ...Cause) {
	if r := w.shown(n); !slices.Contains(causes, r.Cause) {
		simtest.Fail("%v: %s is not out for %v: %+v", w.now, n.Name, causes, r)
	}
	if n.runs() && n.monitor.Standing().Shed < 1 {
		simtest.Fail("%v: %s is not out: %+v", w.now, n.Name, n.monitor.Standing())
	}
}

// heal ends a node's fault, and returns how long the node takes to serve again.
func (w *world) heal(n *node, within time.Duration) (took time.Duration) {
	if n.off {
		w.start(n)
	}
	n.condition = condition{}
	for ; !serves(n) || w.shown(n).Cause != ""; took += second {
		if took >= within {
			simtest.Fail("%v: %s has not recovered: %+v", w.now, n.Name, w.shown(n))
		}
		w.run(second, func(time.Duration) { w.checkInnocent(n) })
	}
	return took
}

func sickens(suits func(*node) bool, inject fault, cause Cause) func(*world) {
	return func(w *world) {
		n := w.pick(suits)
		w.run(30*second, func(since time.Duration) {
			inject(n, since)
			w.checkInnocent(n)
			if since >= 10*second && w.shown(n).Cause != cause {
				simtest.Fail("%v: %s is not out: the operator sees %+v", w.now, n.Name, w.shown(n))
			}
			if since >= 13*second {
				w.checkOut(n, cause)
			}
		})
		w.heal(n, 25*second)
	}
}

func affectsAll(inject fault) func(*world) {
	return func(w *world) {
		w.run(40*second, func(since time.Duration) {
			for i, n := range w.nodes {
				n.condition = condition{}
				if own := since - time.Duration(i)*3*step; own >= 0 && own < 20*second {
					inject(n, own)
				}
				if w.verdicts > 0 || !serves(n) {
					simtest.Fail("%v: all are innocent: %d verdicts, %+v", w.now, w.verdicts, n.monitor.Standing())
				}
			}
		})
	}
}

func (w *world) runInnocent(length time.Duration) {
	w.run(length, func(time.Duration) { w.checkInnocent() })
}

func (w *world) starveOne() {
	n := w.pick(anyNode)
	w.run(12*second, func(since time.Duration) { starve(n, since) })
	w.checkOut(n, Slow)
}

func (w *world) hotRoom() {
	n := w.pick(anyNode)
	n.cpu = 1
	overload(n, 0)
	w.runInnocent(30 * second)
}

func (w *world) cutLink() { w.cutLinkOf(w.pick(isCore), 0) }

// cutEdgeLink allows for a core node that is not one of the edge node's sentinels.
func (w *world) cutEdgeLink() { w.cutLinkOf(w.pick(takesClients), rareDialEvery) }

func (w *world) cutLinkOf(n *node, unnoticed time.Duration) {
	n.cutFrom = w.pick(func(other *node) bool { return other != n && other.Core })
	w.runInnocent(unnoticed)
	w.checkWarning(CutLink, n, n.cutFrom)
}

func (w *world) blockAPI() {
	n := w.pick(anyNode)
	n.blocked[API] = true
	w.checkWarning(APIPort, n)
}

// blockInbound cuts only the link that a peer had dialed.
func (w *world) blockInbound() {
	n := w.pick(isCore)
	n.blocked[RaftDial] = true
	n.cutFrom = w.pick(func(other *node) bool { return other != n && other.Core })
	w.checkWarning(RaftPort, n)
}

// checkWarning requires that all nodes keep serving, and that exactly one of the suspects is shown with the cause.
func (w *world) checkWarning(cause Cause, suspects ...*node) {
	w.runInnocent(9 * second)
	shown := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return w.shown(n).Shown() == "" })
	if len(shown) != 1 || !slices.Contains(suspects, shown[0]) || w.shown(shown[0]).Shown() != cause {
		simtest.Fail("%d nodes are shown with %s, or an innocent one is", len(shown), cause)
	}
	w.runInnocent(15 * second)
}

// splitAll isolates all nodes. They find each other again at different times, and gossip takes longest.
func (w *world) splitAll() {
	w.run(30*second, func(since time.Duration) {
		for i, n := range w.nodes {
			end := 20*second + time.Duration(i)*second/2
			n.isolated = since < end
			n.blocked[Gossip] = since < end+3*second
		}
	})
	w.checkInnocent()
	if w.verdicts > 0 {
		simtest.Fail("all are innocent, but there were %d verdicts", w.verdicts)
	}
}

// restartGracefully restarts a node, whose later processes have a client port that peers never reach.
func (w *world) restartGracefully() {
	n := w.pick(anyNode)
	for range 3 {
		for _, other := range w.nodes {
			other.monitor.Leaving(n.Name, n.status.Incarnation)
		}
		w.runInnocent(second)
		n.off = true
		n.blocked[Client] = true
		w.runInnocent(w.between(0, 10*second))
		w.start(n)
		w.runInnocent(5 * second)
		early := w.shown(n).Settled()
		w.runInnocent(10 * second)
		if early || !w.shown(n).Settled() {
			simtest.Fail("%s has not recovered on schedule: %+v", n.Name, w.shown(n))
		}
	}
}

func (w *world) crashOnce() {
	n := w.pick(anyNode)
	for range 2 { // the first crash is forgiven before the second
		n.off = true
		w.run(w.between(0, 10*second), idle)
		w.start(n)
		w.run(forgiveAfter+5*second, func(time.Duration) {
			if !serves(n) {
				simtest.Fail("%v: %s has not recovered from one crash: %+v", w.now, n.Name, w.shown(n))
			}
		})
	}
}

func (w *world) crashLoop() {
	n := w.pick(anyNode)
	for i := range 6 {
		w.start(n)
		w.run(6*second, func(time.Duration) { w.checkInnocent(n) })
		if i > 0 {
			w.checkOut(n, Flapping)
		}
	}
}

func (w *world) flap() {
	n := w.pick(anyNode)
	w.run(60*second, func(since time.Duration) {
		n.isolated = since%(10*second) < 3*second
		w.checkInnocent(n)
		if since > 5*second && w.shown(n).Settled() {
			simtest.Fail("%v: %s is not out of balancing", w.now, n.Name)
		}
		if since > 17*second {
			w.checkOut(n, Unreachable, Flapping)
		}
	})
}

func (w *world) relapse() {
	n := w.pick(anyNode)
	var before time.Duration
	for i := range 4 {
		w.run(6*second, func(time.Duration) { n.isolated = true })
		w.director = nil
		took := w.heal(n, time.Minute)
		if i > 0 && took < before+5*second {
			simtest.Fail("%s is not out for longer after a relapse: %v, then %v", n.Name, before, took)
		}
		before = took
		w.run(5*second, idle)
	}
}

func (w *world) failAnother() {
	n := w.pick(anyNode)
	w.run(10*second, func(time.Duration) { n.blocked[Gossip] = true })
	w.checkOut(n, GossipPort)
	w.checkServesWhenNeeded(n)
}

// crashRepeatedly earns a node a verdict that lasts for over 30 s, whatever its witnesses see.
func (w *world) crashRepeatedly(n *node) {
	for range 4 {
		w.run(w.shown(n).Remaining()+second, idle) // a crash during a verdict is no new strike
		w.start(n)
		w.run(4*second, idle)
	}
}

func becomesNeeded(suits func(*node) bool) func(*world) {
	return func(w *world) {
		n := w.pick(suits)
		w.crashRepeatedly(n)
		w.checkOut(n, Flapping)
		w.checkServesWhenNeeded(n)
	}
}

// checkServesWhenNeeded stops other nodes of a quarantined node's kind, until the cluster cannot spare it.
func (w *world) checkServesWhenNeeded(n *node) {
	for range len(w.cores) / 2 {
		w.pick(func(other *node) bool { return other != n && other.Core == n.Core && !other.off }).off = true
	}
	w.run(20*second, func(since time.Duration) {
		if since > 5*second && !serves(n) {
			simtest.Fail("%v: %s is needed, but has %+v", w.now, n.Name, n.monitor.Standing())
		}
	})
}

// abandonVerdict requires that a verdict outlasts an election, but not a lasting lack of a director.
func (w *world) abandonVerdict() {
	n := w.pick(anyNode)
	w.crashRepeatedly(n)
	w.run(5*second, func(time.Duration) { w.preventElection() })
	w.checkOut(n, Flapping)
	w.run(7*second, func(time.Duration) { w.preventElection() })
	if !serves(n) || w.shown(n).Cause != "" {
		simtest.Fail("%v: %s has not recovered without a director: %+v", w.now, n.Name, w.shown(n))
	}
}

// loseMinority requires that nodes which hear a majority keep serving, even without a director.
func (w *world) loseMinority() {
	for range len(w.cores) / 2 {
		w.pick(func(n *node) bool { return n.Core && !n.off }).off = true
	}
	w.run(15*second, func(time.Duration) {
		w.preventElection()
		w.checkInnocent()
	})
}

func (w *world) blindMinority() {
	n := w.pick(isCore)
	for range len(w.cores) / 2 {
		w.pick(func(other *node) bool { return other != n && other.Core && other.blindTo == nil }).blindTo = n
	}
	w.runInnocent(20 * second)
}

// overloadsStores puts all stores behind. One shows it first, but moving its work would only overload the next.
func overloadsStores(inject fault) func(*world) {
	return func(w *world) {
		for _, n := range w.nodes {
			n.status.Behind = n.Core
		}
		inject(w.pick(isCore), 0)
		w.runInnocent(20 * second)
	}
}

// underLoad runs a scenario while all nodes have the same moderate load.
func underLoad(scenario func(*world)) func(*world) {
	return func(w *world) {
		for _, n := range w.nodes {
			n.cpu = 0.5
			n.queue = 10 * time.Millisecond
		}
		w.runInnocent(window)
		scenario(w)
	}
}

// hotRoomAmongBusyNodes overloads a node that gets fewer processors than the others use.
func (w *world) hotRoomAmongBusyNodes() {
	n := w.pick(anyNode)
	n.cpu = 0.3
	overload(n, 0)
	w.runInnocent(30 * second)
}

// overloadWitnesses requires that a quiet node is not blamed for the waits inside its witnesses.
func (w *world) overloadWitnesses() {
	quiet := w.pick(anyNode)
	for _, n := range w.nodes {
		if n.Core && n != quiet {
			overload(n, 0)
		}
	}
	w.runInnocent(30 * second)
}

// loseZone stops every third node at once, and later starts them again.
func (w *world) loseZone() {
	var zone []*node
	for i := w.rand.IntN(2); i < len(w.nodes); i += 3 {
		zone = append(zone, w.nodes[i])
		w.nodes[i].off = true
	}
	w.run(20*second, func(since time.Duration) {
		w.checkInnocent(zone...)
		for _, n := range zone {
			if since >= 5*second {
				w.checkOut(n, Unreachable)
			}
		}
	})
	for _, n := range zone {
		w.start(n)
	}
	w.run(3*second, func(time.Duration) { w.checkInnocent(zone...) })
	w.runInnocent(15 * second)
}

// reconnectLate repairs a Raft port. One link takes 5 s longer than the others, which does not make it a cut link.
func (w *world) reconnectLate() {
	n := w.pick(isCore)
	n.blocked[Raft] = true
	w.run(10*second, idle)
	n.blocked[Raft] = false
	n.cutFrom = w.pick(func(other *node) bool { return other != n && other.Core })
	w.run(10*second, func(since time.Duration) {
		if since >= 5*second {
			n.cutFrom = nil
		}
		for _, other := range w.nodes {
			if r := w.shown(other); r.Warning != "" {
				simtest.Fail("%v: %s is innocent, but has %+v", w.now, other.Name, r)
			}
		}
	})
}
