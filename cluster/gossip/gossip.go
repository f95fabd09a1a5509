package gossip

import (
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// The timing of failure detection. doc.go describes the resulting delays.
const (
	probeInterval    = 500 * time.Millisecond
	probeTimeout     = 200 * time.Millisecond
	gossipInterval   = 100 * time.Millisecond
	pushPullInterval = 10 * time.Second
	streamTimeout    = 5 * time.Second
	conflictCheck    = 5 * time.Second // a conflict is logged when two checks in a row find it
)

// Config configures Start.
type Config struct {
	Self        Member
	ClusterName string   // memberlist's label, at most 255 bytes; packets with another are dropped
	Bind        string   // IP address
	Port        int      // for UDP and TCP; 0 picks a free port
	Advertise   string   // host or IP, with an optional port; default: Bind, unless that is 0.0.0.0 or ::
	Keys        [][]byte // 16, 24 or 32 bytes each; the first encrypts, all decrypt; none means plaintext
	Logger      *slog.Logger

	// Changed is called when the result of Members has changed. One goroutine makes all calls of Changed and Dead. They
	// should not block, and may call any method of Gossip except Leave and Close.
	Changed func()
	// Dead is called when a process has left or is declared dead. After a partition it may be alive again, which
	// Changed reports.
	Dead func(m Member, left bool)
	// Foreign is called when a process of another cluster is rejected. It must not block or call methods of Gossip.
	Foreign func(m Member)

	Admit func(net.Conn) bool // filters incoming TCP connections, and closes those it rejects; optional

	Transport memberlist.Transport // default: sockets on Bind and Port
}

// Gossip is this node's membership in a cluster. It is safe for concurrent use.
type Gossip struct {
	cfg  Config
	log  *repeatLog
	ml   *memberlist.Memberlist
	ring *memberlist.Keyring // nil without keys

	mu       sync.Mutex
	table    *table
	leaving  bool
	departed []goneMember
	changed  bool

	traffic atomic.Uint64

	update sync.Mutex // serializes the calls to memberlist from Update, Leave and SetKeys
	wake   chan struct{}
	stop   chan struct{}
	once   sync.Once
	done   sync.WaitGroup
}

// Start starts listening, with this node as the only member. Use Join or JoinLoop to find the others.
func Start(cfg Config) (*Gossip, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	g := &Gossip{cfg: cfg, log: newRepeatLog(cfg.Logger), table: newTable(cfg.Self),
		wake: make(chan struct{}, 1), stop: make(chan struct{})}
	if err := checkSelf(cfg.Self); err != nil {
		return nil, err
	}
	conf, err := g.memberlistConfig()
	if err != nil {
		return nil, err
	}
	if conf.Transport == nil {
		conf.Transport, err = g.listen(conf)
	}
	if err == nil {
		g.ml, err = memberlist.Create(conf)
	}
	if err != nil {
		if s, ok := conf.Transport.(sockets); ok {
			_ = s.Shutdown()
		}
		return nil, fmt.Errorf("gossip: listen on %s: %w", net.JoinHostPort(cfg.Bind, strconv.Itoa(cfg.Port)), err)
	}
	g.done.Go(g.run)
	return g, nil
}

// checkSelf validates this node's metadata. It reserves space for the fields that are set later: the cluster ID and the
// draining and leaving flags.
func checkSelf(m Member) error {
	if err := m.check(); err != nil {
		return err
	}
	if len(m.Cluster) < maxCluster {
		m.Cluster = string(make([]byte, maxCluster))
	}
	m.Draining = true
	_, err := encodeMeta(&m, true)
	return err
}

func (g *Gossip) memberlistConfig() (*memberlist.Config, error) {
	conf := memberlist.DefaultLANConfig()
	conf.Name = g.cfg.Self.memberName()
	conf.Label = g.cfg.ClusterName
	conf.Transport = g.cfg.Transport
	conf.ProbeInterval, conf.ProbeTimeout = probeInterval, probeTimeout
	conf.SuspicionMult, conf.SuspicionMaxTimeoutMult = 3, 2
	conf.AwarenessMaxMultiplier = 4
	conf.RetransmitMult = 6 // in a small cluster, the default of four copies can all miss one member
	conf.GossipInterval, conf.PushPullInterval = gossipInterval, pushPullInterval
	conf.EnableCompression = false // it allocates 64 KiB for each packet, and most are too small to shrink
	conf.TCPTimeout = streamTimeout
	conf.Logger = log.New(memberlistLog{g.log}, "", 0)
	d := delegate{g}
	conf.Delegate, conf.Events, conf.Merge, conf.Alive, conf.Conflict = d, d, d, d, d
	if len(conf.Label) > memberlist.LabelMaxSize {
		return nil, fmt.Errorf("gossip: the cluster name has %d bytes, but the maximum is %d",
			len(conf.Label), memberlist.LabelMaxSize)
	}
	if len(g.cfg.Keys) > 0 {
		ring, err := memberlist.NewKeyring(g.cfg.Keys, g.cfg.Keys[0])
		if err != nil {
			return nil, fmt.Errorf("gossip: %w", err)
		}
		g.ring, conf.Keyring = ring, ring
	}
	return conf, g.setAddresses(conf)
}

// setAddresses validates and sets the bind and advertise addresses. memberlist would treat an unparsable bind address
// as all interfaces.
func (g *Gossip) setAddresses(conf *memberlist.Config) error {
	if g.cfg.Port < 0 || g.cfg.Port > 65535 {
		return fmt.Errorf("gossip: invalid port %d", g.cfg.Port)
	}
	conf.BindAddr, conf.BindPort, conf.AdvertisePort = g.cfg.Bind, g.cfg.Port, g.cfg.Port
	if g.cfg.Transport != nil {
		return nil
	}
	bind := net.ParseIP(g.cfg.Bind)
	if bind == nil {
		return fmt.Errorf("gossip: bind address %q is not an IP address", g.cfg.Bind)
	}
	if g.cfg.Advertise == "" {
		if bind.IsUnspecified() {
			return fmt.Errorf("gossip: binding to %s requires an advertised address that other nodes can reach", bind)
		}
		return nil
	}
	host, port := g.cfg.Advertise, g.cfg.Port
	if h, p, err := net.SplitHostPort(host); err == nil {
		n, err := strconv.ParseUint(p, 10, 16)
		if err != nil || n == 0 || g.cfg.Port == 0 {
			return fmt.Errorf("gossip: advertised address %q needs a valid port and a fixed bind port (bound to "+
				"port %d)", g.cfg.Advertise, g.cfg.Port)
		}
		host, port = h, int(n)
	}
	ip := net.ParseIP(host)
	if ip == nil {
		ips, err := net.LookupIP(host)
		if err != nil || len(ips) == 0 {
			return fmt.Errorf("gossip: advertised address %q: %w", g.cfg.Advertise, err)
		}
		ip = ips[0]
	}
	if ip.IsUnspecified() {
		return fmt.Errorf("gossip: advertised address %s is not reachable by other nodes", ip)
	}
	conf.AdvertiseAddr, conf.AdvertisePort = ip.String(), port
	return nil
}

// Self returns this node as other members see it.
func (g *Gossip) Self() Member {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.table.self
}

// Members returns the live members, sorted by name. It includes this node until it leaves.
func (g *Gossip) Members() []Member {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.table.members()
}

// Any reports whether any live member satisfies the predicate, without copying the list.
func (g *Gossip) Any(is func(Member) bool) bool {
	g.mu.Lock()
	all := g.table.sorted
	g.mu.Unlock()
	return slices.ContainsFunc(all, is)
}

// Status returns the status of a process.
func (g *Gossip) Status(name string, incarnation uint64) Status {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.table.status(process{name, incarnation})
}

// Update changes this node's metadata and gossips it. Node, Name, Incarnation and Gossip must not change. If Update
// fails, it changes nothing.
func (g *Gossip) Update(change func(*Member)) error {
	g.update.Lock()
	defer g.update.Unlock()
	g.mu.Lock()
	old := g.table.self
	g.mu.Unlock()
	m := old
	change(&m)
	if m.Node != old.Node || m.process() != old.process() || m.Gossip != old.Gossip {
		return errors.New("gossip: the node ID, name, incarnation and address of a running process cannot change")
	}
	if m == old {
		return nil
	}
	if err := checkSelf(m); err != nil {
		return err
	}
	g.mu.Lock()
	if g.leaving {
		g.mu.Unlock()
		return errors.New("gossip: this node has left")
	}
	g.table.self = m
	g.mu.Unlock()
	// An error only means that the broadcast has not been sent yet.
	_ = g.ml.UpdateNode(time.Nanosecond)
	return nil
}

// Leave announces that this process is leaving, waits at most timeout for the broadcast, and calls Close. A member that
// misses the broadcast detects the process as dead instead.
func (g *Gossip) Leave(timeout time.Duration) {
	g.update.Lock()
	defer g.update.Unlock()
	g.mu.Lock()
	again := g.leaving
	g.leaving = true
	g.mu.Unlock()
	if !again && timeout > 0 && !g.closed() {
		// Set the leaving flag first, because NotifyLeave does not distinguish a graceful leave from a failure.
		start := time.Now()
		err := g.ml.UpdateNode(timeout)
		if err == nil {
			err = g.ml.Leave(max(timeout-time.Since(start), time.Millisecond))
		}
		if err != nil {
			g.log.print(slog.LevelInfo, "leave", "left the cluster before all nodes were notified", "error", err)
		}
	}
	g.Close()
}

// Close stops gossiping without an announcement. The other members find out when their probes fail.
func (g *Gossip) Close() {
	g.once.Do(func() {
		close(g.stop)
		g.log.closed.Store(true)
		_ = g.ml.Shutdown() // always nil
		g.done.Wait()
	})
}

func (g *Gossip) closed() bool {
	select {
	case <-g.stop:
		return true
	default:
		return false
	}
}

// refresh updates the visible members and schedules the callbacks. Call it with mu held after each change to the table.
func (g *Gossip) refresh() {
	departed, changed := g.table.refresh(time.Now())
	g.departed = append(g.departed, departed...)
	g.changed = g.changed || changed
	if !changed {
		return
	}
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// run invokes the callbacks without holding any lock, including memberlist's, and checks for conflicts.
func (g *Gossip) run() {
	ticker := time.NewTicker(conflictCheck)
	defer ticker.Stop()
	var before []conflict
	for {
		select {
		case <-g.stop:
			return
		case <-g.wake:
			g.runCallbacks()
		case <-ticker.C:
			before = g.logConflicts(before)
		}
	}
}

func (g *Gossip) runCallbacks() {
	g.mu.Lock()
	departed, changed := g.departed, g.changed
	g.departed, g.changed = nil, false
	g.mu.Unlock()
	if g.cfg.Dead != nil {
		for _, d := range departed {
			g.cfg.Dead(d.Member, d.left)
		}
	}
	if changed && g.cfg.Changed != nil {
		g.cfg.Changed()
	}
}

func (g *Gossip) logConflicts(before []conflict) []conflict {
	g.mu.Lock()
	now := g.table.conflicts()
	g.mu.Unlock()
	for _, c := range now {
		for _, b := range before {
			if b.a.process() == c.a.process() && b.b.process() == c.b.process() {
				g.log.print(slog.LevelError, "conflict "+c.a.Name, "two running nodes have the same name or node ID",
					"name", c.a.Name, "node", c.a.Node, "at", c.a.Gossip, "other_name", c.b.Name, "other_node", c.b.Node, "other_at", c.b.Gossip)
			}
		}
	}
	return now
}
