package chaos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	ms = time.Millisecond
	d1 = "d1"
)

// history is a small good one: r1 reads on two devices, r2 on one.
func validHistory() (sends []send, devices []device, steps []delivery) {
	devices = []device{{"r1", d1}, {"r1", "d2"}, {"r2", d1}}
	for i := range 6 {
		user := "r1"
		if i%3 == 2 {
			user = "r2"
		}
		n := time.Duration(i) * 10 * ms
		sends = append(sends, send{id: fmt.Sprint("m", i), user: user, body: fmt.Sprint(i), call: n, ret: n + 5*ms,
			acked: true})
	}
	sends[1].acked = false // its sender gave up; it was stored all the same
	sends[5].acked = false // it was not
	for _, d := range devices {
		offset := uint64(0)
		for _, s := range sends[:5] {
			if s.user == d.user {
				offset++
				steps = append(steps,
					delivery{device: d, epoch: "e", at: s.ret, from: offset, to: offset, id: s.id, body: s.body})
			}
		}
	}
	return sends, devices, steps
}

// find is the index of the delivery with which a device got a message.
func find(steps []delivery, d device, id string) int {
	return slices.IndexFunc(steps, func(s delivery) bool { return s.device == d && s.id == id })
}

func red(t *testing.T, name string, v verdict, want string) {
	t.Helper()
	all := strings.Join(v.Violations, "; ")
	if want == "" && all != "" || !strings.Contains(all, want) {
		t.Errorf("%s: %s says %q, want %q", name, v.Checker, all, want)
	}
}

func TestAckedSetAndStreamOrder(t *testing.T) {
	r1, r1b := device{"r1", d1}, device{"r1", "d2"}
	for name, c := range map[string]struct {
		change     func(sends []send, steps []delivery) []delivery
		set, order string
	}{
		"good": {change: func(_ []send, steps []delivery) []delivery { return steps }},
		"lost for all": {func(_ []send, steps []delivery) []delivery {
			return slices.DeleteFunc(steps, func(s delivery) bool { return s.id == "m4" })
		}, "lost: m4", ""},
		"lost on one device": {func(_ []send, steps []delivery) []delivery {
			i := find(steps, r1b, "m3")
			return slices.Delete(steps, i, i+1)
		}, "lost: m3", "offset 4 after 2"},
		"never sent": {func(_ []send, steps []delivery) []delivery {
			return append(steps, delivery{device: r1, epoch: "e", from: 5, to: 5, id: "x"})
		}, "which nobody sent", ""},
		"to somebody else": {func(_ []send, steps []delivery) []delivery {
			return append(steps, delivery{device: r1, epoch: "e", from: 5, to: 5, id: "m2", body: "2"})
		}, "reached r1", ""},
		"another body": {func(_ []send, steps []delivery) []delivery {
			steps[find(steps, r1, "m0")].body = "x"
			return steps
		}, "as x", ""},
		"twice": {func(_ []send, steps []delivery) []delivery {
			return append(steps, delivery{device: r1, epoch: "e", from: 5, to: 5, id: "m0", body: "0"})
		}, "duplicate: m0", "has the lower offset"},
		"a gap that was told": {func(_ []send, steps []delivery) []delivery {
			i := find(steps, r1b, "m0")
			steps[i] = delivery{device: r1b, epoch: "e", from: 1, to: 1, reason: "gap: acked"}
			return steps
		}, "", ""},
		"a gap in the middle": {func(_ []send, steps []delivery) []delivery {
			i := find(steps, r1b, "m1")
			steps[i] = delivery{device: r1b, epoch: "e", from: 2, to: 2, reason: "gap: acked"}
			return steps
		}, "gap for offsets 2 to 2", ""},
		"reset": {func(_ []send, steps []delivery) []delivery {
			return append(steps, delivery{device: r1, epoch: "e2", reset: true})
		}, "history was lost", ""},
		"back": {func(_ []send, steps []delivery) []delivery {
			return append(steps, steps[find(steps, r1, "m1")])
		}, "duplicate", "offset 2 after 4"},
		"another epoch": {func(_ []send, steps []delivery) []delivery {
			steps[find(steps, r1b, "m4")].epoch = "e2"
			return steps
		}, "", "epoch e2 after e"},
		"one offset, two messages": {func(_ []send, steps []delivery) []delivery {
			i, k := find(steps, r1b, "m0"), find(steps, r1b, "m1")
			steps[i].id, steps[k].id, steps[i].body, steps[k].body = "m1", "m0", "1", "0"
			return steps
		}, "", "for another"},
		"told otherwise": {func(sends []send, steps []delivery) []delivery {
			sends[0].offset = 3
			return steps
		}, "", "its sender"},
		"against real time": {func(_ []send, steps []delivery) []delivery {
			for _, d := range []device{r1, r1b} {
				i, k := find(steps, d, "m3"), find(steps, d, "m4")
				steps[i].id, steps[k].id, steps[i].body, steps[k].body = "m4", "m3", "4", "3"
			}
			return steps
		}, "", "has the lower offset"},
	} {
		sends, devices, steps := validHistory()
		steps = c.change(sends, steps)
		red(t, name, checkAckedSet(sends, devices, steps), c.set)
		red(t, name, checkStreamOrder(sends, steps), c.order)
	}
	red(t, "empty", checkAckedSet(nil, nil, nil), "nothing was examined")
	red(t, "nobody reads", checkAckedSet([]send{{id: "a", user: "q", acked: true}}, nil, nil), "nothing was examined")
	red(t, "empty", checkStreamOrder(nil, nil), "nothing was examined")
}

