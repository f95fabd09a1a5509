package bootstrap

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	pledgeTimeout = 5 * time.Second        // how long an initiator waits for all pledges
	askEvery      = 500 * time.Millisecond // between messages to a node that has not replied
	settleTime    = 500 * time.Millisecond // how long the N smallest nodes must stay the same
	minRetryDelay = time.Second            // the minimum delay between two attempts
	retryJitter   = 2 * time.Second        // the maximum random delay added to that
	maxHeard      = 256
)

// Node is a node as gossip reports it.
type Node struct {
	ID      uint64
	Name    string
	Expect  int
	Cluster string // "" until the node is initialized
}

// Decision is whether this node bootstraps a cluster or joins one.
type Decision struct {
	Bootstrap bool
	Cluster   string    // the cluster to bootstrap, or the one to join if it is already known
	BornAt    time.Time // the bootstrap time, in whole milliseconds; stable across restarts
}

type party struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
}

// state is the persistent state of a node.
type state struct {
	Format  int               `json:"format"`
	Node    uint64            `json:"node"`
	Number  uint64            `json:"number"`            // of the current or next attempt; earlier ones are abandoned
	Attempt *attempt          `json:"attempt,omitempty"` // this node's own attempt
	Pledge  *pledge           `json:"pledge,omitempty"`
	Heard   map[uint64]uint64 `json:"heard,omitempty"` // node → its highest attempt number; at most maxHeard
}

type attempt struct {
	Cluster string  `json:"cluster"`
	Parties []party `json:"parties"` // this node first
	BornAt  int64   `json:"born_at"` // Unix ms; nonzero once the attempt has won
}

type pledge struct {
	Cluster string `json:"cluster"`
	To      party  `json:"to"`
	Number  uint64 `json:"number"`
}

// message announces that From has abandoned its attempts before Number. If Cluster is set, it also requests a pledge.
type message struct {
	From    party  `json:"from"`
	To      uint64 `json:"to"`
	Number  uint64 `json:"number"`
	Cluster string `json:"cluster,omitempty"`
	Expect  int    `json:"expect"`
}

type reply struct {
	From    uint64 `json:"from"`
	Number  uint64 `json:"number"`
	Cluster string `json:"cluster,omitempty"`
	Pledged bool   `json:"pledged"`
	Reason  string `json:"reason,omitempty"` // why the pledge was refused
}

// machine is the protocol's state machine. If a step asks for a save, the caller must persist the state before it acts
// on the step's other results.
type machine struct {
	self   Node
	newID  func() string
	random func(time.Duration) time.Duration // returns a duration in [0, d)
	state  state

	decided bool
	granted map[uint64]bool // the nodes that pledged to the current attempt
	refusal string          // why a node refused the last attempt
	begun   time.Time       // when this process started or resumed the attempt
	retryAt time.Time       // no attempt starts before this time
	seen    []party         // the N smallest visible nodes
	seenAt  time.Time
	sentAt  map[uint64]time.Time
	acked   map[uint64]uint64 // node → the highest attempt number that it acknowledged
}

// effect is the result of a tick.
type effect struct {
	save     bool
	sends    []message
	decision *Decision
}

func newMachine(now time.Time, self Node, s state, newID func() string,
	random func(time.Duration) time.Duration) *machine {
	m := &machine{self: self, newID: newID, random: random, state: s, acked: map[uint64]uint64{}}
	m.resetAttempt(now)
	return m
}

func (m *machine) resetAttempt(now time.Time) {
	m.begun, m.refusal = now, ""
	m.granted, m.sentAt = map[uint64]bool{m.self.ID: true}, map[uint64]time.Time{}
}

func (m *machine) me() party { return party{m.self.ID, m.self.Name} }

// tick advances the machine, given the time and the nodes that gossip reports. Call it at least every 500 ms.
func (m *machine) tick(now time.Time, visible []Node) (e effect) {
	for _, n := range visible {
		if n.ID != m.self.ID && n.Cluster != "" {
			m.decided = true
			e.decision = &Decision{Cluster: n.Cluster}
			return e
		}
	}
	if m.state.Attempt == nil && m.state.Pledge == nil {
		e.save = m.initiate(now, visible)
	}
	if a := m.state.Attempt; a != nil && a.BornAt == 0 {
		switch {
		case len(m.granted) == len(a.Parties):
			a.BornAt, e.save = max(now.UnixMilli(), 1), true
		case m.refusal != "" || now.Sub(m.begun) >= pledgeTimeout:
			m.abandon(now)
			e.save = true
		}
	}
	if a := m.state.Attempt; a != nil && a.BornAt != 0 {
		m.decided = true
		e.decision = &Decision{Bootstrap: true, Cluster: a.Cluster, BornAt: time.UnixMilli(a.BornAt)}
		return e
	}
	e.sends = m.dueMessages(now, visible)
	return e
}

// initiate starts an attempt if this node should be the initiator.
func (m *machine) initiate(now time.Time, visible []Node) (save bool) {
	parties := m.parties(visible)
	if !slices.Equal(parties, m.seen) {
		m.seen, m.seenAt = parties, now
	}
	if len(parties) < m.self.Expect || parties[0].ID != m.self.ID || now.Before(m.retryAt) ||
		now.Sub(m.seenAt) < settleTime {
		return false
	}
	m.state.Attempt = &attempt{Cluster: m.newID(), Parties: parties}
	m.state.Pledge = &pledge{m.state.Attempt.Cluster, m.me(), m.state.Number}
	m.resetAttempt(now)
	return true
}

