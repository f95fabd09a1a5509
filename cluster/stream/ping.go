package stream

import (
	"encoding/binary"
	"time"
)

// What runs on the stream of pings.
const (
	pingKind  = iota // the sender's clock, which pong repeats: 8 bytes
	pongKind         // that, the wall clock (Unix ns, 8 bytes) and a note
	reachKind        // the nodes that the sender is connected with, 8 bytes each
	goneKind         // relayed: there is no such epoch, or it lost a message
)

const (
	stall   = 200 * time.Millisecond // our own pings may be so late
	maxNote = 1 << 10

	waits    = 5                       // of a ping and its answer for processors, each as long as our own pinging waited
	lateFor  = 5 * time.Second         // a slow answer counts for so long, and up to twice that
	mostLate = 1300 * time.Millisecond // it adds no more to Config.Silence
)

// liveness is when a peer last answered a ping.
type liveness struct {
	live   bool // between Up and Down
	known  bool // it ever was
	silent bool
	pong   time.Time
	begin  time.Time        // of the epoch
	late   [2]time.Duration // the slowest answer since lateAt, and in the time before
	lateAt time.Time
}

// delay is how late the peer's answers have come lately. On machines whose processors are all in use a ping waits at each step of its
// way, so what one answer took the next one may take, too.
func (a *liveness) delay() time.Duration { return min(max(a.late[0], a.late[1]), mostLate) }

// noteTime notes at which pace answers come.
func (a *liveness) noteTime(now time.Time, rtt time.Duration) {
	if now.Sub(a.lateAt) > lateFor {
		a.late, a.lateAt = [2]time.Duration{0, a.late[0]}, now
	}
	a.late[0] = max(a.late[0], rtt)
}

// beginEpoch makes an epoch the current one; false when the peer was let go or dialled meanwhile, or the keys were
// replaced.
func (p *peer) beginEpoch(e *epoch) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dropped || p.offered != nil || !e.believed() {
		return false
	}
	p.current.Store(e)
	now := time.Now()
	p.liveness.live, p.liveness.known, p.liveness.begin = true, true, now
	if !p.liveness.silent {
		p.liveness.pong = now
	}
	return true
}

func (p *peer) endEpoch() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.liveness.live = false
}

// pingAll pings all peers and checks which are silent. Pings follow the wall clock, so that a node wakes up once for
// those of all its peers.
func (n *Net) pingAll() {
	for last := time.Now(); ; {
		// Unlike Truncate, this keeps the monotonic reading, so setting the clock cannot prolong the wait.
		due := last.Add(n.cfg.PingEvery - time.Duration(last.UnixNano())%max(n.cfg.PingEvery, 1))
		select {
		case <-time.After(time.Until(due)):
		case <-n.ctx.Done():
			return
		}
		now := time.Now()
		late := now.Sub(due)
		last = now
		n.mu.Lock()
		peers := make([]*peer, 0, len(n.peers))
		for _, p := range n.peers {
			peers = append(peers, p)
		}
		n.mu.Unlock()
		var slowest time.Duration
		for _, p := range peers {
			slowest = max(slowest, p.ping(now, late))
		}
		n.late.Store(int64(slowest))
		if n.cfg.Relay {
			n.tellReach(peers)
		}
	}
}

// ping returns how late the peer's answers have come lately.
func (p *peer) ping(now time.Time, late time.Duration) (delay time.Duration) {
	n := p.net
	e := p.current.Load()
	p.mu.Lock()
	a := &p.liveness
	if late > stall { // we were away, not the peer
		a.pong, a.begin = a.pong.Add(late), a.begin.Add(late)
	} else {
		a.noteTime(now, waits*late) // known before the first answer is late
	}
	silence, delay := now.Sub(a.pong), a.delay()
	fell := a.known && !a.silent && silence > n.cfg.Silence+delay
	a.silent = a.silent || fell
	lost := silence > n.cfg.Lost && now.Sub(a.begin) > n.cfg.Lost
	info := p.info
	p.mu.Unlock()
	if e != nil {
		info = e.peer
		_ = e.put(pingStream, envelope{kind: pingKind, payload: binary.BigEndian.AppendUint64(nil, uint64(now.Sub(n.start)))})
	}
	if fell {
		n.repeats.warn("a node is not responding",
			info.Name, "node", info.Name, "for", silence.Round(time.Millisecond))
		n.cfg.Silent(info, true)
	}
	switch {
	case e != nil && (fell && n.raft != nil || lost):
		e.fail(errSilent)
	case fell && n.raft != nil:
		n.raft.update(p, nil, false)
	}
	return delay
}

// takePing takes what came on the stream of pings.
func (e *epoch) takePing(v envelope) {
	n := e.net
	switch {
	case v.kind == reachKind && e.via == nil:
		e.noteReach(v.payload)
	case v.kind == goneKind && e.via != nil:
		e.fail(ErrLost)
	case v.kind == pingKind && len(v.payload) == 8:
		n.cfg.Ping(e.peer.Node, func() {
			note := n.cfg.Note()
			pong := make([]byte, 0, 16+len(note))
			pong = binary.BigEndian.AppendUint64(append(pong, v.payload...), uint64(n.cfg.Clock().UnixNano()))
			_ = e.put(pingStream, envelope{kind: pongKind, payload: append(pong, note[:min(len(note), maxNote)]...)})
		})
	case v.kind == pongKind && len(v.payload) >= 16:
		now := time.Now()
		rtt := now.Sub(n.start) - time.Duration(binary.BigEndian.Uint64(v.payload))
		if rtt < 0 {
			return
		}
		e.noteAnswer(now.Add(-rtt))
		n.cfg.Noted(e.peer, v.payload[16:], time.Unix(0, int64(binary.BigEndian.Uint64(v.payload[8:]))), rtt)
	default:
		n.skipped.Add(1)
	}
}

// noteAnswer says that a ping of that time was answered: an old one, of before a hang, ends no silence.
func (e *epoch) noteAnswer(sent time.Time) {
	n := e.net
	n.mu.Lock()
	p := n.peers[e.peer.Node]
	n.mu.Unlock()
	if p == nil || p.current.Load() != e {
		return
	}
	p.mu.Lock()
	now := time.Now()
	again := p.liveness.silent && now.Sub(sent) < n.cfg.Silence+p.liveness.delay()
	p.liveness.noteTime(now, now.Sub(sent))
	if sent.After(p.liveness.pong) {
		p.liveness.pong = sent
	}
	if again {
		p.liveness.silent = false
	}
	p.mu.Unlock()
	if again {
		n.cfg.Silent(e.peer, false)
		if n.raft != nil {
			n.raft.update(p, nil, false)
		}
	}
}