func op(write bool, value string, call, back int, unknown ...bool) statusOp {
	return statusOp{
		user: "u", write: write, value: value, call: time.Duration(call) * ms, ret: time.Duration(back) * ms,
		unknown: len(unknown) > 0,
	}
}

func asked(o statusOp) statusOp {
	o.linearizable = true
	return o
}

func TestLinearizable(t *testing.T) {
	for name, c := range map[string]struct {
		ops   []statusOp
		stale time.Duration
		want  string
	}{
		"good":             {[]statusOp{op(false, "", 0, 1), op(true, "a", 2, 4), op(false, "a", 5, 6)}, 0, ""},
		"at once":          {[]statusOp{op(true, "a", 2, 9), op(false, "a", 3, 4), op(false, "", 3, 4)}, 0, ""},
		"stale":            {[]statusOp{op(true, "a", 2, 4), op(false, "", 5, 6)}, 0, "not linearizable"},
		"stale, allowed":   {[]statusOp{op(true, "a", 2, 4), op(false, "", 5, 6)}, 10 * ms, ""},
		"stale, but asked": {[]statusOp{op(true, "a", 2, 4), asked(op(false, "", 5, 6))}, 10 * ms, "not linearizable"},
		"asked": {[]statusOp{op(true, "a", 2, 5), asked(op(false, "", 4, 6)), asked(op(false, "a", 7, 8))},
			10 * ms, ""},
		"too stale": {[]statusOp{op(true, "a", 2, 4), op(false, "", 50, 60)}, 10 * ms, "not linearizable"},
		"back again": {[]statusOp{op(true, "a", 0, 1), op(true, "b", 2, 9), op(false, "b", 3, 4),
			op(false, "a", 5, 6)}, 0, "not linearizable"},
		"invented":        {[]statusOp{op(true, "a", 0, 1), op(false, "z", 3, 4)}, 0, "not linearizable"},
		"unknown, seen":   {[]statusOp{op(true, "a", 0, 1, true), op(false, "", 3, 4), op(false, "a", 30, 40)}, 0, ""},
		"unknown, unseen": {[]statusOp{op(true, "a", 0, 1, true), op(false, "", 3, 4)}, 0, ""},
		"unknown, early":  {[]statusOp{op(false, "a", 0, 1), op(true, "a", 3, 4, true)}, 0, "not linearizable"},
		"empty":           {nil, 0, "nothing was examined"},
	} {
		red(t, name, checkLinearizable(c.ops, c.stale, nil), c.want)
	}
}

