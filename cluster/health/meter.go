package health

import (
	"slices"
	"time"
)

// Path is something that a node must do for its users, and that its peers can probe.
type Path int

// The paths.
const (
	Actor     Path = iota // it answers on the actor port
	Raft                  // its Raft loop answers on the Raft port
	Commit                // it syncs its log; requested on the actor port, because a hung disk silences the Raft port
	Gossip                // gossip lists it as alive
	Client                // it accepts a connection on the client port
	API                   // it accepts a connection on the port of the HTTP API
	ActorDial             // likewise on the actor port, which Actor does not show if the node dialed or is relayed
	RaftDial              // likewise on the Raft port
	Paths                 // the number of paths
)

// Dials reports whether each probe is a new connection. A firewall may always have refused those.
func (p Path) Dials() bool { return p >= Client }

const (
	// The bounds of Pause, except on paths that dial. The limits on waiting assume them.
	MinPause = 50 * time.Millisecond
	MaxPause = 550 * time.Millisecond

	window = 10 * time.Second // how long a wait is remembered
)

// Delay describes how long an observer has waited on one path during the last window.
type Delay struct {
	Silent  time.Duration // the current wait
	Slowest time.Duration // the longest completed wait
	Total   time.Duration // all waits, including the current one
}

func (d Delay) longest() time.Duration { return max(d.Silent, d.Slowest) }

// repeated returns the total without the longest wait, because one hiccup is no sickness. Unlike a percentile of the
// probes, it weighs a stall by its length, as users do.
func (d Delay) repeated() time.Duration { return max(0, d.Total-d.longest()) }

// meter measures the waits on one path. A wait lasts from a probe until the next answer, across failed probes.
type meter struct {
	reached      bool // the process has answered at least once
	waiting      bool
	since        time.Duration
	countFrom    time.Duration // the current wait counts only from here
	excusedUntil time.Duration // it counts as silence only from here, but in full once it has ended
	headStart    time.Duration // added to the silence, because earlier probes were omitted
	endedAt      time.Duration
	waits        []span
}

type span struct{ from, to time.Duration }

func (m *meter) begin(now time.Duration) {
	if !m.waiting {
		m.waiting = true
		m.since = now
	}
}

func (m *meter) end(now time.Duration) {
	m.waits = slices.DeleteFunc(m.waits, func(s span) bool { return s.to < now-window })
	if m.waiting {
		m.waits = append(m.waits, span{min(now, max(m.since, m.countFrom)), now})
	}
	m.reached = true
	m.waiting = false
	m.countFrom = 0
	m.excusedUntil = 0
	m.headStart = 0
	m.endedAt = now
}

func (m *meter) lastWait() time.Duration {
	if len(m.waits) == 0 {
		return 0
	}
	last := m.waits[len(m.waits)-1]
	return last.to - last.from
}

// repeatLastWait counts an omitted probe like the last one, so that the total stays comparable with that of a node that
// gets every probe.
func (m *meter) repeatLastWait(now time.Duration) {
	wait := m.lastWait()
	if wait > 0 && now-wait >= m.waits[len(m.waits)-1].to+MinPause {
		m.waits = append(m.waits, span{now - wait, now})
	}
}

// isWell reports whether the last probe succeeded, and no outage has been excused since.
func (m *meter) isWell(now time.Duration) bool {
	return m.reached && !m.waiting && now >= max(m.countFrom, m.excusedUntil)
}

// isDoubtful reports whether a path that used to work is overdue.
func (m *meter) isDoubtful(now time.Duration) bool {
	return m.reached && m.waiting && now-m.since > doubtAfter
}

func (m *meter) silence(now time.Duration) time.Duration {
	if !m.waiting {
		return 0
	}
	return max(0, now-max(m.since-m.headStart, m.countFrom, m.excusedUntil))
}

func (m *meter) delay(now time.Duration) Delay {
	d := Delay{Silent: m.silence(now)}
	d.Total = min(d.Silent, window)
	for _, s := range m.waits {
		if s.to > now-window {
			d.Slowest = max(d.Slowest, s.to-s.from)
			d.Total += s.to - max(s.from, now-window)
		}
	}
	return d
}