// parties returns the N smallest eligible nodes by ID, chosen from this node and the visible ones.
func (m *machine) parties(visible []Node) []party {
	out := []party{m.me()}
	for _, n := range visible {
		if n.ID != m.self.ID && n.Cluster == "" && n.Expect == m.self.Expect {
			out = append(out, party{n.ID, n.Name})
		}
	}
	slices.SortFunc(out, func(a, b party) int { return cmp.Compare(a.ID, b.ID) })
	out = slices.CompactFunc(out, func(a, b party) bool { return a.ID == b.ID })
	return out[:min(len(out), m.self.Expect)]
}

// abandon abandons the current attempt. Once that is saved, the attempt can never win.
func (m *machine) abandon(now time.Time) {
	m.state.Attempt, m.state.Pledge = nil, nil
	m.state.Number++
	m.retryAt = now.Add(minRetryDelay + m.random(retryJitter))
}

// dueMessages returns the messages to send now: pledge requests, and releases for nodes that may be pledged to an
// abandoned attempt.
func (m *machine) dueMessages(now time.Time, visible []Node) (out []message) {
	for _, n := range visible {
		if at, ok := m.sentAt[n.ID]; n.ID == m.self.ID || ok && now.Sub(at) < askEvery {
			continue
		}
		msg := message{From: m.me(), To: n.ID, Number: m.state.Number, Expect: m.self.Expect}
		if a := m.state.Attempt; a != nil && !m.granted[n.ID] && a.has(n.ID) {
			msg.Cluster = a.Cluster
		}
		if msg.Cluster != "" || m.acked[n.ID] < m.state.Number {
			m.sentAt[n.ID] = now
			out = append(out, msg)
		}
	}
	return out
}

func (a *attempt) has(id uint64) bool {
	return slices.ContainsFunc(a.Parties, func(p party) bool { return p.ID == id })
}

// handleMessage returns the reply to a message. If save is true, the caller must persist the state before it sends the
// reply.
func (m *machine) handleMessage(msg message) (r reply, save bool) {
	r = reply{From: m.self.ID, Number: msg.Number, Cluster: msg.Cluster}
	switch heard := m.state.Heard[msg.From.ID]; {
	case msg.To != m.self.ID || msg.From.ID == m.self.ID:
		return reply{From: m.self.ID, Reason: fmt.Sprintf("it is node %d", m.self.ID)}, false
	case msg.Number < heard:
		r.Reason = "the attempt was abandoned"
		return r, false
	case msg.Number > heard:
		m.recordNumber(msg)
		save = true
	}
	if msg.Cluster == "" {
		return r, save
	}
	p := m.state.Pledge
	switch {
	case m.self.Cluster != "":
		r.Reason = "it belongs to cluster " + m.self.Cluster
	case m.decided:
		r.Reason = "it has already chosen a cluster"
	case msg.Expect != m.self.Expect:
		r.Reason = fmt.Sprintf("it was started with --expect %d", m.self.Expect)
	case p == nil:
		m.state.Pledge = &pledge{msg.Cluster, msg.From, msg.Number}
		r.Pledged, save = true, true
	case p.Cluster != msg.Cluster:
		r.Reason = fmt.Sprintf("it already agreed to form cluster %s with node %s", p.Cluster, p.To.Name)
	default:
		r.Pledged = true
	}
	return r, save
}

// recordNumber records a node's new attempt number, which releases any pledge to an earlier attempt of that node.
func (m *machine) recordNumber(msg message) {
	if len(m.state.Heard) >= maxHeard {
		clear(m.state.Heard) // a delayed message may then bind this node again, until its sender's next one
	}
	if m.state.Heard == nil {
		m.state.Heard = map[uint64]uint64{}
	}
	m.state.Heard[msg.From.ID] = msg.Number
	if p := m.state.Pledge; p != nil && p.To.ID == msg.From.ID && p.Number < msg.Number {
		m.state.Pledge = nil
	}
}

// handleReply records a reply. The next tick acts on it.
func (m *machine) handleReply(r reply) {
	m.acked[r.From] = max(m.acked[r.From], r.Number)
	a := m.state.Attempt
	if a == nil || r.Cluster != a.Cluster || !a.has(r.From) {
		return
	}
	if r.Pledged {
		m.granted[r.From] = true
		return
	}
	m.refusal = fmt.Sprintf("node %d: %s", r.From, r.Reason)
	for _, p := range a.Parties {
		if p.ID == r.From {
			m.refusal = fmt.Sprintf("%s: %s", p.Name, r.Reason)
		}
	}
}

// describeWait describes what this node is waiting for, for the log.
func (m *machine) describeWait(visible []Node) string {
	if a := m.state.Attempt; a != nil {
		var left []string
		for _, p := range a.Parties {
			if !m.granted[p.ID] {
				left = append(left, p.Name)
			}
		}
		return fmt.Sprintf("asking %s to form cluster %s", strings.Join(left, ", "), a.Cluster)
	}
	if p := m.state.Pledge; p != nil {
		text := fmt.Sprintf("agreed to form cluster %s with node %s (%d)", p.Cluster, p.To.Name, p.To.ID)
		if !slices.ContainsFunc(visible, func(n Node) bool { return n.ID == p.To.ID }) {
			text += ", which is unreachable"
		}
		return text
	}
	var names []string
	for _, p := range m.parties(visible) {
		names = append(names, p.Name)
	}
	text := fmt.Sprintf("found %d of %d expected empty nodes: %s",
		len(names), m.self.Expect, strings.Join(names, ", "))
	if m.refusal != "" {
		text += "; the last attempt was rejected by " + m.refusal
	}
	return text
}
