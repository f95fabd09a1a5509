package peers

import (
	"context"
	"encoding/json"
	"net"
	"runtime"
	"time"

	"muster/cluster/gossip"
	"muster/cluster/health"
	"muster/cluster/meta"
	"muster/cluster/stream"
	"muster/internal/platform"
	"muster/internal/sleep"
)

const (
	probeMethod     = "probe"      // a health.Probe and its health.Answer, on both ports
	diskProbeMethod = "probe-disk" // no request and no response

	pathTimeout = 10 * time.Second
	dialTimeout = 2 * time.Second

	// probeHops is how many goroutines pass on a probe inside a node: they read the socket and the stream, answer, and
	// write.
	probeHops = 4
)

// target is a node that this core node probes.
type target struct {
	gossip.Member // as first seen; a new ID makes a new target
	stop          context.CancelFunc
}

func peerOf(m gossip.Member) health.Peer {
	return health.Peer{Name: m.Name, Core: m.Role&gossip.Core != 0}
}

// SetPublicAddrs lets peers probe this node's ports, now that it also serves clients and the HTTP API.
func (n *Node) SetPublicAddrs(clients, api net.Addr) {
	n.checker.mu.Lock()
	defer n.checker.mu.Unlock()
	n.checker.own.Addrs[health.API] = n.advertised(api)
	n.checker.own.Addrs[health.ActorDial] = n.self.Actor
	n.checker.own.Addrs[health.RaftDial] = n.self.Raft
	if n.cfg.Edge {
		n.checker.own.Addrs[health.Client] = n.advertised(clients)
	}
}

// advertised returns a listener's address on the advertised IP address, or "" if it does not listen there. On a peer's
// machine, any other address could belong to something else.
func (n *Node) advertised(listener net.Addr) string {
	addr, ok := listener.(*net.TCPAddr)
	if !ok || (!addr.IP.IsUnspecified() && addr.IP.String() != n.cfg.Advertise) {
		return ""
	}
	return address(n.cfg.Advertise, addr.Port)
}

// SickEdges returns the edge nodes that have a verdict, even if gossip has dropped them.
func (n *Node) SickEdges() (edges []gossip.Member) {
	n.withMonitor(func(m *health.Monitor, now time.Duration) {
		for name, t := range n.checker.targets {
			if t.Role == gossip.Edge && m.Board(now).Records[name].Cause != "" {
				edges = append(edges, t.Member)
			}
		}
	})
	return edges
}

// handleProbes registers the methods that answer probes.
func (n *Node) handleProbes() {
	n.actor.Handle(probeMethod, false, n.answerProbe)
	engine := n.engine.Load()
	if engine == nil {
		return
	}
	n.actor.Handle(diskProbeMethod, false, func(ctx context.Context, _ stream.Peer, _ []byte) ([]byte, error) {
		return nil, engine.ProbeDisk(ctx)
	})
	n.raft.Handle(probeMethod, false, func(ctx context.Context, from stream.Peer, req []byte) ([]byte, error) {
		if err := engine.ProbeLoop(ctx); err != nil {
			return nil, err
		}
		return n.answerProbe(ctx, from, req)
	})
}

func (n *Node) answerProbe(_ context.Context, from stream.Peer, req []byte) ([]byte, error) {
	var probe health.Probe
	if err := json.Unmarshal(req, &probe); err != nil {
		return nil, err
	}
	var answer health.Answer
	n.withMonitor(func(m *health.Monitor, now time.Duration) {
		answer = m.Answer(now, from.Name, probe, n.checker.own)
	})
	return json.Marshal(answer)
}

// listNodes returns the names of the core nodes, and the newest process of each name in the node table or in gossip.
func (n *Node) listNodes() (cores []string, listed map[string]gossip.Member) {
	listed = map[string]gossip.Member{}
	for _, m := range n.Members() {
		if n.inCluster(m) && m.Incarnation > listed[m.Name].Incarnation {
			listed[m.Name] = m
		}
	}
	for _, c := range n.Cores() {
		cores = append(cores, c.Name)
		if listed[c.Name].Node != c.ID {
			listed[c.Name] = gossip.Member{Node: c.ID, Name: c.Name, Role: gossip.Core}
		}
	}
	delete(listed, n.self.Name)
	return cores, listed
}

