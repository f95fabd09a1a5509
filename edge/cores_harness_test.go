package edge_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/actorstest"
	"muster/actors/bots"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
	"muster/edge"
)

// rows are what all cores share: the store of a shard is wherever the shard is led.
type rows struct{ shards [link.Shards]actorstest.Rows }

// store is a core's part in it: it takes proposals of the shards that are open there.
type store struct {
	rows *rows
	node *actors.Node

	mu    sync.Mutex
	terms [link.Shards]uint64
	index uint64

	deposed [link.Shards]uint64 // terms in which nothing is committed any more

	slow    bool     // proposals wait …
	waiting []func() // … here, for sync
}

func (s *store) Propose(id uint32, term, seq uint64, _ int64, writes []row.Write) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.terms[id] != term {
		return shard.ErrNotLeader
	}
	commit := func() {
		if s.terms[id] == term && s.deposed[id] != term {
			s.rows.shards[id].Write(writes...)
			s.index++
			s.node.Committed(id, term, seq, s.index)
		}
	}
	if s.slow {
		s.waiting = append(s.waiting, commit)
	} else {
		commit()
	}
	return nil
}

// sync commits what waits, and says whether later proposals do.
func (s *store) sync(slow bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, commit := range s.waiting {
		commit()
	}
	s.slow, s.waiting = slow, nil
}

func (s *store) Get(shard uint32, key []byte) ([]byte, bool, error) {
	return s.rows.shards[shard].Get(key)
}
func (s *store) Scan(shard uint32, from, to []byte, visit func(key, value []byte) bool) error {
	return s.rows.shards[shard].Scan(from, to, visit)
}

func (s *store) Confirm(_ uint32, done func(error)) { done(nil) }

// member is one core of a cluster, with its link to the edge.
type member struct {
	*store
	name string
	link interface {
		Dial()
		Cut()
		Close(dead bool)
	}
}

// cluster is several cores and one edge in one process. Its embedded world has no core of its own.
type cluster struct {
	world
	cores  []*member
	terms  [link.Shards]uint64 // consecutive, because a handover counts only for the next
	home   [link.Shards]*member
	leader [link.Shards]atomic.Pointer[actors.Node] // the same, for the cores
}

func (c *cluster) route(shard uint32, m *link.Up) error {
	c.leader[shard].Load().Routed(m)
	return nil
}

// faults stand between the edge and each core.
type faults struct {
	occupancyEvents []string

	edge func(link.Edge) link.Edge
	core func(link.Core) link.Core

	rules *presence.Config // of the cores; nil: as by default
	bots  bots.Roster

	roomDefaults map[string]*wire.RoomSettings
	configure    func(*actors.Config) // is called for each core
}

func newCluster(t *testing.T, n int, far bool, f faults, change ...func(*edge.Config)) *cluster {
	t.Helper()
	cfg := edge.Config{Node: "e1", Auth: tokens{}, NoPoller: true, Hubs: 4}
	for _, f := range change {
		f(&cfg)
	}
	c := &cluster{world: world{t: t}}
	var err error
	if c.edge, err = edge.New(cfg); err != nil {
		t.Fatal(err)
	}
	all := &rows{}
	for i := range n {
		m := &member{store: &store{rows: all}, name: fmt.Sprint("n", i)}
		cfg := actors.Config{Presence: f.rules, Config: shard.Config{Name: m.name, Store: m.store, Route: c.route}}
		cfg.Bots = f.bots
		cfg.RoomDefaults = f.roomDefaults
		cfg.OccupancyEvents = f.occupancyEvents
		if f.configure != nil {
			f.configure(&cfg)
		}
		if m.node, err = actors.New(cfg); err != nil {
			t.Fatal(err)
		}
		if err := m.node.Start(); err != nil {
			t.Fatal(err)
		}
		var e link.Edge = c.edge.Core()
		var k link.Core = m.node
		if f.edge != nil {
			e = f.edge(e)
		}
		if f.core != nil {
			k = f.core(k)
		}
		if far {
			m.link = newStream(m.name, e, k)
		} else {
			m.link = link.NewPipe("e1", 1, e, k)
		}
		m.link.Dial()
		c.cores = append(c.cores, m)
	}
	synctest.Wait()
	for shard := range uint32(link.Shards) {
		c.terms[shard] = 100
		c.open(shard, c.cores[int(shard)%n])
	}
	c.ln = &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
	c.pipes = &http.Server{Handler: c.edge.Handler()}
	go c.pipes.Serve(c.ln)
	c.client = &http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) { return c.ln.dial() },
	}}
	synctest.Wait()
	return c
}

