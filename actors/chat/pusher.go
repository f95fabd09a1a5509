package chat

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/clients/wire"
)

// Pusher decides on the pushes of one user, in the user's shard. Rooms tell it what the user has not read.
type Pusher struct {
	head PusherHead
	idle
}

// Kinds of the rows of a pusher, beside its head.
const (
	OfNote     = 'n' // by collapse key
	OfDecision = 'D' // a ring
)

const (
	keptDecisions = 20
	pushesAtOnce  = 8   // events of one step, so that it is one proposal
	notesAtOnce   = 200 // that it changes
)

// NoteRow is there while a pusher knows something of a room, or of the outbox.
func NoteRow(about string) core.Row { return core.Row{Kind: OfNote, ID: about} }

func decisionRow(n uint64) core.Row { return core.Row{Kind: OfDecision, Offset: n % keptDecisions} }

// RestorePusher makes a pusher. Each step reads its head anew: an erasure removes that from under it.
func RestorePusher(string, core.Rows, uint64) Actor { return &Pusher{} }

// Alarm is when a pusher looks again at what it holds back, Unix ms; 0: nothing waits.
func Alarm(rows core.Rows) int64 {
	head := &PusherHead{}
	rows.Get(headRow(), head)
	return head.Alarm
}

// Deadline implements Actor. A pusher that waits stays, and is on time.
func (p *Pusher) Deadline() (time.Time, bool) {
	if p.head.Alarm != 0 {
		return time.UnixMilli(p.head.Alarm), true
	}
	return p.idle.Deadline()
}

// Idle implements Actor.
func (p *Pusher) Idle(now time.Time) bool { return p.head.Alarm == 0 && p.idle.Idle(now) }

// Step implements Actor. Without Input.Reach the user is being erased, and its rows with it.
func (p *Pusher) Step(now time.Time, in *Input, rows core.Rows) (out Output) {
	p.use(now, in)
	if p.head.Reset(); in.Reach == nil {
		return out
	}
	rows.Get(headRow(), &p.head)
	s := pushStep{Pusher: p, now: now.UnixMilli(), in: in, rows: rows, out: &out, counts: map[string]uint64{}}
	switch {
	case in.Due:
		s.due()
	case in.Told.GetOutbox():
		s.next = p.head.Alarm
		s.look(wire.OutboxKey, in.Reach.Outbox)
	case in.Told.GetUnread() != nil:
		s.next = p.head.Alarm
		s.look(in.From, in.Told.GetUnread())
	}
	s.finish()
	return out
}

// pushStep is one input under way.
type pushStep struct {
	*Pusher
	now  int64 // Unix ms
	in   *Input
	rows core.Rows
	out  *Output

	next   int64             // when to look again
	counts map[string]uint64 // unread, of the notes that were looked at
}

func (s *pushStep) eachNote(visit func(about string, n *Note)) {
	s.rows.Each(NoteRow(""), NoteRow("\xff"), func(at core.Row, read func(proto.Message)) bool {
		n := &Note{}
		read(n)
		visit(at.ID, n)
		return true
	})
}

// due decides again on all that waits.
func (s *pushStep) due() {
	s.eachNote(func(about string, n *Note) {
		switch {
		case len(s.out.Pushes) >= pushesAtOnce || len(s.out.Puts) >= notesAtOnce:
			s.next = s.now + 1
		case about == wire.OutboxKey:
			s.update(about, n, s.in.Reach.Outbox)
		default:
			s.update(about, n, nil)
		}
	})
}

func (s *pushStep) look(about string, news *Unread) {
	n := &Note{}
	if s.rows.Get(NoteRow(about), n) || news.GetLast() != nil {
		s.update(about, n, news)
	}
}

// update takes news, if there is any, decides, and stores what that has changed of a note.
func (s *pushStep) update(about string, n *Note, news *Unread) {
	was := proto.CloneOf(n)
	if news != nil {
		s.take(about, n, proto.CloneOf(news))
	}
	var kept *Kept
	if about != wire.OutboxKey && n.waiting() != nil {
		if kept = new(Kept); !s.in.Reach.List.Get(keptRow(about), kept) { // closed, or left while this was on its way
			s.take(about, n, &Unread{Epoch: n.Unread.Epoch})
		}
	}
	s.counts[about] = n.Unread.Count
	if t := n.waiting(); t == nil || !s.holds(about, kept, n, t) {
		n.close()
	}
	if n.Unread.Count == 0 { // all that is left is when the next push may come
		if s.now >= n.PushedAt+pushEvery {
			s.out.Puts = append(s.out.Puts, core.Put{Row: NoteRow(about)})
			return
		}
		s.next = core.Earlier(s.next, n.PushedAt+pushEvery)
	}
	if !proto.Equal(n, was) {
		s.out.Puts = append(s.out.Puts, core.Put{Row: NoteRow(about), Value: n})
	}
}

