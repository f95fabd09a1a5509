package health

import (
	"hash/crc32"
	"slices"
	"time"
)

// A node starts its probes together, in rounds, so that they share a wakeup and packets. A round omits the probes whose
// result is known by cheaper means:
//
//   - Pings pass through the Raft loop too. While they are quick and nothing is amiss, they stand in for the path Raft.
//   - One or two core nodes, a node's sentinels, dial it regularly. The others join in when anyone doubts its ports.
//   - In a large cluster, an ordinary answer also stands for the next rounds. Its many witnesses sample often enough.

const (
	// RoundStep divides the time between any two rounds.
	RoundStep = 100 * time.Millisecond
	// PingEvery is how often Monitor.Pong is expected for each core node.
	PingEvery = 200 * time.Millisecond

	dialPause     = time.Second      // in addition to the usual pause, because each probe is a new connection
	rareDialEvery = 10 * time.Second // by other nodes than the sentinels, which may be down or unaffected by a fault
	maxSentinels  = 2

	largeCluster = 6                      // core nodes
	answerLife   = 900 * time.Millisecond // with a pause and a slow answer, still less than cutOffAfter

	quickPong  = 30 * time.Millisecond  // less than would add up to slowLimit / slowFactor in a window
	slowMemory = 20                     // a slower pong is remembered for this many times its round trip
	doubtAfter = 200 * time.Millisecond // of silence on a path
	doubtLife  = 2 * time.Second

	// A fault is noticed later if it begins while probes are omitted, on average by this much. The next probe's silence
	// starts that much earlier.
	pingHeadStart  = 150 * time.Millisecond
	dialHeadStart  = 400 * time.Millisecond
	reuseHeadStart = 400 * time.Millisecond
)

// rounds are the starts of the rounds in a cycle, and its end. Uneven gaps and a prime length, in steps, keep them from
// staying in step with a periodic stall and missing it.
var rounds = []time.Duration{0, 3 * RoundStep, 8 * RoundStep, 12 * RoundStep, 15 * RoundStep, 19 * RoundStep}

// Pause returns how long to wait from the end of a path's turn until its next one. clock is the time since any moment,
// and sent is the result of Begin.
func Pause(clock time.Duration, path Path, sent bool) time.Duration {
	least := MinPause
	switch {
	case path.Dials() && sent:
		least += dialPause
	case path == Raft:
		clock += 2 * RoundStep // between the rounds of Actor, because both carry observations and verdicts
	}
	inCycle := (clock + least) % rounds[len(rounds)-1]
	next, _ := slices.BinarySearch(rounds, inCycle)
	return least + rounds[next] - inCycle
}

// Pong records the response to a ping on the Raft port.
func (m *Monitor) Pong(now time.Duration, name string, rtt time.Duration) {
	p := m.peers[name]
	if p == nil {
		return
	}
	p.pongAt = now
	if rtt > quickPong {
		p.slowUntil = max(p.slowUntil, now+min(slowMemory*rtt, window))
	}
}

// Begin starts a path's turn in a round, and reports whether to send a probe.
func (m *Monitor) Begin(now time.Duration, name string, path Path) (send bool) {
	p := m.peers[name]
	if p == nil {
		return false
	}
	meter := &p.meters[path]
	switch {
	case !meter.isWell(now):
	case path == Raft && m.calm && p.pongsQuickly(now):
		meter.headStart = pingHeadStart
		return false
	case path.Dials() && now >= p.doubtedUntil && now-meter.endedAt < rareDialEvery && !m.isSentinel(name):
		meter.headStart = dialHeadStart
		return false
	case m.canReuseAnswer(now, p, path):
		meter.repeatLastWait(now)
		meter.headStart = reuseHeadStart
		return false
	}
	meter.begin(now)
	return true
}

// canReuseAnswer reports whether a path's last answer can stand for this round. It compares with the other nodes, so
// that a cluster that is slow everywhere does not add to its load by probing more.
func (m *Monitor) canReuseAnswer(now time.Duration, p *peer, path Path) bool {
	carriesNews := m.doubting || (m.directing && path == Actor)
	if len(m.cores) < largeCluster || path > Commit || carriesNews || !m.Board(now).allWell() {
		return false
	}
	meter := &p.meters[path]
	ordinary := max(quickPong, 2*m.usualWaits[path])
	missesPongs := p.Core && now-p.pongAt > PingEvery+ordinary
	return now-meter.endedAt < answerLife && meter.lastWait() <= ordinary && !missesPongs
}

// updateUsualWaits finds the median of the core nodes' last waits.
func (m *Monitor) updateUsualWaits() {
	for path := range m.usualWaits {
		waits := []time.Duration{0} // this node's own
		for _, p := range m.peers {
			if p.Core {
				waits = append(waits, p.meters[path].lastWait())
			}
		}
		slices.Sort(waits)
		m.usualWaits[path] = waits[len(waits)/2]
	}
}

func (p *peer) pongsQuickly(now time.Duration) bool {
	return now >= p.slowUntil && now-p.pongAt <= PingEvery+quickPong
}

// isSentinel reports whether this node is one of those that dial a node regularly.
func (m *Monitor) isSentinel(name string) bool {
	var witnesses, rank uint32
	for _, core := range m.cores {
		if core == name {
			continue
		}
		witnesses++
		if core < m.self.Name {
			rank++
		}
	}
	if witnesses < 2 {
		return true
	}
	place := (rank + crc32.ChecksumIEEE([]byte(name))%witnesses) % witnesses
	return place < min(witnesses/2, maxSentinels)
}

// doubts returns the nodes that have stopped accepting this node's connections.
func (m *Monitor) doubts(now time.Duration) (names []string) {
	for name, p := range m.peers {
		if slices.ContainsFunc(p.meters[Client:], func(meter meter) bool { return meter.isDoubtful(now) }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// isCalm reports whether a director finds all nodes well, and no probe is overdue. No verdict is then in a hurry.
func (m *Monitor) isCalm(now time.Duration) bool {
	for _, p := range m.peers {
		if slices.ContainsFunc(p.meters[:], func(meter meter) bool { return meter.isDoubtful(now) }) {
			return false
		}
	}
	return m.board.allWell() && now-m.boardAt < stallAfter
}

// allWell reports whether all nodes have been well for a while. The director then needs no help to reach them.
func (b Board) allWell() bool {
	for _, r := range b.Records {
		if r.Shown() != "" || r.WellFor < probation {
			return false
		}
	}
	return len(b.Records) > 0
}
