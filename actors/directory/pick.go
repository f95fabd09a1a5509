package directory

import (
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/directory/query"
	"muster/clients/wire"
)

// Quick-join. Rows lag behind joins, and a crowd that went by them would all go to one lobby, or make one each. So the
// directory counts the seats that it has promised, also those in lobbies that are yet to be made. That is only advice:
// the lobby alone gives seats.

const (
	promised = 3 * time.Second // for so long, unless the lobby announces before that the user sits there

	makeAfter = 4  // refusals: then a lobby is made, if one may be
	maxTries  = 12 // of one quick-join
)

type hold struct {
	in       *entry
	seatType string
	until    time.Time
}

// Seeker is somebody who wants a seat.
type Seeker struct {
	App, User string
	Join      *wire.RoomJoin // with Quick
	Refused   []string       // lobbies that have refused this join

	// Preview is the row that a lobby would have if the join made it under an id, or why it cannot.
	Preview func(room string) (*wire.ListedLobby, Refusal)
}

// Pick promises a seat in the best lobby that has one, or in a new one.
func (d *Directory) Pick(now time.Time, s *Seeker) (room string, _ Refusal) {
	quick := s.Join.Quick
	q, err := query.ParseQuick(quick)
	switch {
	case err != nil:
		return "", Refusal{core.BadRequest, err.Error()}
	case len(s.Refused) >= maxTries:
		return "", Refusal{core.Full, "every lobby that was tried rejected the join"}
	}
	l, makes := d.listOf(s.App, quick.Kind), quick.Create != nil
	l.release(s.User)
	var best *query.Lobby
	if !makes || len(s.Refused) < makeAfter {
		lobbies, visits := l.candidates(q, makes)
		best = q.First(lobbies, func(lobby *query.Lobby) bool { return s.fits(l.byRoom[lobby.Room]) })
		d.countVisits(q, visits)
	}
	switch {
	case best != nil:
		room = best.Room
	case !makes:
		return "", Refusal{core.NotFound, "no matching lobby has a free seat"}
	default:
		room = wire.RoomName(quick.Kind, append([]string{"quick", s.User, s.Join.ClientId}, s.Refused...)...)
		if no := l.plan(now, room, q, s); no.Code != core.OK {
			return "", no
		}
	}
	l.promise(s.User, hold{l.byRoom[room], s.Join.Type, now.Add(promised)})
	return room, Refusal{}
}

// fits reports that a lobby would give the seeker a seat, after those that are promised.
func (s *Seeker) fits(e *entry) bool {
	return e.left(s.Join.Type) > 0 && !e.Ask && !e.Unattended && (e.Build == "" || e.Build == s.Join.Build) &&
		!e.Custom && !slices.Contains(s.Refused, e.Room)
}

// left is how many seats of a type are neither taken nor promised; "" is any of a player.
func (e *entry) left(seatType string) int {
	players := int(e.Free)
	for of, n := range e.held {
		if of != wire.Spectator {
			players -= n
		}
	}
	i := slices.IndexFunc(e.Types, func(t *wire.FreeSeats) bool { return t.Type == seatType })
	switch {
	case seatType == "":
		return players
	case i < 0:
		return 0
	case seatType == wire.Spectator:
		return int(e.Types[i].Free) - e.held[seatType]
	}
	return min(players, int(e.Types[i].Free)-e.held[seatType])
}

// plan enters a lobby that is made by the first who is sent there.
func (l *list) plan(now time.Time, room string, q *query.Query, s *Seeker) Refusal {
	row, no := s.Preview(room)
	if no.Code != core.OK || l.byRoom[room] != nil {
		return no
	}
	if e := (&entry{Lobby: query.NewLobby(row)}); !s.fits(e) || !q.Matches(e.Lobby) {
		return Refusal{core.BadRequest, "room.join.quick.create: the new lobby would not match this join"}
	}
	l.put(row).planned = now.Add(promised)
	return Refusal{}
}

func (l *list) promise(user string, h hold) {
	if h.in.held == nil {
		h.in.held = map[string]int{}
	}
	h.in.held[h.seatType]++
	l.holds[user] = h
}

func (l *list) release(user string) {
	h, some := l.holds[user]
	if !some {
		return
	}
	delete(l.holds, user)
	h.in.held[h.seatType]--
	if h.in.held[h.seatType] == 0 {
		delete(h.in.held, h.seatType)
	}
}

// lapse forgets the promises and plans that nothing has come of.
func (l *list) lapse(now time.Time) {
	for user, h := range l.holds {
		if !now.Before(h.until) {
			l.release(user)
		}
	}
	for _, e := range slices.Backward(l.entries) { // the last one takes the place of one that goes
		if !e.planned.IsZero() && !now.Before(e.planned) {
			l.remove(e.Room)
		}
	}
}
