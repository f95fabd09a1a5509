package actors

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/notify"
	"muster/actors/presence"
	"muster/actors/row"
)

// transfers is what a shard owes to others, and what it has taken from them.
type transfers struct {
	open  map[uint64]*transfer
	order []uint64             // of open, ascending; those that are done go when they come first
	lines map[pair][]*transfer // the first has been sent, the others wait for its outcome

	held []*heldReply
	due  time.Time // when an urgent one may have to be sent again; zero: there is none

	floors map[uint32]row.Floor // of sources, as stored
	heard  map[uint32]row.Floor // as last heard, where that is higher
}

// pair names a line of transfers, whose order is kept.
type pair struct {
	from, to core.Actor
	lane     uint64 // instead of to, of a room
}

// lanes is how many transfers are on their way from one room to one shard, so that a large room stops nobody.
const lanes = 32

// transfer is one whose outcome is not known.
type transfer struct {
	seq    uint64
	shard  uint32 // it goes to
	stored row.StoredTransfer
	next   time.Time // when it is sent again
	wait   time.Duration
	held   *heldReply // nil: nobody waits for the outcome
}

const (
	firstRetry = 2 * time.Second
	lastRetry  = time.Minute

	urgentRetry = 150 * time.Millisecond // the first of one that is urgent
)

// urgent reports that a join or a match waits for a transfer. Others are sent again by the sweep.
func (t *transfer) urgent() bool {
	return slices.ContainsFunc([]string{t.stored.From.Kind, t.stored.To.Kind}, func(kind string) bool {
		return kind == seating.SeatsKind || kind == seating.QueueKind || kind == lobby.CodeKind
	})
}

func newTransfers() transfers {
	return transfers{
		open: map[uint64]*transfer{}, lines: map[pair][]*transfer{}, floors: map[uint32]row.Floor{},
		heard: map[uint32]row.Floor{},
	}
}

func (t *transfer) pair() pair {
	if t.stored.From.Kind == chat.RoomKind {
		return pair{from: t.stored.From, lane: uint64(t.shard)*lanes + digest(t.stored.To.User)%lanes}
	}
	return pair{from: t.stored.From, to: t.stored.To}
}

func (s *shardActor) newTransfer(seq uint64, stored row.StoredTransfer) *transfer {
	return &transfer{seq: seq, shard: homeShard(stored.To), stored: stored}
}

// addTransfer notes a transfer that will be committed.
func (s *shardActor) addTransfer(t *transfer) {
	s.transfers.open[t.seq] = t
	s.transfers.order = append(s.transfers.order, t.seq)
	s.node.stats.Transfers.Add(1)
}

// transmit sends a transfer that is committed, unless an earlier one of the same users is
// on its way.
func (s *shardActor) transmit(t *transfer, now time.Time) {
	p := t.pair()
	line := append(s.transfers.lines[p], t)
	if s.transfers.lines[p] = line; len(line) == 1 {
		s.sendTransfer(t, now)
	}
}

// lowestOpen is the lowest seq whose outcome is not known.
func (s *shardActor) lowestOpen() uint64 {
	o := s.transfers.order
	for len(o) > 0 && s.transfers.open[o[0]] == nil {
		o = o[1:]
	}
	if s.transfers.order = o; len(o) == 0 {
		return s.counters.Transfers + 1
	}
	return o[0]
}

func (s *shardActor) sendTransfer(t *transfer, now time.Time) {
	least := firstRetry
	if t.urgent() {
		least = urgentRetry
	}
	t.wait = min(max(2*t.wait, least), lastRetry)
	t.next = now.Add(t.wait)
	out := transferOut(s.shard, s.generation, t, s.lowestOpen())
	out.OriginGeneration, out.FloorGeneration = s.earlierGeneration(t), s.earlierGeneration(s.transfers.open[out.Floor])
	m := &link.Up{Shard: t.shard, Body: &link.Up_Transfer{Transfer: out}}
	if !s.node.toShard(m) { // nobody leads that shard now
		t.wait, t.next = 0, now
	}
	s.transfers.watch(t, now)
}

// earlierGeneration returns the generation in which t was created, or 0 if that is the current one or unknown.
func (s *shardActor) earlierGeneration(t *transfer) uint64 {
	if t == nil || t.stored.Generation == s.generation {
		return 0
	}
	return t.stored.Generation
}