// Forty writes at once, of which a read after them shows none: nobody can try all orders.
func TestUndecidedIsCounted(t *testing.T) {
	defer func(d time.Duration) { porcupineTimeout = d }(porcupineTimeout)
	porcupineTimeout = time.Millisecond
	ops := []statusOp{{user: "u", value: "never written", call: 200, ret: 300}}
	for i := range 40 {
		ops = append(ops, statusOp{user: "u", write: true, value: fmt.Sprint(i), call: 0, ret: 100})
	}
	v := checkLinearizable(ops, 0, nil)
	red(t, "all", v, "no user's history could be decided")
	if !strings.Contains(v.Note, "0 of them linearizable reads; 1 of 1 users undecided") {
		t.Error(v.Note)
	}
}

// A register with random operations whose effects happen somewhere between call and return is linearizable; with one
// read exchanged for a value that was overwritten long before it is not.
func TestLinearizableRandom(t *testing.T) {
	for seed := range uint64(50) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		var ops []statusOp
		value := ""
		for i := range 200 {
			at := 10*i + rnd.IntN(9)
			o := op(rnd.IntN(2) == 0, "", max(0, at-rnd.IntN(25)), at+1+rnd.IntN(25))
			if o.write {
				value = fmt.Sprint("v", i)
			}
			o.value = value
			ops = append(ops, o)
		}
		red(t, fmt.Sprint("seed ", seed), checkLinearizable(ops, 0, nil), "")
		last := slices.IndexFunc(ops[100:], func(o statusOp) bool { return !o.write }) + 100
		first := slices.IndexFunc(ops, func(o statusOp) bool { return o.write })
		ops[last].value = ops[first].value
		red(t, fmt.Sprint("seed ", seed), checkLinearizable(ops, 0, nil), "not linearizable")
	}
}

func TestFence(t *testing.T) {
	ack := func(shard uint32, term, index uint64, id, node string) auditEntry {
		return auditEntry{Shard: shard, Term: term, Index: index, ClientID: id, Node: node}
	}
	sends := []send{{id: "a"}, {id: "b"}, {id: "c"}, {id: "d"}}
	for name, c := range map[string]struct {
		acks []auditEntry
		want string
	}{
		"good": {[]auditEntry{ack(1, 2, 5, "a", "n1"), ack(1, 2, 5, "b", "n1"), ack(1, 3, 8, "c", "n2"),
			ack(2, 1, 6, "d", "n1")}, ""},
		"two nodes":    {[]auditEntry{ack(1, 2, 5, "a", "n1"), ack(1, 2, 5, "b", "n2")}, "two activations"},
		"two terms":    {[]auditEntry{ack(1, 2, 5, "a", "n1"), ack(1, 3, 5, "b", "n1")}, "two activations"},
		"a term back":  {[]auditEntry{ack(1, 3, 5, "a", "n1"), ack(1, 2, 9, "b", "n2")}, "an outdated term"},
		"stored twice": {[]auditEntry{ack(1, 2, 5, "a", "n1"), ack(1, 2, 6, "a", "n1")}, "stored twice"},
		"never sent":   {[]auditEntry{ack(1, 2, 5, "z", "n1")}, "nobody sent"},
		"empty":        {nil, "nothing was examined"},
	} {
		red(t, name, checkFencing(c.acks, sends), c.want)
	}
}

func TestPresenceChecks(t *testing.T) {
	want := []expectedView{{"w", "u", true, "x", ""}, {"w", "v", false, "", "room1"}}
	for name, c := range map[string]struct {
		u, v actualView
		want string
	}{
		"good":    {actualView{present: true, state: "away", text: "x"}, actualView{state: "offline"}, ""},
		"missing": {actualView{state: "offline"}, actualView{state: "offline"}, "the user is connected"},
		"ghost": {actualView{present: true, text: "x"}, actualView{present: true, state: "online"},
			"v in room1 as online, , but the user is disconnected"},
		"old text":  {actualView{present: true, text: "y"}, actualView{state: "offline"}, `instead of "x"`},
		"still old": {actualView{present: true, text: "x", stale: true}, actualView{state: "offline"}, "stale"},
	} {
		red(t, name, checkConvergence(want, func(w expectedView) actualView {
			if w.user == "u" {
				return c.u
			}
			return c.v
		}), c.want)
	}
	red(t, "empty", checkConvergence(nil, nil), "nothing was examined")

	view := func(socket int, term, number uint64) observedView {
		return observedView{watcher: "w", user: "u", socket: socket, term: term, number: number}
	}
	red(t, "good", checkMonotonic([]observedView{view(1, 1, 1), view(1, 1, 1), view(1, 2, 1), view(2, 1, 9)}), "")
	red(t, "number", checkMonotonic([]observedView{view(1, 1, 2), view(1, 1, 1)}), "go back")
	red(t, "term", checkMonotonic([]observedView{view(1, 2, 1), view(1, 1, 9)}), "go back")
	red(t, "empty", checkMonotonic(nil), "nothing was examined")
}

