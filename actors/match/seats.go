package match

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// Seats knows where a user sits and waits. It is in the user's shard, and has a row for each lobby and each pool that
// holds something for the user, and no other.
type Seats struct {
	kernel.IdleTimer
	user string
}

// UserSeats is the kind of the actor that holds a user's seats and tickets. Its ID is the user's, and its
// Output.Effects is a *Effects.
var UserSeats = &kernel.Kind{
	Name: seating.SeatsKind, Messages: []proto.Message{&seating.Message{}},
	Restore: func(user string, _ core.Rows, _ uint64) kernel.Actor { return &Seats{user: user} },
}

// holdRow is by the id of a lobby, which has a colon, or the name of a pool, which has none.
func holdRow(holder string) core.Row { return core.Row{Kind: 'h', ID: holder} }

type hold struct {
	*seating.Holding
	holder string
}

func (h hold) switching() bool { return h.Switch && h.Stage == seating.Holding_CLAIMED }

// holdsOf are those of a user, the oldest first.
func holdsOf(rows core.Rows) (all []hold) {
	rows.Each(holdRow(""), holdRow("\xff"), func(at core.Row, read func(proto.Message)) bool {
		h := hold{&seating.Holding{}, at.ID}
		read(h.Holding)
		all = append(all, h)
		return true
	})
	slices.SortFunc(all, func(a, b hold) int { return cmp.Compare(a.Order, b.Order) })
	return all
}

// Holds reports that a user has a seat or a ticket, or is about to.
func Holds(rows core.Rows) bool { return len(holdsOf(rows)) > 0 }

// Mine is where a user sits and waits, the oldest first.
func Mine(rows core.Rows) *wire.LobbyMineReply {
	mine := &wire.LobbyMineReply{}
	for _, h := range holdsOf(rows) {
		switch {
		case h.Stage != seating.Holding_TAKEN:
		case h.Ticket != nil:
			mine.Tickets = append(mine.Tickets, h.Ticket)
		default:
			mine.Seats = append(mine.Seats, &wire.OwnSeat{Room: h.holder, Group: h.Group})
		}
	}
	return mine
}

// Step implements kernel.Actor.
func (u *Seats) Step(now time.Time, in *kernel.Input, rows core.Rows) (out kernel.Output) {
	u.Touch(now, in)
	m, _ := in.Message.(*seating.Message)
	s, said := &seatsStep{user: u.user, all: holdsOf(rows), out: &out}, hold{m.GetHold(), in.From}
	out.Effects = &s.effects
	switch {
	case in.Command != nil:
		out.Wait = len(taken(s.all)) < len(s.all) // what is only granted here may have been answered there
		out.Reply.Body = &wire.Reply{Body: &wire.Reply_LobbyMine{LobbyMine: Mine(rows)}}
	case m.GetErased():
		s.erase()
	case said.Holding == nil:
	case said.Stage == seating.Holding_CLAIMED:
		s.claim(said)
	case said.Stage == seating.Holding_TAKEN:
		s.take(said)
	default:
		s.free(said)
	}
	s.tellParties()
	return out
}

// seatsStep is one input under way.
type seatsStep struct {
	user    string
	all     []hold
	out     *kernel.Output
	effects Effects
}

// rivals are the other holds that count against the limit of one.
func (s *seatsStep) rivals(h hold) []hold {
	return slices.DeleteFunc(slices.Clone(s.all), func(o hold) bool {
		return o.holder == h.holder || o.Group != h.Group || (o.Ticket == nil) != (h.Ticket == nil)
	})
}

func taken(holds []hold) []hold {
	return slices.DeleteFunc(slices.Clone(holds), func(h hold) bool { return h.Stage != seating.Holding_TAKEN })
}

// stored is the hold that a tell is about, unless that is gone.
func (s *seatsStep) stored(said hold) (hold, bool) {
	i := slices.IndexFunc(s.all, func(h hold) bool { return h.holder == said.holder && h.Number == said.Number })
	if i < 0 {
		return hold{}, false
	}
	return s.all[i], true
}

