package health

import (
	"cmp"
	"slices"
	"time"
)

// Cause is why a node is sick. The values appear in the HTTP API and in metrics.
type Cause string

// The causes.
const (
	Unreachable Cause = "unreachable"
	ActorPort   Cause = "actor_port"
	RaftPort    Cause = "raft_port"
	GossipPort  Cause = "gossip_port"
	ClientPort  Cause = "client_port"
	HungDisk    Cause = "hung_disk"
	SlowDisk    Cause = "slow_disk"
	Slow        Cause = "slow"
	Crashed     Cause = "crashed"
	Flapping    Cause = "flapping"

	// A quarantine would help nobody with these, so they are only shown to the operator.
	APIPort Cause = "api_port"
	CutLink Cause = "cut_link"
)

var phrases = map[Cause]string{
	Unreachable: "is unreachable",
	ActorPort:   "does not answer on its actor port",
	RaftPort:    "does not answer on its Raft port",
	GossipPort:  "does not answer on its gossip port",
	ClientPort:  "has stopped accepting connections on its client port",
	HungDisk:    "has a disk that does not finish its writes",
	SlowDisk:    "has a much slower disk than the other nodes",
	Slow:        "responds much more slowly than the other nodes",
	Crashed:     "has crashed",
	Flapping:    "has repeatedly crashed or been unreachable",
	APIPort:     "has stopped accepting connections on its API port",
	CutLink:     "has lost its link to",
}

// phrase describes the cause in words that follow the node's name.
func (c Cause) phrase() string { return cmp.Or(phrases[c], "is sick") }

// disabling reports whether a node with this symptom is of no use, even if the cluster is short of nodes.
func (c Cause) disabling() bool {
	return c == Unreachable || c == ActorPort || c == RaftPort || c == HungDisk
}

// silenceLimits is how much longer than usual a path may stay silent.
var silenceLimits = [Paths]time.Duration{
	Actor:     1800 * time.Millisecond,
	Raft:      1800 * time.Millisecond,
	Commit:    3 * time.Second,
	Gossip:    3 * time.Second,
	Client:    4 * time.Second, // TCP repeats a lost SYN after 1 s and 3 s
	API:       4 * time.Second,
	ActorDial: 4 * time.Second,
	RaftDial:  4 * time.Second,
}

const (
	slowLimit     = 2500 * time.Millisecond // of waiting per window; reached if every answer takes about 100 ms
	slowDiskLimit = 2 * time.Second         // reached if every commit takes about 80 ms
	slowFactor    = 3                       // times the waiting that the other nodes cause, or the node's own work

	gossipLimit  = 1500 * time.Millisecond // of repeated absence: a node that can only send keeps rejoining
	cutLinkAfter = 7 * time.Second         // by then, a blocked port has shown which end is at fault
)

// evidence is what the director knows at one moment.
type evidence struct {
	cores []string
	down  []string // the core nodes that the meta group lists as down
	nodes []*subject
	bugs  bugs
}

// majority returns how many witnesses a verdict needs. One is enough only if the cluster has no other core node.
func (e *evidence) majority() int {
	if e.bugs.oneWitness {
		return 1
	}
	return max((len(e.cores)-len(e.down))/2+1, min(len(e.cores), 2))
}

// subject is a node's newest process, as its witnesses see it.
type subject struct {
	Observation // Delays holds what the witnesses agree on
	name        string
	previous    Record               // on the last board
	longest     [Paths]time.Duration // the longest wait that the witnesses agree on, whether it has ended or not
	repeated    [Paths]time.Duration // likewise, the sum of the other waits
	seen        [Paths][]Delay
	unreachedBy []string
}

// add adds a witness's observation, unless it is about an earlier process.
func (s *subject) add(witness string, o Observation) {
	direct := Raft // a third node may relay Actor
	if !o.Core {
		direct = ActorDial
	}
	if max(o.Delays[Actor].Silent, o.Delays[direct].Silent) > cutLinkAfter {
		s.unreachedBy = append(s.unreachedBy, witness)
	}
	switch incarnation := o.Status.Incarnation; {
	case incarnation == s.Status.Incarnation:
		s.Leaving = s.Leaving || o.Leaving
	case incarnation > s.Status.Incarnation: // what was added so far is about an earlier process
		s.Observation = o
		s.seen = [Paths][]Delay{}
	case incarnation != 0:
		return
	}
	for path, d := range o.Delays {
		if path >= 0 && path < Paths { // a later release may know more
			s.seen[path] = append(s.seen[path], d)
		}
	}
}

// agree sets Delays to the worst that a quorum of the witnesses has seen, or that all have seen if they are fewer.
func (s *subject) agree(quorum int) {
	s.Delays = Delays{}
	for path, seen := range s.seen {
		if len(seen) == 0 {
			continue
		}
		at := max(0, len(seen)-quorum)
		s.longest[path] = sorted(seen, Delay.longest)[at]
		s.repeated[path] = sorted(seen, Delay.repeated)[at]
		s.Delays[Path(path)] = Delay{
			Silent:  sorted(seen, func(d Delay) time.Duration { return d.Silent })[at],
			Slowest: sorted(seen, func(d Delay) time.Duration { return d.Slowest })[at],
			Total:   sorted(seen, func(d Delay) time.Duration { return d.Total })[at],
		}
	}
}