func TestRoomStayStartsWithEntry(t *testing.T) {
	const s = time.Second
	stays := []nodeSpan{{"u", "e1", 10 * s, 11 * s}, {"u", "e1", 12 * s, 30 * s}, {"u", "e1", 40 * s, 41 * s}}
	seenBy := func(watcher string, at time.Duration) observedView {
		return observedView{watcher: watcher, user: "u", at: at, state: "in room"}
	}
	views := []observedView{seenBy("u", 9*s), seenBy("other", 13*s), seenBy("u", 17*s), seenBy("u", 25*s)}
	want := []nodeSpan{{"u", "e1", 10 * s, 11 * s}, {"u", "e1", 17 * s, 30 * s}}
	if got := roomStays(stays, views); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFalseOffline(t *testing.T) {
	const s = time.Second
	const wrong = "the user stayed"
	stays := []nodeSpan{{"u", "e1", 10 * s, 60 * s}}
	offline := func(at time.Duration) observedView {
		return observedView{user: "u", via: "e2", at: at, state: "offline"}
	}
	online := func(at time.Duration) observedView { return observedView{user: "u", at: at, state: "online"} }
	stale := observedView{user: "u", at: 30 * s, state: "offline", stale: true}
	frozen := func(node string, from time.Duration) []nodeSpan {
		return isolationSpans([]faultSpan{{Fault: pauseEdge, Nodes: []string{node}, From: from, To: 30 * s}})
	}
	type views = []observedView
	for name, test := range map[string]struct {
		views  views
		faults []nodeSpan
		want   string
		exempt int
	}{
		"before the stay":          {views{offline(9 * s)}, nil, "", 0},
		"just arrived":             {views{offline(11 * s)}, nil, "", 1},
		"during the stay":          {views{offline(30 * s)}, nil, wrong, 0},
		"just before leaving":      {views{offline(59 * s)}, nil, wrong, 0},
		"stale since before":       {views{stale}, nil, "", 1},
		"stale after online":       {views{online(11 * s), stale}, nil, wrong, 0},
		"the user's node froze":    {views{offline(30 * s)}, frozen("e1", 20*s), wrong, 0},
		"the watcher's node froze": {views{offline(30 * s)}, frozen("e2", 20*s), wrong, 0},
		"delayed":                  {views{offline(13 * s), online(14 * s)}, nil, "", 1},
		"corrected late":           {views{offline(13 * s), online(16 * s)}, nil, wrong, 0},
		"a blink in a fault":       {views{offline(30 * s), online(31 * s)}, frozen("e2", 20*s), wrong, 0},
		"delayed by a fault":       {views{offline(30 * s), online(31 * s)}, frozen("e2", 5*s), "", 1},
		"empty":                    {nil, nil, "nothing was examined", 0},
	} {
		v := checkFalseOffline("", test.views, stays, test.faults)
		red(t, name, v, test.want)
		if len(v.Exempt) != test.exempt {
			t.Errorf("%s: exempt: %v", name, v.Exempt)
		}
	}
}

func TestAvailable(t *testing.T) {
	at := func(call, back int, ok bool) probe {
		return probe{shard: 0, call: time.Duration(call) * ms, ret: time.Duration(back) * ms, ok: ok}
	}
	for name, c := range map[string]struct {
		probes []probe
		gaps   []Gap
		want   string
	}{
		"good": {[]probe{at(0, 10, true), at(1000, 1010, true)}, nil, ""},
		"one gap": {[]probe{at(0, 10, true), at(1000, 1100, false), at(1200, 1300, true)},
			[]Gap{{From: 1000 * ms, To: 1300 * ms}}, ""},
		"slow": {[]probe{at(0, 2500, true)}, []Gap{{From: 0, To: 2500 * ms}}, ""},
		"still out": {[]probe{at(0, 10, true), at(1000, 1100, false)},
			[]Gap{{From: 1000 * ms, To: 1100 * ms, Open: true}}, "accepted no write since"},
		"never": {[]probe{at(0, 10, false)}, []Gap{{From: 0, To: 10 * ms, Open: true}}, "never accepted a write"},
		"empty": {nil, nil, "nothing was examined"},
	} {
		if got := findGaps(c.probes); !slices.Equal(got, c.gaps) {
			t.Errorf("%s: gaps %v, want %v", name, got, c.gaps)
		}
		red(t, name, checkAvailability(c.probes, 1), c.want)
	}
}

func TestOneCluster(t *testing.T) {
	red(t, "good", checkOneCluster(map[string][]string{"a": {"x", "x"}, "b": {"x"}}), "")
	red(t, "two", checkOneCluster(map[string][]string{"a": {"x"}, "b": {"y"}}), "belonged to")
	red(t, "another one later", checkOneCluster(map[string][]string{"a": {"x", "y"}}), "belonged to")
	red(t, "empty", checkOneCluster(nil), "nothing was examined")
}

func TestLeaks(t *testing.T) {
	grow := func(each float64, change func(*sample, float64)) (list []sample) {
		for i := range 9 {
			s := sample{Node: "n", PID: 7, RSS: 100 << 20, Files: 100, Goroutines: 1000}
			change(&s, each*float64(i))
			list = append(list, s)
		}
		return list
	}
	red(t, "flat", checkLeaks(grow(1<<20, func(s *sample, x float64) { s.RSS += x })), "")
	red(t, "memory", checkLeaks(grow(40<<20, func(s *sample, x float64) { s.RSS += x })), "resident bytes grew")
	red(t, "garbage", checkLeaks(grow(1, func(s *sample, x float64) {
		s.Garbage = min(x*20, 130) * (1 << 20)
		s.RSS += s.Garbage
	})), "")
	red(t, "unbounded garbage", checkLeaks(grow(40<<20, func(s *sample, x float64) { s.RSS += x; s.Garbage = x })),
		"resident bytes grew")
	red(t, "a leak hidden by garbage", checkLeaks(grow(20<<20, func(s *sample, x float64) {
		*s = sampleOf(map[string]float64{
			"process_resident_memory_bytes": 260 << 20, "go_memstats_heap_sys_bytes": 210 << 20,
			"go_memstats_heap_released_bytes": 10 << 20, "go_gc_heap_live_bytes": 20<<20 + x,
		})
	})), "resident bytes without garbage grew")
	red(t, "files", checkLeaks(grow(40, func(s *sample, x float64) { s.Files += x })),
		"open files beside sockets of clients grew")
	red(t, "goroutines", checkLeaks(grow(200, func(s *sample, x float64) { s.Goroutines += x })), "goroutines grew")
	red(t, "bursts", checkLeaks(grow(1, func(s *sample, x float64) {
		if int(x)%3 != 0 {
			s.Files += 40 * x
		}
	})), "")
	red(t, "restarts", checkLeaks(grow(1, func(s *sample, x float64) { s.RSS += x * (40 << 20); s.PID = int(x) })), "")
	red(t, "ahead", checkLeaks([]sample{{Node: "n", Ahead: 1}}), "acknowledged data was lost")
	red(t, "panics", checkLeaks([]sample{{Node: "n", Panics: 1}}), "panics")
	for _, part := range []string{"core", "edge", "api"} {
		red(t, part, checkLeaks([]sample{sampleOf(map[string]float64{"muster_" + part + "_panics_total": 1})}),
			"1 panics")
	}
	red(t, "empty", checkLeaks(nil), "nothing was examined")
}

func TestVerdictIsBounded(t *testing.T) {
	var v verdict
	for range 100 {
		v.fail("x")
	}
	if len(v.Violations) != maxDetails || v.More != 100-maxDetails {
		t.Errorf("%d told, %d more", len(v.Violations), v.More)
	}
}