func (c *cluster) close() {
	c.edge.Close()
	c.pipes.Close()
	c.client.CloseIdleConnections()
	for _, m := range c.cores {
		m.link.Close(true)
		m.node.Stop()
	}
	http.DefaultClient.CloseIdleConnections()
}

// open makes a core lead a shard under the next term; the one that led it goes on until it learns better.
func (c *cluster) open(shard uint32, m *member) {
	c.terms[shard]++
	m.lead(shard, c.terms[shard])
	c.home[shard] = m
	c.leader[shard].Store(m.node)
	m.node.Opened(shard, c.terms[shard], 1, time.Now().UnixMilli())
}

func (m *member) lead(shard uint32, term uint64) (was uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	was, m.terms[shard] = m.terms[shard], term
	return was
}

// shut makes a core lose a shard.
func (c *cluster) shut(shard uint32, m *member) {
	if was := m.lead(shard, 0); was != 0 {
		m.node.Closed(shard, was)
	}
}

// move takes a shard from its core to another, as a leader that steps down does.
func (c *cluster) move(shard uint32, to *member) {
	c.shut(shard, c.home[shard])
	c.open(shard, to)
}

// other is a core that does not lead the shard.
func (c *cluster) other(shard uint32) *member {
	for _, m := range c.cores {
		if m != c.home[shard] {
			return m
		}
	}
	return nil
}

// stream carries the frames of two Remotes in this process.
type stream struct {
	near, away *link.Remote
	mu         sync.Mutex
	closed     bool
	flight     [2][3]chan packet
	pumps      sync.WaitGroup
}

type packet struct {
	kind    byte
	payload []byte
}

func newStream(name string, e link.Edge, k link.Core) *stream {
	s := &stream{}
	for dir := range s.flight {
		for class := range s.flight[dir] {
			c := make(chan packet, 1<<12)
			s.flight[dir][class] = c
			s.pumps.Go(func() {
				for p := range c {
					[]*link.Remote{s.away, s.near}[dir].Receive(link.Class(class), p.kind, p.payload)
				}
			})
		}
	}
	send := func(dir int) func(context.Context, link.Class, byte, []byte) error {
		return func(_ context.Context, class link.Class, kind byte, payload []byte) error {
			s.mu.Lock()
			defer s.mu.Unlock()
			if !s.closed {
				s.flight[dir][class] <- packet{kind, payload}
			}
			return nil
		}
	}
	s.near = link.NewRemote(link.RemoteConfig{Peer: name, Edge: e, Send: send(0)})
	s.away = link.NewRemote(link.RemoteConfig{Peer: "e1", Incarnation: 1, Core: k, Send: send(1)})
	return s
}

func (s *stream) Dial() { s.away.Up(); s.near.Up() }
func (s *stream) Cut()  { s.near.Down(false); s.away.Down(false) }

func (s *stream) Close(dead bool) {
	s.near.Close()
	s.away.Down(dead)
	s.away.Close()
	s.mu.Lock()
	s.closed = true
	for _, all := range s.flight {
		for _, c := range all {
			close(c)
		}
	}
	s.mu.Unlock()
	s.pumps.Wait()
}

// inCluster runs a story over both kinds of link, in virtual time.
func inCluster(t *testing.T, n int, f faults, story func(t *testing.T, c *cluster)) {
	for _, far := range []bool{false, true} {
		t.Run(fmt.Sprintf("%d cores, far %v", n, far), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, n, far, f)
				t.Cleanup(c.close)
				time.Sleep(4 * time.Second) // until all has settled
				story(t, c)
			})
		})
	}
}

func shardOf(user string) uint32 { return link.ShardOf(app, link.KindUser, user) }

// flaps lists what was pushed of users other than what they should show.
func flaps(b *client, want wire.State, users ...string) (bad []string) {
	synctest.Wait()
	for _, f := range b.frames() {
		for _, p := range f.GetPush().GetPresence() {
			for _, u := range users {
				if p.User == u && (p.State != want || p.Stale) {
					bad = append(bad, asJSON(f))
				}
			}
		}
	}
	return bad
}
