package cluster

import (
	"bytes"
	"encoding/binary"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"muster/persistence/packed"
)

// A pulse travels with the response to a ping, and stands in for the heartbeats between two nodes. After a byte of
// flags, it has a beat for each group in which one of them leads the other:
//
//   - A leader's beat is a heartbeat. The follower passes it to raft, unless it would only reset the election timer.
//   - A follower's beat confirms that it still follows the leader in that term, and has just had the leader's beat. It
//     renews the lease like a heartbeat response.
//
// While the beats keep arriving, both sides stop raft's clock. Whatever is unusual restarts it, and with it raft's own
// heartbeats. Losing pulses, as to a node that does not know them, therefore only costs those.

const (
	confirmationLife = 250 * time.Millisecond // a little more than the time between two pings
	beatLife         = 350 * time.Millisecond // likewise, but the pings of two nodes may cross
	maxPulseDelay    = 250 * time.Millisecond // with slower responses (see Late), leases need every heartbeat
)

// The flags of a pulse, which describe its sender.
const (
	pulseYields = 1 << iota
	pulseLowOnSpace
)

// pulseContext marks a heartbeat that came in a pulse. Raft copies it to the response, which is not sent.
var pulseContext = []byte("pulse")

// beat is one group's part of a pulse. Each field is encoded as a uvarint.
type beat struct {
	group, term uint64
	from, to    uint64 // replica IDs
	leads       uint64 // 1 from a leader, else 0
	commit      uint64
	truncated   uint64
}

func (b *beat) fields() [7]*uint64 {
	return [...]*uint64{&b.group, &b.term, &b.from, &b.to, &b.leads, &b.commit, &b.truncated}
}

func (b *beat) appendTo(pulse []byte) []byte {
	for _, field := range b.fields() {
		pulse = binary.AppendUvarint(pulse, *field)
	}
	return pulse
}

// rest is a follower's record of its leader's last beat.
type rest struct {
	term, leader uint64
	until        time.Duration
	skipped      int // ticks since then
}

// Pulse returns the pulse for a node whose ping is being answered.
func (h *Host) Pulse(to uint64) []byte {
	pulse := make([]byte, 1, 16*len(h.order)+1)
	if h.yield || h.quarantined {
		pulse[0] |= pulseYields
	}
	if h.refusing != "" {
		pulse[0] |= pulseLowOnSpace
	}
	for _, g := range h.order {
		switch {
		case g.leading:
			pulse = g.appendHeartbeats(pulse, to)
		case g.node(g.rest.leader) == to && g.isResting(g.raft.BasicStatus()):
			confirmation := beat{group: uint64(g.id), term: g.rest.term, from: g.state.Replica, to: g.rest.leader}
			pulse = confirmation.appendTo(pulse)
		}
	}
	return pulse
}

// appendHeartbeats appends what raft would send to a node's replicas at the next tick.
func (g *group) appendHeartbeats(pulse []byte, node uint64) []byte {
	status := g.raft.BasicStatus()
	if status.RaftState != raft.StateLeader {
		return pulse
	}
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		if g.node(id) != node {
			return
		}
		heartbeat := beat{
			group: uint64(g.id), term: status.GetTerm(), from: g.state.Replica, to: id, leads: 1,
			commit: min(p.Match, status.GetCommit()), truncated: g.state.Truncated,
		}
		pulse = heartbeat.appendTo(pulse)
	})
	return pulse
}

// ReceivePulse handles another node's pulse. It drops the beats whose messages Receive would drop.
func (h *Host) ReceivePulse(from uint64, pulse []byte) {
	if h.suspects[from] {
		return
	}
	r := packed.Reader{Rest: pulse}
	flags := r.Byte()
	for len(r.Rest) > 0 {
		var b beat
		for _, field := range b.fields() {
			*field = r.Uvarint()
		}
		g := h.groups[uint32(b.group)]
		switch {
		case r.Bad || g == nil || b.to != g.state.Replica || g.node(b.from) != from:
		case b.leads != 0:
			g.receiveHeartbeat(from, b)
		case g.leading && b.term == g.term:
			g.lastResponse[b.from] = h.now
			g.confirmedUntil[b.from] = h.now + confirmationLife
			g.recordCondition(b.from, flags&pulseYields != 0, flags&pulseLowOnSpace != 0)
		}
	}
}

func (g *group) receiveHeartbeat(node uint64, b beat) {
	status := g.raft.BasicStatus()
	sameLeader := g.isResting(status) && b.term == g.rest.term && b.from == g.rest.leader
	if !sameLeader || b.commit > status.GetCommit() || b.truncated != g.leaderTruncated {
		g.host.Receive(node, g.id, &raftpb.Message{
			Type: raftpb.MsgHeartbeat.Enum(), Term: new(b.term), From: new(b.from), To: new(b.to),
			Commit: new(b.commit), Index: new(b.truncated), Context: pulseContext,
		})
		status = g.raft.BasicStatus()
	}
	if status.GetTerm() == b.term && status.Lead == b.from {
		g.rest = rest{term: b.term, leader: b.from, until: g.host.now + beatLife}
	}
}

func answersPulse(m *raftpb.Message) bool { return bytes.Equal(m.GetContext(), pulseContext) }

// isResting reports whether a follower has just had a beat from its current leader.
func (g *group) isResting(status raft.BasicStatus) bool {
	return g.host.now < g.rest.until && status.GetTerm() == g.rest.term && status.Lead == g.rest.leader
}

// tick advances raft's clock, unless pulses make that unnecessary.
func (g *group) tick() {
	if g.leading {
		if g.needsHeartbeats() {
			g.raft.Tick()
		}
		g.lastAtTick = g.log.last
		return
	}
	if g.host.holdsBack { // a follower's tick could start a campaign
		return
	}
	ticks := 1
	if g.term == g.rest.term && g.lead == g.rest.leader {
		if g.host.now < g.rest.until {
			g.rest.skipped++
			return
		}
		ticks += g.rest.skipped // the election timeout counts from the last beat
	}
	g.rest = rest{}
	for range ticks {
		g.raft.Tick()
	}
}

// needsHeartbeats reports whether pulses are not enough for a leader. Raft repeats lost appends and reads after a
// heartbeat, and times out transfers by its clock.
func (g *group) needsHeartbeats() bool {
	h := g.host
	needs := h.stopping || h.late >= maxPulseDelay || len(g.reads.sent) > 0 ||
		g.raft.BasicStatus().LeadTransferee != raft.None
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		keepsUp := p.State == tracker.StateReplicate && p.Match >= g.lastAtTick
		needs = needs || id != g.state.Replica && (!keepsUp || h.now >= g.confirmedUntil[id])
	})
	return needs
}

// Pulse returns the pulse to send with the response to a node's ping. Only the pong of Ping may call it.
func (e *Engine) Pulse(to uint64) []byte { return e.host.Pulse(to) }

// ReceivePulse queues another node's pulse.
func (e *Engine) ReceivePulse(from uint64, pulse []byte) {
	e.post(func() { e.host.ReceivePulse(from, pulse) })
}
