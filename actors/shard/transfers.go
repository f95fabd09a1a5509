package shard

import (
	"cmp"
	"time"

	"github.com/cespare/xxhash/v2"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/row"
)

// transfers delivers changes to actors of other shards exactly once.
//
// A transfer is a row of its source shard until the target has answered, and is sent only after that row is committed.
// Each line has one transfer in flight, which keeps its order. The target stores which transfers it has applied, and
// forgets them only below a floor under which the source has all outcomes. Duplicates and delays are therefore
// harmless.
type transfers struct {
	shard  *Shard
	open   map[uint64]*Transfer // those without an outcome
	order  []uint64             // the keys of open, ascending; finished ones are removed when they reach the front
	lines  map[line][]*Transfer // committed transfers; the first of each line has been sent, or waits below
	fanOut fanOut
	bulk   fanOut
	paced  paced
	held   []*HeldReply
	due    time.Time // when urgent transfers are checked next; zero if there are none

	floors map[uint32]row.Floor // by source, as stored
	heard  map[uint32]row.Floor // higher floors that are not stored yet

	postponed postponed
	ignored   ignored
}

// line identifies a sequence of transfers that keep their order.
type line struct {
	from, to domain.Actor
	lane     uint64 // replaces to for KindSpec.FanOut; see chooseLine
}

// lanes limits the transfers in flight from one actor to one shard, so that a large fan-out delays no others.
const lanes = 32

// Transfer is an outgoing transfer whose outcome is not known yet.
type Transfer struct {
	From, To domain.Actor
	Content  *row.Transfer
	Held     *HeldReply // the reply to the command that caused it, if that waits for the outcome

	seq       uint64
	target    uint32 // shard
	urgent    bool
	fanOut    bool
	patient   bool
	bulk      bool // see Proposal.MarkBulk
	unhurried bool // see kernel.Message.Unhurried; the next leader does not know it
	queued    bool // it waits in paced
	committed bool // it is on its line
	lazy      bool // it was last sent with link.Transfer.Lazy, and counts in Node.lazyTransfers
	line      line
	group     *transferGroup // nil if it has a row of its own
	next      time.Time      // when it is sent again
	wait      time.Duration
	awaitedBy []*HeldReply // the replies that wait for it as part of a Hop
}

const (
	firstRetry  = 2 * time.Second // by the sweep
	lastRetry   = time.Minute
	urgentRetry = 150 * time.Millisecond // the first retry of an urgent transfer, by the timer
)

// TransferWork returns what the proposal's transfers cost; see link.WorkPerTransfer.
func (p *Proposal) TransferWork() int { return link.WorkPerTransfer * len(p.transfers) }

// Digest returns the hash that is stored to compare requests, and that spreads transfers over lanes.
func Digest(s string) uint64 { return xxhash.Sum64String(s) }

// chooseLine returns the line on which a transfer follows all earlier ones between the same two actors. A patient one
// needs no lane, because it is paced. It joins its lane only to follow what is there, such as the message that adds a
// room to the same user's list.
func (ts *transfers) chooseLine(t *Transfer) line {
	own := line{from: t.From, to: t.To}
	if !t.fanOut {
		return own
	}
	lane := line{from: t.From, lane: uint64(t.target)*lanes + Digest(t.To.ID)%lanes}
	if t.patient && (len(ts.lines[own]) > 0 || len(ts.lines[lane]) == 0) {
		return own
	}
	return lane
}

// QueuedTransfers returns how many committed transfers between two actors have no outcome yet.
func (s *Shard) QueuedTransfers(from, to domain.Actor) int {
	return len(s.transfers.lines[line{from: from, to: to}])
}

// AnyOpenTransfer reports whether a transfer that was proposed and has no outcome yet satisfies a condition.
func (s *Shard) AnyOpenTransfer(satisfies func(*Transfer) bool) bool {
	for _, t := range s.transfers.open {
		if satisfies(t) {
			return true
		}
	}
	return false
}

