package seating

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/clients/wire"
)

// Kinds of rows, among those of the room.
const (
	OfHead   = 'l'
	OfSeat   = 't' // by user
	OfInvite = 'i' // by user
	OfPlace  = 'w' // by user
)

// The names of the kinds of actor that exchange a Message about seats and tickets.
const (
	LobbyKind = "lasting" // a persistent room
	SeatsKind = "seats"   // a user's seats and tickets, in package match
	QueueKind = "queue"   // a matchmaking queue, in package match
)

func headRow() core.Row            { return core.Row{Kind: OfHead} }
func seatRow(user string) core.Row { return core.Row{Kind: OfSeat, ID: user} }

// Lobby is a lobby while it is in use. It is not safe for concurrent use.
type Lobby struct {
	head    Head
	seats   map[string]*Seat // all, by user
	invites passes
	line    passes
	lately
}

// Restore makes a lobby from its rows; without any it is a new one.
func Restore(rows core.Rows) *Lobby {
	l := &Lobby{seats: map[string]*Seat{}, invites: passes{kind: OfInvite}, line: passes{kind: OfPlace}}
	if !rows.Get(headRow(), &l.head) {
		return l
	}
	rows.Each(seatRow(""), seatRow("\xff"), func(at core.Row, read func(proto.Message)) bool {
		l.seats[at.ID] = &Seat{}
		read(l.seats[at.ID])
		return true
	})
	l.invites.restore(rows)
	l.line.restore(rows)
	return l
}

// Step is one input under way.
type Step struct {
	*Lobby
	Now      int64 // Unix ms
	Settings *wire.LobbySettings
	World    World
	Claims
	News []News // for the application

	changed   []string          // users whose seats have changed, in that order
	reasons   map[string]string // for all of them; why, if they have none any more
	moved     []string          // those of them who have another type
	untold    []core.Put        // what has changed besides, and stands in no entry
	headDirty bool
	turn      Turn
}

// touch notes that a user's seat has changed.
func (s *Step) touch(user, reason string) {
	if _, noted := s.reasons[user]; !noted {
		s.changed = append(s.changed, user)
	}
	if s.reasons == nil {
		s.reasons = map[string]string{}
	}
	s.reasons[user] = reason
}

// Changed are the users whose seats have changed since Flush.
func (s *Step) Changed() []string { return s.changed }

// Describe adds a user's seat to what an entry says of it, or why it has none any more.
func (s *Step) Describe(c *wire.MemberChange) {
	c.Seat, c.Reason = proto.CloneOf(s.seats[c.User].GetShown()), s.reasons[c.User]
}

// Flush returns the rows that have changed, and the status if members have to be told of it.
func (s *Step) Flush() (puts []core.Put, status *wire.Lobby) {
	puts, s.untold, s.moved = s.untold, nil, nil
	for _, user := range s.changed {
		put := core.Put{Row: seatRow(user)}
		if seat := s.seats[user]; seat != nil {
			put.Value = seat
		}
		puts = append(puts, put)
	}
	if now := s.status(); !proto.Equal(now, s.head.Status) {
		status, s.head.Status, s.headDirty = now, now, true
	}
	if s.headDirty {
		puts = append(puts, core.Put{Row: headRow(), Value: &s.head})
	}
	s.changed, s.reasons, s.headDirty = nil, nil, false
	return puts, status
}

// status is how the lobby stands, without its seats.
func (s *Step) status() *wire.Lobby {
	status := &wire.Lobby{Code: s.shownCode(), Capacity: uint32(s.capacity())}
	s.travels(status)
	proto.Merge(status, s.shown())
	return status
}

// Snapshot is the lobby with all its seats, by their numbers.
func (s *Step) Snapshot() *wire.Lobby {
	all := s.status()
	for user, seat := range s.seats {
		shown := proto.CloneOf(seat.Shown)
		shown.User, all.Seats = user, append(all.Seats, shown)
	}
	slices.SortFunc(all.Seats, func(a, b *wire.Seat) int { return cmp.Compare(a.Number, b.Number) })
	return all
}

// users are all who have a seat, by its number.
func (l *Lobby) users() []string { return l.usersWith(func(string, *Seat) bool { return true }) }

// usersWith are some of them. What each join does in a large lobby must not sort all.
func (l *Lobby) usersWith(is func(user string, seat *Seat) bool) (all []string) {
	for user, seat := range l.seats {
		if is(user, seat) {
			all = append(all, user)
		}
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Compare(l.seats[a].Shown.Number, l.seats[b].Shown.Number) })
	return all
}

// Deadline is when Due has something to do, in Unix ms; 0: never.
func (s *Step) Deadline() int64 {
	at := s.lifeDeadline()
	for _, seat := range s.seats {
		at = core.Earlier(at, int64(seat.Shown.Until))
	}
	return core.Earlier(at, core.Earlier(s.invites.deadline(), s.line.deadline()))
}

// Due does all that has waited for this time.
func (s *Step) Due() {
	s.expire(&s.invites)
	s.expire(&s.line)
	over := func(_ string, seat *Seat) bool { return seat.Shown.Until != 0 && int64(seat.Shown.Until) <= s.Now }
	for _, user := range s.usersWith(over) {
		s.Free(user, Timeout)
	}
}

// End removes all rows.
func (s *Step) End() []core.Put {
	for _, user := range slices.Concat(s.users(), s.invites.users(), s.line.users()) {
		s.Free(user, "")
	}
	puts, _ := s.Flush()
	return append(puts, core.Put{Row: headRow()})
}