// dedupeGeneration returns the generation that identifies a received transfer, together with its source and seq. That
// is the one in which it was created, so that it is recognized when a restored source sends it again.
//
// An earlier release raises the floor to the source's current generation even while older transfers are open. These
// then count as part of the floor's generation, which can repeat one but never drops one.
func (ts *transfers) dedupeGeneration(t *link.Transfer) uint64 {
	origin := cmp.Or(t.GetOriginGeneration(), t.GetGeneration())
	return min(max(origin, ts.floors[t.GetSource()].Generation), t.GetGeneration())
}

// watch has the shard's timer look at a transfer that is urgent. It looks at all, and so not too often.
func (ts *transfers) watch(t *transfer, now time.Time) {
	if t.urgent() && ts.due.IsZero() {
		ts.due = now.Add(urgentRetry)
	}
}

// retryTransfers sends again what has had no answer: all, or those that are urgent.
func (s *shardActor) retryTransfers(now time.Time, all bool) {
	s.transfers.due = time.Time{}
	for _, line := range s.transfers.lines {
		if t := line[0]; (all || t.urgent()) && !now.Before(t.next) {
			s.sendTransfer(t, now)
		} else {
			s.transfers.watch(t, now)
		}
	}
}

// takeOutcome takes an outcome. Any is final but MOVING: the transfer came to a node that does not lead.
func (s *shardActor) takeOutcome(m *link.TransferDone, now time.Time) {
	t := s.transfers.open[m.GetSeq()]
	if m.GetSource() != s.shard || m.GetGeneration() != s.generation || t == nil {
		return
	}
	p := t.pair()
	line := s.transfers.lines[p]
	if len(line) == 0 || line[0] != t {
		return // it has not been sent
	}
	if m.GetCode() == link.Code_MOVING {
		t.wait, t.next = 0, now
		return
	}
	limit := m.GetCode() == link.Code_LIMIT && !s.notedUntold(t)
	if limit && !s.canRefuse(t, now) {
		t.wait, t.next = 0, now
		return
	}
	if m.GetCode() != link.Code_OK && m.GetCode() != link.Code_LIMIT {
		s.node.cfg.Logger.Warn("transfer refused", "shard", s.shard, "to", t.shard, "code", m.GetCode())
	}
	delete(s.transfers.open, t.seq)
	s.obsolete = append(s.obsolete, Write{Key: row.TransferKey(t.seq)})
	s.node.stats.Transfers.Add(-1)
	s.giveOutcome(t, limit, now)
	if line = line[1:]; len(line) == 0 {
		delete(s.transfers.lines, p)
		return
	}
	s.transfers.lines[p] = line
	s.sendTransfer(line[0], now)
}

// takeTransfer takes one from another shard: once, and in the user's turn.
func (s *shardActor) takeTransfer(m *link.Up, now time.Time) {
	t := m.GetTransfer()
	of := core.Actor{Kind: t.GetKind(), Key: core.Key{App: t.GetApp(), User: t.GetUser()}}
	generation := s.transfers.dedupeGeneration(t)
	in, told := transferInput(t, generation), toldInput(t)
	if (in == nil) == (told == nil) || !s.holds(of.Key, placeOf(of.Kind)) || t.GetSource() >= link.Shards {
		s.node.stats.Malformed.Add(1)
		s.node.toShard(outcome(t, link.Code_BAD_REQUEST))
		return
	}
	key := row.TakenKey(t.GetSource(), generation, t.GetSeq())
	if _, coming := s.uncommittedRows[string(key)]; coming {
		return // its outcome follows the commit
	}
	taken, known, err := s.get(key)
	switch below := s.belowFloor(t, generation); {
	case err != nil:
		s.must(err)
	case known || below:
		s.node.toShard(outcome(t, link.Code(row.DecodeTaken(taken))))
		return
	}
	if told != nil {
		s.tellOwn(of, told, m, now)
	} else if code, _ := s.admit(in); code == link.Code_OK { // else it will come again
		s.step(presence.Deliver{Key: of.Key, In: in}, m, now)
	}
}

// belowFloor reports that a transfer is an old one that comes once more; and notes how far
// its source is.
func (s *shardActor) belowFloor(t *link.Transfer, generation uint64) bool {
	was := s.transfers.floors[t.GetSource()]
	old := higher(was, row.Floor{Generation: generation, Seq: t.GetSeq()})
	f := row.Floor{Generation: cmp.Or(t.GetFloorGeneration(), t.GetGeneration()), Seq: t.GetFloor()}
	if higher(f, was) && higher(f, s.transfers.heard[t.GetSource()]) {
		s.transfers.heard[t.GetSource()] = f
	}
	return old
}

func higher(f, than row.Floor) bool {
	return f.Generation > than.Generation || f.Generation == than.Generation && f.Seq > than.Seq
}