// wasSick reports whether the node's waits include a sickness, so that they don't show what is usual.
func (s *subject) wasSick() bool { return s.previous.Strikes > 0 && s.previous.WellFor < window }

func sorted[T any, V cmp.Ordered](list []T, value func(T) V) (values []V) {
	for _, item := range list {
		values = append(values, value(item))
	}
	slices.Sort(values)
	return values
}

// median returns the upper median, or zero for no nodes.
func median[V cmp.Ordered](nodes []*subject, value func(*subject) V) (zero V) {
	if len(nodes) == 0 {
		return zero
	}
	return sorted(nodes, value)[len(nodes)/2]
}

// others returns the nodes to compare s with on a path: either core nodes or edge nodes.
func (e *evidence) others(s *subject, path Path, core bool) []*subject {
	return slices.DeleteFunc(slices.Clone(e.nodes), func(other *subject) bool {
		absent := other.Leaving || other.previous.Symptom == Unreachable || len(other.seen[path]) == 0
		absent = absent || slices.Contains(e.down, other.name)
		return other == s || other.Core != core || absent || e.bugs.absoluteLimits
	})
}

// diagnose returns a node's symptom, or "". Keeping the previous symptom takes fewer witnesses than finding one, so
// that the loss of a witness or a change of director cures nobody.
func (e *evidence) diagnose(s *subject) Cause {
	witnesses := len(s.seen[Actor])
	if witnesses == 0 || (witnesses < e.majority() && s.previous.Symptom == "") {
		return s.previous.Symptom
	}
	actor, raft := s.Delays[Actor], s.Delays[Raft]
	actorSilent, raftSilent := e.isSilent(s, Actor), e.isSilent(s, Raft)
	bothQuiet := !s.Core || min(actor.Silent, raft.Silent) > MaxPause // the probes don't start together
	waitsForDisk := s.Delays[Commit].Silent > s.longest[Actor]+MaxPause
	switch {
	case (actorSilent || raftSilent) && bothQuiet:
		return Unreachable
	case actorSilent:
		return ActorPort
	case e.isSilent(s, Commit) && waitsForDisk && !s.Status.Behind:
		return HungDisk
	case raftSilent:
		return RaftPort
	case e.hasSlowDisk(s):
		return SlowDisk
	case e.answersSlowly(s):
		return Slow
	case e.isSilent(s, Gossip) || e.isSlow(s, Gossip, gossipLimit+actor.Total):
		return GossipPort
	case e.isSilent(s, Client):
		return ClientPort
	}
	return ""
}

// closedPort returns the port on which a serving node has stopped accepting connections, or "".
func (e *evidence) closedPort(s *subject) Cause {
	closed := func(path Path) bool { return len(s.seen[path]) >= e.majority() && e.isSilent(s, path) }
	switch {
	case closed(RaftDial):
		return RaftPort
	case closed(ActorDial):
		return ActorPort
	case closed(API):
		return APIPort
	}
	return ""
}

// hasReopenedPort reports whether a node's actor or Raft port was closed until recently. The links that its peers dial
// may still be reconnecting.
func (e *evidence) hasReopenedPort(s *subject) bool {
	reopened := func(path Path) bool {
		wasClosed := len(s.seen[path]) >= e.majority() && s.longest[path] > cutLinkAfter
		return wasClosed && s.Delays[path].Silent < cutLinkAfter
	}
	return reopened(RaftDial) || reopened(ActorDial)
}

// isSilent reports whether a path has been silent for much longer than is usual for this node and for the others.
func (e *evidence) isSilent(s *subject, path Path) bool {
	if len(s.seen[path]) < min(len(s.seen[Actor]), e.majority()) {
		return false // too few witnesses have ever reached the port
	}
	others := e.others(s, path, s.Core || !path.Dials()) // edge nodes may fail together, but most core nodes run
	others = slices.DeleteFunc(others, (*subject).wasSick)
	usual := median(others, func(other *subject) time.Duration { return other.longest[path] })
	if !s.wasSick() || path == Commit { // a slow disk is not hung
		usual = max(usual, min(s.Delays[path].Slowest, silenceLimits[path]))
	}
	return s.Delays[path].Silent > silenceLimits[path]+usual
}

func (e *evidence) isSlow(s *subject, path Path, limit time.Duration) bool {
	others := e.others(s, path, s.Core)
	if len(others) == 0 {
		others = e.others(s, path, true)
	}
	usual := median(others, func(other *subject) time.Duration { return other.Delays[path].Total })
	return s.repeated[path] > max(limit, slowFactor*usual)
}

// answersSlowly reports whether probes wait for much longer than the node's own work explains.
func (e *evidence) answersSlowly(s *subject) bool {
	limit := max(slowLimit, slowFactor*s.Status.queued())
	if e.bugs.ignoreLoad {
		limit = slowLimit
	}
	return e.isSlow(s, Actor, limit) || e.isSlow(s, Raft, limit)
}

// hasSlowDisk reports whether commits are slow for a reason other than the network, the CPU or the cluster's load.
func (e *evidence) hasSlowDisk(s *subject) bool {
	overloaded := slices.ContainsFunc(e.others(s, Commit, true), func(o *subject) bool { return o.Status.Behind })
	withoutDisk := max(s.Delays[Actor].Total, s.Delays[Raft].Total)
	return !overloaded && e.isSlow(s, Commit, slowDiskLimit+2*withoutDisk)
}