// LastTransfer returns the sequence number of the last transfer that was proposed.
func (s *Shard) LastTransfer() uint64 { return s.Storage.counters.Transfers }

// TransfersDone reports whether all transfers up to a sequence number have their outcomes.
func (s *Shard) TransfersDone(seq uint64) bool { return s.transfers.lowestOpen() > seq }

// load reads the open transfers and the floors when a term begins. It returns the transfers, in order.
func (ts *transfers) load(s *Shard) (inherited []*Transfer) {
	*ts = transfers{shard: s, open: map[uint64]*Transfer{}, lines: map[line][]*Transfer{},
		floors: map[uint32]row.Floor{}, heard: map[uint32]row.Floor{}}
	s.Storage.MustScan(row.Transfers(), func(key, v []byte) bool {
		seq, err := row.ParseSeq(key)
		stored, bad := row.DecodeTransfers(v)
		s.Must(cmp.Or(err, bad))
		for _, t := range ts.newGroup(seq, stored) {
			ts.add(t)
			inherited = append(inherited, t)
		}
		return true
	})
	s.Storage.MustScan(row.Floors(), func(key, v []byte) bool {
		source, err := row.ParseFloor(key)
		floor, bad := row.DecodeFloor(v)
		s.Must(cmp.Or(err, bad))
		ts.floors[source] = floor
		return true
	})
	return inherited
}

// abandon answers the held replies when the term ends. The next leader continues the transfers.
func (ts *transfers) abandon(s *Shard) {
	for _, h := range ts.held {
		if !h.answered() {
			s.out.sendEvenIfCut(Sender(h.Command), unknownOutcome(h.Reply))
		}
	}
	for _, t := range ts.open {
		ts.setLazy(t, false)
	}
	s.Stats.Transfers.Add(-int64(len(ts.open)))
	s.node.endTurn(s.ID)
	*ts = transfers{}
}

func (ts *transfers) newTransfer(seq uint64, m *row.Transfer) *Transfer {
	from, to := ts.shard.kindNamed(m.FromKind), ts.shard.kindNamed(m.ToKind)
	return &Transfer{
		From: domain.Actor{Kind: m.FromKind, Key: domain.Key{App: m.App, ID: m.From}},
		To:   domain.Actor{Kind: m.ToKind, Key: domain.Key{App: m.App, ID: m.To}}, Content: m,
		seq: seq, target: link.ShardOf(m.App, to.Placement, m.To), urgent: from.Urgent || to.Urgent,
		fanOut: from.FanOut, patient: from.FanOut && to.Patient,
	}
}

// add records a transfer that has been proposed.
func (ts *transfers) add(t *Transfer) {
	ts.open[t.seq], ts.order = t, append(ts.order, t.seq)
	ts.shard.Stats.Transfers.Add(1)
}

// appendToLine puts a committed transfer on its line, and reports whether it is the first.
func (ts *transfers) appendToLine(t *Transfer) bool {
	t.line = ts.chooseLine(t)
	queued := append(ts.lines[t.line], t)
	ts.lines[t.line], t.committed = queued, true
	return len(queued) == 1
}

// lowestOpen returns the lowest sequence number without an outcome.
func (ts *transfers) lowestOpen() uint64 {
	for len(ts.order) > 0 && ts.open[ts.order[0]] == nil {
		ts.order = ts.order[1:]
	}
	if len(ts.order) == 0 {
		return ts.shard.Storage.counters.Transfers + 1
	}
	return ts.order[0]
}

// send sends a transfer and asks for its outcome at once.
func (ts *transfers) send(t *Transfer, now time.Time) {
	ts.setLazy(t, false)
	ts.transmit(t, now)
}