func (s *seatsStep) claim(h hold) {
	switch rivals := s.rivals(h); {
	case len(rivals) >= int(h.Most) && !h.Switch:
		s.tell(h, &seating.Verdict{What: seating.Verdict_ELSEWHERE, Holder: rivals[0].holder})
	case len(rivals)-len(taken(rivals)) >= int(h.Most):
		s.tell(h, &seating.Verdict{What: seating.Verdict_BUSY})
	default:
		h.Holding = proto.CloneOf(h.Holding)
		if len(s.all) > 0 {
			h.Order = s.all[len(s.all)-1].Order + 1
		}
		s.put(h)
		s.tell(h, &seating.Verdict{What: seating.Verdict_GRANTED})
	}
}

// take notes that a hold is for good, or what has become of a ticket. Only now does another one go for it.
func (s *seatsStep) take(said hold) {
	h, known := s.stored(said)
	if !known {
		return
	}
	if h.switching() {
		// those that are to replace one will see to that themselves
		rivals := slices.DeleteFunc(s.rivals(h), hold.switching)
		old := taken(rivals)
		for _, o := range old[:min(len(old), max(0, len(rivals)+1-int(h.Most)))] {
			s.release(o, seating.Verdict_REPLACED)
		}
	}
	h.Stage, h.Ticket = seating.Holding_TAKEN, said.Ticket
	s.put(h)
	s.push(said.Ticket)
	s.check(h)
}

// check counts what must never be. The lobbies of a group may differ in what they allow: the most generous one counts.
func (s *seatsStep) check(h hold) {
	all := append(taken(s.rivals(h)), h)
	if !slices.ContainsFunc(all, func(o hold) bool { return len(all) <= int(o.Most) }) {
		s.effects.GroupViolations++
	}
}

func (s *seatsStep) free(said hold) {
	if h, known := s.stored(said); known {
		s.drop(h)
	}
	s.push(said.Ticket)
	for _, h := range s.all {
		if h.Ticket.GetParty() == said.holder {
			s.tell(h, &seating.Verdict{What: seating.Verdict_LEFT})
		}
	}
}

// partyGroup is that of the lobbies which wait for a member as long as its game does.
const partyGroup = "party"

// tellParties ends a step: it tells them whether the user has a seat in another group.
func (s *seatsStep) tellParties() {
	seats := slices.DeleteFunc(taken(s.all), func(h hold) bool { return h.Ticket != nil })
	plays, news := slices.ContainsFunc(seats, func(h hold) bool { return h.Group != partyGroup }), seating.Verdict_RESTS
	if plays {
		news = seating.Verdict_PLAYS
	}
	for _, h := range seats {
		if h.Group == partyGroup && h.Plays != plays {
			h.Plays = plays
			s.put(h)
			s.tell(h, &seating.Verdict{What: news})
		}
	}
}

// erase forgets a user. Its lobbies are told by its list of conversations, with the other rooms.
func (s *seatsStep) erase() {
	for _, h := range slices.Clone(s.all) {
		if s.drop(h); h.Ticket != nil {
			s.tell(h, &seating.Verdict{What: seating.Verdict_LEFT})
		}
	}
}

func (s *seatsStep) release(h hold, why seating.Verdict_What) {
	s.drop(h)
	s.tell(h, &seating.Verdict{What: why})
}

func (s *seatsStep) put(h hold) {
	if _, known := s.stored(h); !known {
		s.all = append(s.all, h)
	}
	s.out.Writes = append(s.out.Writes, core.Put{Row: holdRow(h.holder), Value: h.Holding})
}

func (s *seatsStep) drop(h hold) {
	s.all = slices.DeleteFunc(s.all, func(o hold) bool { return o.holder == h.holder })
	s.out.Writes = append(s.out.Writes, core.Put{Row: holdRow(h.holder)})
}

func (s *seatsStep) tell(h hold, v *seating.Verdict) {
	kind := seating.LobbyKind
	if h.Ticket != nil {
		kind = seating.QueueKind
	}
	v.Number = h.Number
	s.out.Send(kind, h.holder, &seating.Message{What: &seating.Message_Verdict{Verdict: v}})
}

// push tells the user's sessions of a ticket, unless that has never waited.
func (s *seatsStep) push(t *wire.Ticket) {
	if t.GetState() != "" {
		s.out.Publishes = []kernel.Publish{{Users: []string{s.user}, Push: &wire.Push{Ticket: t}}}
	}
}
