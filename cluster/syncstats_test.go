package cluster

import (
	"errors"
	"testing"
	"time"

	"muster/lab/testkit/wait"
)

// A disk is slow when none of its syncs is quick for seconds, and stays so for a while.
func TestPace(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name  string
		every time.Duration
		took  []time.Duration // again and again
		want  bool            // slow
		long  bool            // and it falters, if it is not slow
	}{
		{"a good disk", 10 * ms, []time.Duration{2 * ms}, false, false},
		{"one that hiccups", 500 * ms, []time.Duration{400 * ms, 900 * ms, 400 * ms, 5 * ms}, false, true},
		{"a bad one", 400 * ms, []time.Duration{400 * ms}, true, true},
		{"a bad one with little to do", 2 * time.Second, []time.Duration{400 * ms}, true, true},
		{"too little to tell", time.Minute, []time.Duration{400 * ms}, false, true},
	} {
		p, now := &syncStats{}, time.Unix(1_700_000_000, 0)
		for i := range 60 {
			now = now.Add(c.every)
			p.recordSync(now, c.took[i%len(c.took)])
		}
		if got := p.isSlow(now); got != c.want {
			t.Errorf("%s: slow %v, want %v", c.name, got, c.want)
		}
		if got := p.hadLongSync(now); got != (c.long && !c.want) {
			t.Errorf("%s: falters: %v", c.name, got)
		}
		if p.isSlow(now.Add(slowFor + time.Nanosecond)) {
			t.Errorf("%s: slow for ever", c.name)
		}
	}
}

// No leadership is moved after a long sync, until it is known whether the disk is slow.
func TestTransferWhileTheDiskFalters(t *testing.T) {
	c := newCluster(t, 3, 3, 1, nil).start()
	n := c.leader(0)
	to := c.nodes[0].id
	if to == n.id {
		to = c.nodes[1].id
	}
	n.engine.syncStats.long.Store(time.Now().Add(time.Hour).UnixNano())
	if err := n.engine.Transfer(0, to); !errors.Is(err, ErrBusy) {
		t.Errorf("while it falters: %v", err)
	}
	n.engine.syncStats.slow.Store(time.Now().Add(time.Hour).UnixNano())
	wait.Until(t, "it is known to be slow, and the other one is heard", func() bool {
		return n.engine.Transfer(0, to) == nil
	})
	wait.Until(t, "given away", func() bool { return c.leader(0).id == to })
}
