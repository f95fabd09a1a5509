package bootstrap

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

const (
	tickEvery   = 200 * time.Millisecond
	callTimeout = 2 * time.Second
	logEvery    = 10 * time.Second
	maxMessage  = 4096
)

// Config describes this node and how it was started.
type Config struct {
	Dir     string   // the data directory; created if necessary
	Node    uint64   // the node ID in the data directory; 0 uses the file's ID or generates one
	Name    string   // node name
	Cluster string   // the ID of the cluster in the data directory, or ""
	Expect  int      // --expect; 0 if not set
	Join    []string // --join
	Addr    string   // this node's advertised gossip address, to recognize it in Join
	Logger  *slog.Logger
}

// Env gives a Bootstrap access to the other nodes.
type Env interface {
	// Candidates returns the nodes that gossip knows, which may include this one.
	Candidates() []Node
	// Call passes req to another node's Serve and returns the response.
	Call(ctx context.Context, to Node, req []byte) ([]byte, error)
}

// Bootstrap runs the protocol on one node. Keep it open while the process runs, because other nodes may call at any
// time.
type Bootstrap struct {
	cfg  Config
	log  *slog.Logger
	lock *os.File

	mu     sync.Mutex
	m      *machine
	failed error // a disk error, after which the node neither decides nor replies
}

// Open reads the state file in the data directory, or creates it with a new node ID. It fails if the flags contradict
// each other, another process has the directory open, or the file cannot be read or written.
func Open(cfg Config) (*Bootstrap, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("bootstrap: %w", err)
	}
	lock, err := lockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	b := &Bootstrap{cfg: cfg, log: cfg.Logger, lock: lock}
	s, err := b.load()
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	self := Node{ID: s.Node, Name: cfg.Name, Expect: cfg.Expect, Cluster: cfg.Cluster}
	b.m = newMachine(time.Now(), self, s, newClusterID, func(d time.Duration) time.Duration { return mathrand.N(d) })
	return b, nil
}

func (b *Bootstrap) load() (state, error) {
	s, found, err := load(b.cfg.Dir)
	switch {
	case err != nil:
		return s, err
	case !found:
		s.Node = b.cfg.Node
		if s.Node == 0 {
			s.Node = newNodeID()
		}
	case b.cfg.Node != 0 && b.cfg.Node != s.Node:
		return s, fmt.Errorf("bootstrap: %s belongs to node %d, but the data belongs to node %d",
			filepath.Join(b.cfg.Dir, fileName), s.Node, b.cfg.Node)
	case b.cfg.Expect > 0 && s.Attempt != nil && len(s.Attempt.Parties) == 1:
		// An earlier run decided to bootstrap alone, but did not finish, or Cluster would be set.
		s.Attempt, s.Pledge = nil, nil
		s.Number++
	default:
		return s, nil
	}
	return s, save(b.cfg.Dir, s)
}

// validate rejects settings that could form two clusters.
func (c *Config) validate() error {
	planned := c.plannedNodes()
	switch {
	case c.Cluster != "":
		return nil // the flags matter only on the first start
	case c.Expect < 0:
		return fmt.Errorf("bootstrap: expect is %d, but must not be negative", c.Expect)
	case c.Expect > 0 && len(c.Join) == 0:
		return errors.New("bootstrap: expect requires a join list; without one, a node starts its own cluster")
	case c.Expect == 1:
		return errors.New("bootstrap: expect cannot be 1; to start a single-node cluster, omit both expect and join")
	case c.Expect > 0 && 2*c.Expect <= planned:
		return fmt.Errorf("bootstrap: expect %d is not a majority of the %d planned nodes, so two separate "+
			"clusters could form; increase it", c.Expect, planned)
	}
	return nil
}

// plannedNodes returns the cluster size that the join list implies: its length, plus one if no address in it can be
// this node's.
func (c *Config) plannedNodes() int {
	list := slices.Compact(slices.Sorted(slices.Values(c.Join)))
	for _, addr := range list {
		host, _, err := net.SplitHostPort(addr)
		if err != nil {
			host = addr
		}
		if addr == c.Addr || net.ParseIP(host) == nil {
			return len(list)
		}
	}
	return len(list) + 1
}

// Node returns this node's ID, which is generated once per data directory and is never 0.
func (b *Bootstrap) Node() uint64 { return b.m.self.ID }

