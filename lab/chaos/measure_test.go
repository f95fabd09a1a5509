package chaos

import (
	"testing"
	"time"
)

// A pause is as long as a write would have waited, whichever write was answered first.
func TestPauses(t *testing.T) {
	write := func(call, back time.Duration) send {
		return send{user: "u", call: call * ms, ret: back * ms, acked: back > 0}
	}
	shard := func(string) uint32 { return 7 }
	for name, c := range map[string]struct {
		sends []send
		want  time.Duration
	}{
		"the one that waited": {[]send{write(900, 910), write(1000, 1500), write(1600, 1610)},
			500},
		"a later one was answered": {[]send{write(1000, 5000), write(1300, 1500)}, 500},
		"a later one at a server that is not cut off": {[]send{write(1400, 29000), write(2000, 0), write(3000, 3010)},
			1610},
		"one that failed counts":       {[]send{write(1000, 0), write(1490, 1510)}, 510},
		"an earlier pause is not this": {[]send{write(100, 900), write(1490, 1510)}, 20},
		"nobody waited":                {[]send{write(1600, 1610)}, 0},
	} {
		list := measurePauses(c.sends, []leaderChange{{At: 1500 * ms, Shard: 7}}, shard, map[uint32]bool{7: true})
		if len(list) != 1 || list[0].Took != c.want*ms || !list[0].Fine {
			t.Errorf("%s: %+v, want %d ms", name, list, c.want)
		}
	}
}

func TestExactness(t *testing.T) {
	var now time.Duration
	e := newDelayTracker(func() time.Duration { return now })
	e.addWatcher("w", []string{"u"})
	e.addWatcher("x", []string{"u"})
	e.setConnected("w", true) // x is not
	e.beginSet("u", "1")
	now = 10 * ms
	e.beginSet("u", "2")
	e.recordReceived("w", "u", "1") // not the latest
	e.recordReceived("x", "u", "2")
	now = 30 * ms
	e.recordReceived("w", "u", "2")
	e.recordReceived("w", "u", "2")
	if len(e.delays) != 1 || e.delays[0] != (statusDelay{from: 0, took: 30 * ms}) {
		t.Errorf("%+v", e.delays)
	}
	e.beginSet("u", "3")
	e.forgetUser("u") // refused
	e.recordReceived("w", "u", "3")
	e.beginSet("u", "4")
	now = 50 * ms
	if all := e.allDelays(); len(all) != 2 || all[1].took != 20*ms {
		t.Errorf("one that nobody has seen yet is left out: %+v", all)
	}
	if len(e.undelivered()) != 1 {
		t.Error(e.undelivered())
	}
	e.setConnected("w", false)
	if all := e.allDelays(); len(all) != 1 {
		t.Errorf("who is not connected is behind: %+v", all)
	}
	e.setConnected("w", true)
	e.beginSet("u", "5")
	now = 90 * ms
	e.failSet("u") // given up: watchers have waited until now
	if all := e.allDelays(); len(all) != 2 || all[1].took != 40*ms || len(e.undelivered()) != 0 {
		t.Errorf("%+v", all)
	}
}

func TestOfflineInTime(t *testing.T) {
	const grace = 15 * time.Second
	away := []absence{{user: "a", from: time.Second, due: 21 * time.Second}}
	for name, c := range map[string]struct {
		views []observedView
		bad   int
	}{
		"in time": {[]observedView{{user: "a", at: 17 * time.Second, state: "offline"}}, 0},
		"early":   {[]observedView{{user: "a", at: 9 * time.Second, state: "offline"}}, 1},
		"late":    {[]observedView{{user: "a", at: 27 * time.Second, state: "offline"}}, 1},
		"never": {[]observedView{{user: "b", at: 17 * time.Second, state: "offline"},
			{user: "a", at: 17 * time.Second, state: "online"}}, 1},
	} {
		if v := checkOfflineInTime(c.views, away, grace, true); len(v.Violations) != c.bad || v.Examined != 1 {
			t.Errorf("%s: %+v", name, v)
		}
	}
	if v := checkOfflineInTime(nil, nil, grace, false); len(v.Violations) > 0 {
		t.Errorf("nobody stayed away: %+v", v)
	}
	red(t, "nobody stayed away after a kill", checkOfflineInTime(nil, nil, grace, true), "nothing was examined")
}

func TestMeasures(t *testing.T) {
	faults := []faultSpan{{Fault: killCore, From: time.Second, To: 3 * time.Second, Whole: 4 * time.Second}}
	list := measureFaults(faults,
		[]Pause{{At: 2 * time.Second, Took: 2 * time.Second}, {At: 30 * time.Second, Took: time.Hour}},
		[]statusDelay{{from: 2 * time.Second, took: 2500 * ms}, {from: 100 * time.Second, took: time.Hour}})
	if list[0].Count != 1 || list[0].target() != "1s" || list[0].P99 <= time.Second {
		t.Errorf("pauses: %+v", list[0])
	}
	if list[2].Count != 1 || list[2].target() != "3s" || list[2].P99 > 3*time.Second {
		t.Errorf("lapses: %+v", list[2])
	}
	if list[3].P99 != 1500*ms {
		t.Errorf("healing: %+v", list[3])
	}
	faults = append(faults, faultSpan{Fault: killAll, From: 6 * time.Second, To: 7 * time.Second})
	list = measureFaults(faults, []Pause{{At: 2 * time.Second, Took: time.Second},
		{At: 8 * time.Second, Took: 4 * time.Second}}, []statusDelay{{from: 7 * time.Second, took: time.Hour}})
	if list[0].Count != 1 || list[2].Count != 0 || list[4].Count != 1 {
		t.Errorf("what belongs to the next fault: %+v", list)
	}
}