func (ts *transfers) transmit(t *Transfer, now time.Time) {
	s, least := ts.shard, firstRetry
	if t.urgent {
		least = urgentRetry
	}
	t.wait = min(max(2*t.wait, least), lastRetry)
	t.next, t.queued = now.Add(t.wait), false
	floor := ts.lowestOpen()
	m := &link.Transfer{
		Source: s.ID, Generation: s.generation, Seq: t.seq, App: t.To.App, User: t.To.ID, Kind: t.To.Kind,
		From: t.From.ID, FromKind: t.From.Kind, At: t.Content.At, Floor: floor, Lazy: t.lazy,
		OriginGeneration: ts.earlierGeneration(t), FloorGeneration: ts.earlierGeneration(ts.open[floor]),
	}
	if message, ok := t.Content.What.(*row.Transfer_ActorMessage); ok {
		m.What = &link.Transfer_ActorMessage{ActorMessage: message.ActorMessage}
	} else {
		s.kindNamed(t.To.Kind).EncodeTransfer(t.Content, m)
	}
	if !s.node.route(&link.Up{Shard: t.target, Body: &link.Up_Transfer{Transfer: m}}) { // the target has no leader
		t.wait, t.next = 0, now
	}
	ts.scheduleRetry(t, now)
}

// earlierGeneration returns the generation in which t was created, or 0 if that is the current one or unknown.
func (ts *transfers) earlierGeneration(t *Transfer) uint64 {
	if t == nil || t.Content.Generation == ts.shard.generation {
		return 0
	}
	return t.Content.Generation
}

// scheduleRetry sets the timer for an urgent transfer. A retry visits all lines, so the timer is never moved up.
func (ts *transfers) scheduleRetry(t *Transfer, now time.Time) {
	if t.urgent && ts.due.IsZero() {
		ts.due = now.Add(urgentRetry)
	}
}

// retry sends the unanswered transfers that are due again: all of them, or only the urgent ones.
func (ts *transfers) retry(now time.Time, all bool) {
	ts.continueFanOut(now) // first, so that no transfer is both overdue there and due here
	ts.due = time.Time{}
	for _, queued := range ts.lines {
		if t := queued[0]; (all || t.urgent) && !t.queued && !now.Before(t.next) {
			ts.send(t, now)
		} else {
			ts.scheduleRetry(t, now)
		}
	}
}

// applyOutcome finishes a transfer. Every outcome is final except MOVING, from a node that does not lead the target.
func (ts *transfers) applyOutcome(m *link.TransferDone, now time.Time) {
	s, t := ts.shard, ts.open[m.GetSeq()]
	if m.GetSource() != s.ID || m.GetGeneration() != s.generation || t == nil {
		return
	}
	defer ts.continueFanOut(now)
	l, sender := t.line, s.kindNamed(t.From.Kind)
	queued := ts.lines[l]
	if len(queued) == 0 || queued[0] != t {
		return // it has not been sent
	}
	rejected := m.Code == link.Code_LIMIT && (sender.IgnoreLimit == nil || !sender.IgnoreLimit(t))
	if m.Code == link.Code_MOVING || rejected && (!s.Storage.admitsReserve() || s.Parked(t.From, now)) {
		t.wait, t.next = 0, now // a retry yields the rejection again when the sender can take it
		return
	}
	if m.Code != link.Code_OK && m.Code != link.Code_LIMIT {
		s.Config.Logger.Warn("transfer refused", "shard", s.ID, "to", t.target, "code", m.Code)
	}
	delete(ts.open, t.seq)
	ts.setLazy(t, false)
	ts.deleteRow(t)
	s.Stats.Transfers.Add(-1)
	if rejected {
		sender.Rejected(t, now)
	}
	if t.Held != nil {
		ts.countDown(t.Held)
	}
	for _, h := range t.awaitedBy {
		ts.countDown(h)
	}
	if queued = queued[1:]; len(queued) == 0 {
		delete(ts.lines, l)
		return
	}
	ts.lines[l] = queued
	ts.sendFirst(queued[0], now)
}

func (st *Storage) admitsReserve() bool {
	code, _ := st.Admit(NeedsReserve)
	return code == link.Code_OK
}