// take replaces what is known to be unread, and takes back what that leaves out.
func (s *pushStep) take(about string, n *Note, news *Unread) {
	old, waited, void := n.Unread, n.waiting(), news.void
	if n.Unread = news; old.GetEpoch() != news.Epoch {
		n.Decided, void = 0, func(uint64) string { return "gone" }
	}
	if why := void(waited.GetOffset()); waited != nil && why != "" {
		s.log(about, waited.Offset, dropped, why)
		n.Why = ""
	}
	if why := void(n.Shown); n.Shown != 0 && why != "" {
		s.log(about, n.Shown, cancelled, why)
		e := s.event(about, n, n.Shown)
		e.Epoch, e.Reason, n.Shown = wire.EpochWord(old.Epoch), why, 0
	}
	news.Deleted = nil
}

// holds decides on a message, and reports that it waits on.
func (s *pushStep) holds(about string, kept *Kept, n *Note, t *Teaser) bool {
	n.Since = cmp.Or(n.Since, s.now)
	v := s.in.Reach.decide(s.now, kept, n, t)
	if v.why != n.Why {
		s.log(about, t.Offset, v.what, v.why)
	}
	n.Why, s.next = v.why, core.Earlier(s.next, v.until)
	if v.what == pushed {
		n.Shown, n.PushedAt = t.Offset, s.now
		e := s.event(about, n, t.Offset)
		e.From, e.Preview, e.Mention = t.From, t.Preview, t.Mention
		e.Class, e.ClientID, e.ExpiresAt = cmp.Or(t.Class, "normal"), t.ClientId, t.Expires
	}
	return v.what == held
}

func (s *pushStep) event(about string, n *Note, offset uint64) *wire.PushEvent {
	e := &wire.PushEvent{
		Devices: append([]wire.PushDevice{}, s.in.Reach.Devices...), CollapseKey: about,
		Epoch: wire.EpochWord(n.Unread.Epoch), Offset: offset, Unread: n.Unread.Count,
	}
	if about != wire.OutboxKey {
		e.Room, e.Direct = about, strings.HasPrefix(about, wire.DirectKind+":")
	}
	s.out.Pushes = append(s.out.Pushes, e)
	return e
}

func (s *pushStep) log(about string, offset uint64, what, why string) {
	d := &Decision{At: s.now, About: about, Offset: offset, What: what, Why: why}
	if what == pushed || what == cancelled {
		d.Devices = uint32(len(s.in.Reach.Devices))
	}
	s.out.Puts = append(s.out.Puts, core.Put{Row: decisionRow(s.head.Decisions), Value: d})
	s.head.Decisions++
}

// finish gives the events what is unread in all, and has the shard wake the pusher, on whichever node.
func (s *pushStep) finish() {
	if len(s.out.Pushes) > 0 {
		total := s.total()
		for _, e := range s.out.Pushes {
			e.UnreadTotal = total
		}
	}
	if s.next != s.head.Alarm {
		s.out.NotDue, s.out.Due, s.head.Alarm = s.head.Alarm, s.next, s.next
	} else if len(s.out.Puts) == 0 {
		return
	}
	s.out.Puts = append(s.out.Puts, core.Put{Row: headRow(), Value: &s.head})
}

func (s *pushStep) total() (total uint64) {
	s.eachNote(func(about string, n *Note) {
		if _, looked := s.counts[about]; !looked {
			total += n.Unread.Count
		}
	})
	for _, count := range s.counts {
		total += count
	}
	return total
}

// Explained is a decision on a push, for people.
type Explained struct {
	At       time.Time `json:"at"`
	About    string    `json:"about"` // a room, or the outbox
	Offset   uint64    `json:"offset"`
	Decision string    `json:"decision"`
	Why      string    `json:"why"`
	Devices  uint32    `json:"devices,omitempty"`
}

// Decisions are the last ones of a pusher, the oldest first.
func Decisions(rows core.Rows) (all []Explained) {
	head, d := &PusherHead{}, &Decision{}
	rows.Get(headRow(), head)
	for n := head.Decisions; n > 0 && len(all) < keptDecisions && rows.Get(decisionRow(n-1), d); n-- {
		all = append(all, Explained{time.UnixMilli(d.At).UTC(), d.About, d.Offset, d.What, d.Why, d.Devices})
	}
	slices.Reverse(all)
	return all
}
