package meta

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"muster/cluster"
	"muster/persistence"
)

// taker is an engine that takes every proposal.
type taker struct{ Engine }

func (taker) Statuses() (map[uint32]cluster.Status, error) {
	return map[uint32]cluster.Status{0: {}}, nil
}

func (taker) Propose(uint32, uint64, uint64, int64, []persistence.Op) error { return nil }

// slow are rows whose first reader waits.
type slow struct {
	table
	read       atomic.Bool
	began, end chan struct{}
}

func (s *slow) Scan(shard uint32, from, to []byte, each func(key, value []byte) bool) error {
	if !s.read.Swap(true) {
		close(s.began)
		<-s.end
	}
	return s.table.Scan(shard, from, to, each)
}

// TestLoadOnce has a node that joined read the rows of its term twice at the same time. What is decided after the first has them stays.
func TestLoadOnce(t *testing.T) {
	rows := &slow{began: make(chan struct{}), end: make(chan struct{}), table: all(State{
		Cluster: Cluster{ID: "c"}, Nodes: map[uint64]Node{7: {ID: 7, Name: "n7", State: Active}}, Groups: []Group{{}},
	})}
	d := &director{cfg: &Config{Rows: rows, Now: time.Now}, engine: taker{}}
	d.opened(3)
	late := make(chan error, 1)
	go func() { late <- d.load(t.Context()) }()
	<-rows.began
	if err := d.load(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := d.propose(DrainNode{Node: 7, Drain: true}); err != nil {
		t.Error(err)
	}
	close(rows.end)
	if err := <-late; err != nil {
		t.Error(err)
	}
	if s, _, _ := d.snapshot(time.Now()); !s.Nodes[7].Drain {
		t.Errorf("forgotten: %+v", s.Nodes)
	}
}

// noRoom is an engine that refuses the first proposal.
type noRoom struct {
	taker
	refused *bool
}

func (e noRoom) Propose(uint32, uint64, uint64, int64, []persistence.Op) error {
	if !*e.refused {
		*e.refused = true
		return cluster.ErrNoRoom
	}
	return nil
}

// TestBootstrapWithoutRoom has no room on the disk when a bootstrap is to be recorded, and then has; in a restored
// cluster the rows are the old one's.
func TestBootstrapWithoutRoom(t *testing.T) {
	for name, rows := range map[string]table{
		"new":      {},
		"restored": all(State{Cluster: Cluster{ID: "old"}, Nodes: map[uint64]Node{7: {ID: 7, Name: "n7", State: Active}}, Groups: []Group{{}}}),
	} {
		d := &director{cfg: &Config{Self: Node{ID: 1, Name: "n1"}, Bootstrap: Cluster{ID: "c"}, Rows: rows, Now: time.Now}, engine: noRoom{refused: new(bool)}}
		d.opened(3)
		if err := d.load(t.Context()); !errors.Is(err, cluster.ErrNoRoom) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := d.propose(); !errors.Is(err, ErrNotLeader) {
			t.Errorf("%s: it decides without its birth: %v", name, err)
		}
		d.recordCommit(3, 1) // what it proposes next
		if err := d.load(t.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if s, _, _ := d.snapshot(time.Now()); s.Cluster.ID != "c" {
			t.Errorf("%s: never recorded: %+v", name, s)
		}
	}
}

// meeting is an engine that commits at once, and where somebody does something while its groups are described.
type meeting struct {
	taker
	d   *director
	met *bool
	do  func()
}

func (e meeting) Statuses() (map[uint32]cluster.Status, error) {
	if !*e.met {
		*e.met = true
		e.do()
	}
	return e.taker.Statuses()
}

func (e meeting) Propose(_ uint32, term, seq uint64, _ int64, _ []persistence.Op) error {
	go e.d.recordCommit(term, seq)
	return nil
}

// TestJoinDuringBootstrap has a node join in the moment in which a bootstrap is about to be recorded: it is not
// forgotten.
func TestJoinDuringBootstrap(t *testing.T) {
	d := &director{cfg: &Config{Self: Node{ID: 1, Name: "n1"}, Bootstrap: Cluster{ID: "c"}, Rows: table{}, Now: time.Now}}
	d.engine = meeting{d: d, met: new(bool), do: func() {
		if err := d.load(t.Context()); err != nil {
			t.Error(err)
		}
		if err := d.commit(t.Context(), EnterNode{Node: Node{ID: 8, Name: "n8"}}); err != nil {
			t.Error(err)
		}
	}}
	d.opened(3)
	if err := d.load(t.Context()); err != nil {
		t.Error(err)
	}
	if s, _, _ := d.snapshot(time.Now()); s.Cluster.ID != "c" || len(s.Nodes) != 2 {
		t.Errorf("%q with %+v", s.Cluster.ID, s.Nodes)
	}
}

// A node that starts again knows the others from its own rows: gossip may be cut.
func TestRestartKnowsTheOthers(t *testing.T) {
	rows := all(State{
		Cluster: Cluster{ID: "c", Expect: 3}, Nodes: map[uint64]Node{7: {ID: 7, Name: "n7", Raft: "10.0.0.7:1"}, 8: {ID: 8, Name: "n8"}}, Groups: []Group{{}},
	})
	a := NewAgent(Config{Rows: rows})
	if nodes := a.Nodes(); len(nodes) != 2 || nodes[0].Raft != "10.0.0.7:1" {
		t.Errorf("knows %+v", nodes)
	}
	if len(a.NotReady()) == 0 {
		t.Error("ready, though the birth was not whole")
	}
}