// raiseFloors forgets what has been taken and cannot come again.
func (s *shardActor) raiseFloors() {
	for source, f := range s.transfers.heard {
		s.transfers.floors[source] = f
		s.obsolete = append(s.obsolete, row.TakenBelow(source, f.Generation, f.Seq).Delete(),
			Write{Key: row.FloorKey(source), Value: row.EncodeFloor(f)})
		delete(s.transfers.heard, source)
	}
}

// outcome answers a transfer.
func outcome(t *link.Transfer, code link.Code) *link.Up {
	return &link.Up{Shard: t.GetSource(), Body: &link.Up_TransferDone{TransferDone: &link.TransferDone{
		Source: t.GetSource(), Generation: t.GetGeneration(), Seq: t.GetSeq(), Code: code}}}
}

// toShard carries a message to a shard wherever it is open; false if that is not known. It may get lost.
func (n *Node) toShard(m *link.Up) bool {
	switch {
	case m.Shard >= link.Shards:
	case n.terms[m.Shard].Load() != 0:
		n.post(m.Shard, m)
	case n.cfg.Route == nil:
		return false
	default:
		if err := n.cfg.Route(m.Shard, m); err != nil {
			n.cfg.Logger.Debug("not routed", "shard", m.Shard, "error", err)
			return false
		}
	}
	return true
}

// transferOut is a transfer as a message.
func transferOut(source uint32, generation uint64, t *transfer, floor uint64) *link.Transfer {
	from, to := t.stored.From, t.stored.To
	m := &link.Transfer{
		Source: source, Generation: generation, Seq: t.seq, App: to.App, User: to.User, Kind: to.Kind,
		From: from.User, FromKind: from.Kind, At: toMs(t.stored.At), Floor: floor,
	}
	switch w := t.stored.What.(type) {
	case presence.Handshake:
		m.What, m.Serial = &link.Transfer_Contact{Contact: uint32(w.Stanza)}, w.Serial
	case presence.BlockedBy:
		m.What = &link.Transfer_BlockedBy{BlockedBy: w.On}
	case presence.NotifyWhen:
		m.What = &link.Transfer_NotifyWhen{
			NotifyWhen: &link.NotifyWhen{
				User: w.User, TtlMs: w.TTL.Milliseconds(), End: w.End, Hidden: uint32(w.Hidden),
			},
		}
	case presence.Publish:
		m.What = &link.Transfer_Publish{Publish: &link.Publish{Type: uint32(w.Type), Sender: w.Sender, Id: w.ID[:],
			ClientId: w.ClientID, Body: w.Body,
			Class: uint32(w.Class), TtlMs: w.TTL.Milliseconds(), Collapse: w.Collapse, AnyDevice: w.AnyDevice}}
	case presence.Erased:
		m.What = &link.Transfer_Erased{Erased: true}
	case nil:
		m.What = &link.Transfer_Told{Told: t.stored.Told}
	}
	return m
}

// transferInput is a transfer as an input; nil if it says nothing.
func transferInput(t *link.Transfer, generation uint64) presence.Input {
	in := presence.TransferIn{
		Source: t.GetSource(), Generation: generation, Seq: t.GetSeq(), From: t.GetFrom(), At: unixMs(t.GetAt()),
	}
	switch w := t.GetWhat().(type) {
	case *link.Transfer_Contact:
		in.What = presence.Handshake{Stanza: enum[presence.ContactStanza](w.Contact), Serial: t.GetSerial()}
	case *link.Transfer_BlockedBy:
		in.What = presence.BlockedBy{On: w.BlockedBy}
	case *link.Transfer_NotifyWhen:
		in.What = notifyWhen(w.NotifyWhen)
	case *link.Transfer_Publish:
		p := publish(w.Publish)
		if p == nil {
			return nil
		}
		p.Type = enum[presence.EntryType](w.Publish.GetType())
		in.What = *p
	case *link.Transfer_Erased:
		in.What = presence.Erased{}
	case *link.Transfer_Told:
		fromLobby, _ := lobby.Codes.DecodeMessage(w.Told).(*seating.Message)
		if m, says := fromLobby.GetWhat().(*seating.Message_Joinable); says {
			in.What = presence.Joinable{On: m.Joinable}
			break
		}
		if t.GetKind() != "" || t.GetFromKind() != notify.TokenKind {
			return nil
		}
		fromToken, _ := notify.Tokens.DecodeMessage(w.Told).(*notify.Message)
		in.What = presence.TokenTaken{Since: fromToken.GetHolds()}
	default:
		return nil
	}
	return in
}
