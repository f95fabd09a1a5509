package presence

import (
	"sync"
	"testing"
	"time"
)

// A user who was announced is pending until its activation has said what it shows, though all edges have announced: a watch
// that comes before that must not find it offline.
func TestAnnouncedUserIsNotOfflineBeforeItIsHeard(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1000, 0)
	e, k := Edge{Name: "e", Incarnation: 1}, Key{App: testApp, ID: "ann"}
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: now, Term: 7, Barrier: []Edge{e}})
	s.Step(now, EdgeUp{Edge: e})
	out := s.Step(now, Announce{Edge: e, ID: 1, Term: 7, SessionsDone: true, Sessions: []UserAttach{{Key: k, Attach: Attach{Session: "s", Device: "d"}}}})
	if len(out.Users) != 1 || !s.Settling() {
		t.Fatalf("%d inputs for users, settling %v", len(out.Users), s.Settling())
	}
	bob := []Watcher{{User: "bob"}}
	out = s.Step(now, Announce{Edge: e, ID: 1, Term: 7, Done: true, Watched: []Watched{
		{Key: k, Watchers: bob, Masks: []Mask{AllFields}}, {Key: Key{App: testApp, ID: "cid"}, Watchers: bob, Masks: []Mask{AllFields}}}})
	if len(out.Edges) != 0 {
		t.Fatalf("told %v of users who are pending", out.Edges[0].Message)
	}
	out = s.Step(now, StepReport{Key: k, Seen: 1, Publish: &Shown{View: &View{State: Online}, Live: 1}})
	states := map[string]State{}
	for _, m := range out.Edges {
		if c, ok := m.Message.(*Change); ok {
			states[c.User] = c.Views[0].View.State
		}
	}
	if s.Settling() || len(states) != 2 || states["ann"] != Online || states["cid"] != Offline {
		t.Fatalf("settling %v, %v", s.Settling(), states)
	}
}

// An activation that says nothing holds nobody up for longer than edges do.
func TestSettlingEndsWithoutAnAnswer(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1000, 0)
	e := Edge{Name: "e", Incarnation: 1}
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: now, Term: 7, Barrier: []Edge{e}})
	s.Step(now, EdgeUp{Edge: e})
	s.Step(now, Announce{Edge: e, ID: 1, Term: 7, SessionsDone: true, Sessions: []UserAttach{{Key: Key{App: testApp, ID: "ann"}, Attach: Attach{Session: "s", Device: "d"}}}})
	at, ok := s.Deadline()
	if !ok || !at.Equal(now.Add(cfg.Settle)) {
		t.Fatalf("deadline %v, %v", at, ok)
	}
	if s.Step(at, Tick{}); s.Settling() {
		t.Fatal("still settling")
	}
}

// A core that was started with all others may not know yet which edges there are.
func TestUnmetEdgesAreWaitedFor(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1000, 0)
	here, there, k := Edge{Name: "e1", Incarnation: 1}, Edge{Name: "e2", Incarnation: 1}, Key{App: testApp, ID: "ann"}
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: now, Term: 7, BarrierIncomplete: true})
	s.Step(now, EdgeUp{Edge: here})
	out := s.Step(now, Announce{Edge: here, ID: 1, Term: 7, SessionsDone: true, Done: true, Watched: []Watched{
		{Key: k, Watchers: []Watcher{{User: "bob"}}, Masks: []Mask{AllFields}}}})
	if len(out.Edges) != 0 || !s.Settling() {
		t.Fatalf("%d messages, settling %v", len(out.Edges), s.Settling())
	}
	s.Step(now, EdgeUp{Edge: there})
	s.Step(now, Announce{Edge: there, ID: 1, Term: 7, SessionsDone: true, Done: true, Sessions: []UserAttach{{Key: k, Attach: Attach{Session: "s", Device: "d"}}}})
	out = s.Step(now, StepReport{Key: k, Seen: 1, Publish: &Shown{View: &View{State: Online}, Live: 1}})
	told := 0
	for _, m := range out.Edges {
		if c, ok := m.Message.(*Change); ok {
			if told++; c.Views[0].View.State != Online {
				t.Fatalf("told %+v", c.Views[0].View)
			}
		}
	}
	if told != 1 {
		t.Fatalf("%d changes", told)
	}
	if s.Step(now.Add(cfg.Settle), Tick{}); s.Settling() {
		t.Fatal("still settling")
	}
}

// After a restart it is guessed who was online. Only who may see that is told that it is not sure.
func TestPresumedUserIsPendingForFew(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1000, 0)
	e, k := Edge{Name: "e", Incarnation: 1}, Key{App: testApp, ID: "ann"}
	s := NewShard(&cfg, NewNames(&sync.Mutex{}), Open{At: now, Term: 7})
	s.Step(now, EdgeUp{Edge: e})
	s.Step(now, Deliver{Key: k, In: Wake{}})
	friends, err := NewAudience(FieldRule{Field: FieldState, Rule: Only, Users: []string{"bob"}})
	if err != nil {
		t.Fatal(err)
	}
	s.Step(now, StepReport{Key: k, Seen: 1, Publish: &Shown{View: &View{State: Online}, Presumed: true, Audience: friends}})
	for user, pending := range map[string]bool{"bob": true, "eve": false} {
		out := s.Step(now, Interest{Edge: e, Call: 1, App: testApp, Watcher: Watcher{User: user}, Add: []string{"ann"}})
		row := out.Edges[0].Message.(*Views).Rows[0]
		if row.Pending != pending || row.View != nil {
			t.Errorf("%s: pending %v, view %v", user, row.Pending, row.View)
		}
	}
}