// Decide blocks until it is known whether this node bootstraps or joins. A decision to bootstrap is persisted before it
// is returned, so a restart reaches the same decision. The caller must make the new cluster durable before any node can
// join it. Decide fails if ctx ends, if the disk fails, or if a node that is started alone still has a pledge that
// involves other nodes.
func (b *Bootstrap) Decide(ctx context.Context, env Env) (Decision, error) {
	if b.cfg.Expect == 0 || b.cfg.Cluster != "" {
		return b.decideAlone()
	}
	calls, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer cancel()
	ticker := time.NewTicker(tickEvery)
	defer ticker.Stop()
	logged := ""
	loggedAt := time.Time{}
	for {
		visible := env.Candidates()
		e, text, err := b.tick(visible)
		if err != nil {
			return Decision{}, err
		}
		if e.decision != nil {
			return *e.decision, nil
		}
		for _, msg := range e.sends {
			to := visible[slices.IndexFunc(visible, func(n Node) bool { return n.ID == msg.To })]
			all.Go(func() { b.call(calls, env, to, msg) })
		}
		if text != logged && time.Since(loggedAt) > time.Second || time.Since(loggedAt) > logEvery {
			b.log.Info("bootstrap: waiting: "+text, "file", filepath.Join(b.cfg.Dir, fileName))
			logged, loggedAt = text, time.Now()
		}
		select {
		case <-ctx.Done():
			return Decision{}, fmt.Errorf("bootstrap: %s: %w", text, ctx.Err())
		case <-ticker.C:
		}
	}
}

// decideAlone decides for a node that needs no pledges, because it either bootstraps alone or only joins.
func (b *Bootstrap) decideAlone() (Decision, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.m.decided = true
	if b.cfg.Cluster != "" || len(b.cfg.Join) > 0 {
		return Decision{Cluster: b.cfg.Cluster}, nil
	}
	s := &b.m.state
	a, p := s.Attempt, s.Pledge
	if p != nil && (a == nil || len(a.Parties) > 1 && a.BornAt == 0) {
		return Decision{}, fmt.Errorf("bootstrap: this node already agreed to form cluster %s with node %s; "+
			"restart it with the same join and expect settings, or remove %s",
			p.Cluster, p.To.Name, filepath.Join(b.cfg.Dir, fileName))
	}
	if a == nil {
		s.Attempt = &attempt{b.m.newID(), []party{b.m.me()}, time.Now().UnixMilli()}
		s.Pledge = &pledge{s.Attempt.Cluster, b.m.me(), s.Number}
		if err := b.save(); err != nil {
			return Decision{}, err
		}
	}
	return Decision{Bootstrap: true, Cluster: s.Attempt.Cluster, BornAt: time.UnixMilli(s.Attempt.BornAt)}, nil
}

func (b *Bootstrap) tick(visible []Node) (e effect, waiting string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed != nil {
		return e, "", b.failed
	}
	e = b.m.tick(time.Now(), visible)
	if e.save {
		err = b.save()
	}
	return e, b.m.describeWait(visible), err
}

func (b *Bootstrap) save() error {
	b.failed = save(b.cfg.Dir, b.m.state)
	return b.failed
}

// call sends a message to another node and handles the reply. A missing reply is normal, and the machine retries.
func (b *Bootstrap) call(ctx context.Context, env Env, to Node, msg message) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	req, err := json.Marshal(msg)
	if err != nil {
		b.log.Error("bootstrap: cannot encode a message", "error", err)
		return
	}
	resp, err := env.Call(ctx, to, req)
	var r reply
	if err == nil {
		err = json.Unmarshal(resp, &r)
	}
	if err != nil {
		b.log.Debug("bootstrap: no response", "node", to.Name, "error", err)
		return
	}
	if r.From != to.ID {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.m.handleReply(r)
}

// Serve answers another node's Call, after persisting any state that the reply depends on. It fails if req is invalid
// or the disk fails. It may be called at any time after Open.
func (b *Bootstrap) Serve(req []byte) ([]byte, error) {
	var msg message
	if len(req) > maxMessage {
		return nil, fmt.Errorf("bootstrap: a message has %d bytes, but the maximum is %d", len(req), maxMessage)
	}
	if err := json.Unmarshal(req, &msg); err != nil {
		return nil, fmt.Errorf("bootstrap: cannot decode a message: %w", err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed != nil {
		return nil, b.failed
	}
	r, dirty := b.m.handleMessage(msg)
	if dirty {
		if err := b.save(); err != nil {
			return nil, err
		}
	}
	return json.Marshal(r)
}

// Close unlocks the directory.
func (b *Bootstrap) Close() error {
	if err := b.lock.Close(); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}

func newNodeID() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:])>>1 | 1
}

// newClusterID returns a random UUID.
func newClusterID() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