// updateTargets passes the membership to the monitor, and starts and stops probes to match.
func (n *Node) updateTargets() {
	cores, listed := n.listNodes()
	var down []string
	for _, c := range n.Cores() {
		if c.State == meta.Down {
			down = append(down, c.Name)
		}
	}
	n.withMonitor(func(m *health.Monitor, now time.Duration) {
		var peers []health.Peer
		for _, member := range listed {
			peers = append(peers, peerOf(member))
			if member.Draining {
				m.Leaving(member.Name, member.Incarnation)
			}
		}
		m.SetPeers(now, cores, peers)
		m.SetDown(down)
		for name, t := range n.checker.targets {
			member, isListed := listed[name]
			replaced := isListed && member.Node != t.Node
			if _, watched := m.Status(name); replaced || !watched {
				t.stop()
				delete(n.checker.targets, name)
			}
		}
		for name, member := range listed {
			if n.checker.targets[name] == nil {
				n.checker.targets[name] = n.startProbes(member)
			}
		}
	})
}

func (n *Node) startProbes(to gossip.Member) *target {
	ctx, stop := context.WithCancel(n.ctx)
	paths := []health.Path{health.Actor, health.Gossip, health.Client, health.API, health.ActorDial}
	if peerOf(to).Core {
		paths = append(paths, health.Raft, health.Commit, health.RaftDial)
	}
	for _, path := range paths {
		n.running.Go(func() { n.keepProbing(ctx, to, path) })
	}
	return &target{to, stop}
}

func (n *Node) keepProbing(ctx context.Context, to gossip.Member, path health.Path) {
	for ctx.Err() == nil {
		var status health.Status
		var send bool
		n.withMonitor(func(m *health.Monitor, now time.Duration) {
			send = m.Begin(now, to.Name, path)
			status, _ = m.Status(to.Name)
		})
		if send && n.probePath(ctx, to, status, path) {
			n.withMonitor(func(m *health.Monitor, now time.Duration) { m.End(now, to.Name, path) })
		}
		n.awaitRound(ctx, path, send)
	}
}

func (n *Node) awaitRound(ctx context.Context, path health.Path, sent bool) {
	clock := time.Duration(time.Now().UnixNano()) + n.checker.roundOffset
	sleep.For(ctx, health.Pause(clock, path, sent))
}

// keepProbingSelf measures how long a probe waits inside this node. The handler of a real probe cannot, because most of
// the wait is over when it runs: a probe lies in the socket's buffer until the scheduler gets to the reader, which
// waits in the same queue as a goroutine that yields.
func (n *Node) keepProbingSelf() {
	for n.ctx.Err() == nil {
		began, used := time.Now(), platform.CPUTime()
		for range probeHops {
			runtime.Gosched()
		}
		if engine := n.engine.Load(); engine != nil {
			_ = engine.ProbeLoop(n.ctx) // fails only when the node stops
		}
		n.withMonitor(func(m *health.Monitor, now time.Duration) {
			m.Queued(now, time.Since(began), platform.CPUTime()-used)
		})
		n.awaitRound(n.ctx, health.Actor, true)
	}
}

// probePath sends one probe, and reports whether it was answered.
func (n *Node) probePath(ctx context.Context, to gossip.Member, status health.Status, path health.Path) bool {
	ctx, cancel := context.WithTimeout(ctx, pathTimeout)
	defer cancel()
	switch path {
	case health.Actor:
		return n.exchangeProbe(ctx, n.actor, to)
	case health.Raft:
		return n.exchangeProbe(ctx, n.raft, to)
	case health.Commit:
		_, err := n.actor.Call(ctx, to.Node, diskProbeMethod, nil)
		return err == nil
	case health.Gossip:
		return n.gossip.Any(func(m gossip.Member) bool { return m.Node == to.Node })
	default:
		return acceptsConnections(ctx, status.Addrs[path])
	}
}

func (n *Node) exchangeProbe(ctx context.Context, port *stream.Net, to gossip.Member) bool {
	var probe health.Probe
	n.withMonitor(func(m *health.Monitor, now time.Duration) { probe = m.Probe(now, peerOf(to)) })
	req, err := json.Marshal(probe)
	if err != nil {
		panic(err) // the type always marshals
	}
	var answer health.Answer
	response, err := port.Call(ctx, to.Node, probeMethod, req)
	if err == nil {
		err = json.Unmarshal(response, &answer)
	}
	if err != nil {
		return false
	}
	n.withMonitor(func(m *health.Monitor, now time.Duration) { m.Receive(now, to.Name, answer) })
	return true
}

func acceptsConnections(ctx context.Context, addr string) bool {
	if addr == "" {
		return false
	}
	dialer := net.Dialer{Timeout: dialTimeout, KeepAlive: -1}
	conn, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
