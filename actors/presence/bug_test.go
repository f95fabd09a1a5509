package presence

import (
	"slices"
	"strings"
	"testing"

	"muster/test/testkit/simtest"
)

// bugs break one rule each, at the border of the core; the checkers must notice.
var bugs = []bug{
	{name: "last connection to arrive wins", input: func(_ *world, _ *actor, in Input) Input {
		if a, ok := in.(Attach); ok {
			a.Attempt = 0
			return a
		}
		return in
	}},
	{name: "no grace period", input: func(_ *world, _ *actor, in Input) Input {
		if d, ok := in.(Detach); ok {
			d.Cause = Bye
			return d
		}
		return in
	}},
	{name: "stale detach ends a newer connection", input: func(_ *world, a *actor, in Input) Input {
		if d, ok := in.(Detach); ok {
			if i := a.u.sessionByID(d.Session); i >= 0 {
				d.Conn, d.Attempt = a.u.sessions[i].conn, a.u.sessions[i].attempt
				return d
			}
		}
		return in
	}},
	{name: "version not incremented", edge: func(_ *world, m ToEdge) (ToEdge, bool) {
		if c, ok := m.Message.(*Change); ok {
			d := *c
			d.Version--
			m.Message = &d
		}
		return m, true
	}},
	{name: "new leader does not wait for edges", open: func(o *Open) { o.Barrier, o.Online = nil, nil }},
	{name: "stored online markers ignored", open: func(o *Open) { o.Online = nil }, gin: func(_ *world, in ShardInput) ShardInput {
		if a, ok := in.(Announce); ok {
			a.Seen = nil
			return a
		}
		return in
	}},
	{name: "loss of an edge ignored", input: func(_ *world, _ *actor, in Input) Input {
		if _, ok := in.(EdgeLost); ok {
			return nil
		}
		return in
	}},
	{name: "announcements do not replace sessions", input: func(_ *world, _ *actor, in Input) Input {
		if a, ok := in.(EdgeSessions); ok && len(a.Sessions) == 0 {
			return nil
		}
		return in
	}},
	{name: "announcements do not replace watches", gin: func(_ *world, in ShardInput) ShardInput {
		if a, ok := in.(Announce); ok && a.Only == (Key{}) {
			a.Done = false
			return a
		}
		return in
	}},
	{name: "crashed activation presumes no sessions", input: func(_ *world, _ *actor, in Input) Input {
		if _, ok := in.(Presume); ok {
			return nil
		}
		return in
	}},
	{name: "visibility change lost", edge: func(_ *world, m ToEdge) (ToEdge, bool) {
		_, lost := m.Message.(*Remask)
		return m, !lost
	}},
	{name: "change sent for only one mask", edge: func(_ *world, m ToEdge) (ToEdge, bool) {
		if c, ok := m.Message.(*Change); ok && len(c.Views) > 1 {
			d := *c
			d.Views = d.Views[:1]
			m.Message = &d
		}
		return m, true
	}},
	{name: "invisible user is visible", gin: func(_ *world, in ShardInput) ShardInput {
		if s, ok := in.(StepReport); ok && s.Publish != nil && s.Publish.Self != nil && s.Publish.Self.Invisible {
			p := *s.Publish
			p.View = &p.Self.View
			s.Publish = &p
			return s
		}
		return in
	}},
	{name: "timers never fire", noTick: true},
	{name: "idle activation stops without the shard agreeing", hasty: true},
}

// checkers are by what w.fail says.
var checkers = simtest.Checkers{
	{Name: "ghost", Says: "is a ghost"}, {Name: "ghost", Says: "still sees"}, {Name: "settling", Says: "while settling"},
	{Name: "false offline", Says: "is said to be offline"}, {Name: "false offline", Says: "goes offline but was there"},
	{Name: "monotone presence", Says: "not raised"}, {Name: "convergence", Says: "but the truth is"}, {Name: "convergence", Says: "the core has others"}, {Name: "convergence", Says: "is on but the core does not know"},
	{Name: "rows restore", Says: "restore"}, {Name: "one offset per id", Says: " and now is "}, {Name: "both sides agree", Says: " says of "},
	{Name: "leaks", Says: "left behind"}, {Name: "no input lost", Says: "inputs on their way"}, {Name: "model of outboxes", Says: "delivers"},
	{Name: "model of outboxes", Says: "keeps"}, {Name: "model of outboxes", Says: "published"}, {Name: "model of outboxes", Says: "device"},
	{Name: "model of relations", Says: "relations"}, {Name: "model of relations", Says: "transfers"}, {Name: "model", Says: "the model says"}, {Name: "model", Says: "resumed "}, {Name: "idle", Says: "idle"},
	{Name: "newest conn wins", Says: "an older try of its own"}, {Name: "events take turns", Says: "comes twice"}, {Name: "events take turns", Says: "the application was not told"},
}

func defect(b bug) simtest.Bug {
	try := checkers.Try(func(_ *testing.T, seed uint64) (trace, failure string) {
		trace, failure = run(int64(seed), 250, b)
		failure, _, _ = strings.Cut(failure, "\n") // later lines could match another checker
		return trace, failure
	})
	return simtest.Bug{Name: b.name, In: "core", Within: simSeeds, Sample: 100, Try: try}
}

func defects() (all []simtest.Bug) {
	for _, b := range slices.Concat(bugs, ownedBugs) {
		all = append(all, defect(b))
	}
	return all
}

// TestSimTurnsRed shows that each turns a checker red.
//
//muster:tier more
func TestSimTurnsRed(t *testing.T) { simtest.Found(t, defects()) }

// TestVerification compares testdata/bugs.csv with the injected bugs.
func TestVerification(t *testing.T) { simtest.Table(t, defects()) }
