package presence

import (
	"fmt"
	"sync"
	"testing"
	"time"
)

var benchEdge = Edge{Name: "edge-1", Incarnation: 1}

func benchAttach(i int) Attach {
	return Attach{
		Conn: Conn{Edge: benchEdge.Name, Incarnation: 1, ID: uint64(i) + 1}, Session: fmt.Sprintf("%032x", i), Device: fmt.Sprintf("device-%08d", i),
		Class: Web, Attempt: 1, ActiveAt: noon, Grace: -1, IssuedAt: noon.Unix(),
	}
}

func BenchmarkUserAttachDetach(b *testing.B) {
	cfg := DefaultConfig()
	u := NewUser(&cfg, time.Time{})
	a := benchAttach(1)
	d := Detach{Conn: a.Conn, Session: a.Session, Attempt: 1, Cause: Bye, ActiveAt: noon}
	b.ReportAllocs()
	for b.Loop() {
		u.Step(noon, a)
		u.Step(noon, d)
	}
}

// benchShard has watchers spread over edges, all watching one user.
func benchShard(edges, watchers int) (*Shard, Key) {
	cfg := DefaultConfig()
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: noon, Term: 1})
	k := Key{App: testApp, ID: "star"}
	for e := range edges {
		s.Step(noon, EdgeUp{Edge{Name: fmt.Sprint("edge-", e), Incarnation: 1}})
	}
	for i := range watchers {
		s.Step(noon, Interest{
			Edge: Edge{Name: fmt.Sprint("edge-", i%edges), Incarnation: 1}, App: testApp, Watcher: Watcher{User: fmt.Sprint("watcher-", i)}, Add: []string{k.ID},
		})
	}
	s.Step(noon, Deliver{Key: k, In: SetInvisible{}})
	return s, k
}

// BenchmarkPublish: the cost of a change follows the edges, not the watchers.
func BenchmarkPublish(b *testing.B) {
	for _, n := range []struct{ edges, watchers int }{{1, 100}, {1, 10_000}, {1, 100_000}, {10, 100_000}, {100, 100_000}} {
		b.Run(fmt.Sprintf("edges=%d/watchers=%d", n.edges, n.watchers), func(b *testing.B) {
			s, k := benchShard(n.edges, n.watchers)
			views := [2]*View{{State: Online}, {State: Away}}
			i := 0
			b.ReportAllocs()
			for b.Loop() {
				i++
				out := s.Step(noon, StepReport{k, 1, &Shown{View: views[i%2], Live: 1}})
				if len(out.Edges) != n.edges {
					b.Fatal(len(out.Edges))
				}
			}
		})
	}
}

func BenchmarkInterest(b *testing.B) {
	cfg := DefaultConfig()
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: noon, Term: 1})
	s.Step(noon, EdgeUp{benchEdge})
	in := Interest{Call: 1, Edge: benchEdge, App: testApp, Watcher: Watcher{User: "w"}}
	out := Interest{Edge: benchEdge, App: testApp, Watcher: Watcher{User: "w"}}
	for i := range 20 {
		in.Add = append(in.Add, fmt.Sprint("user-", i))
	}
	out.Remove = in.Add
	b.ReportAllocs()
	for b.Loop() {
		s.Step(noon, in)
		s.Step(noon, out)
	}
}

// BenchmarkActive: the report of a session whose state stays the same.
func BenchmarkActive(b *testing.B) {
	cfg := DefaultConfig()
	u := NewUser(&cfg, time.Time{})
	a := benchAttach(1)
	u.Step(noon, a)
	var in Input = Active{Conn: a.Conn, Session: a.Session, ActiveAt: noon.Add(time.Minute)}
	b.ReportAllocs()
	for b.Loop() {
		if out := u.Step(noon, in); out.Publish != nil {
			b.Fatal("published")
		}
	}
}

// An input that changes nothing allocates nothing: the output of a step stays on the stack.
func TestStepAllocatesNothing(t *testing.T) {
	cfg := DefaultConfig()
	u, a := NewUser(&cfg, time.Time{}), benchAttach(1)
	u.Step(noon, a)
	var in Input = Active{Conn: a.Conn, Session: a.Session, ActiveAt: noon.Add(time.Minute)}
	if n := testing.AllocsPerRun(100, func() { u.Step(noon, in) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
