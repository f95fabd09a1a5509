package seating

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Seats that a lobby has if its settings do not say.
const (
	usualCapacity   = 8
	usualSpectators = 10
)

// capacity is how many seats there are, without those of spectators.
func (s *Step) capacity() int {
	if len(s.Settings.GetTypes()) == 0 {
		return int(cmp.Or(s.Settings.GetCapacity(), usualCapacity))
	}
	sum := uint32(0)
	for _, t := range s.Settings.Types {
		sum += t.Capacity
	}
	return int(min(sum, cmp.Or(s.Settings.GetCapacity(), sum)))
}

// vacancies are how many seats are free, by type; under "" of all types together, but for spectators.
type vacancies map[string]int

func (s *Step) vacancies() vacancies {
	v := vacancies{"": s.capacity(), wire.Spectator: usualSpectators}
	if s.Settings.Spectators != nil {
		v[wire.Spectator] = int(*s.Settings.Spectators)
	}
	for _, t := range s.Settings.Types {
		v[t.Type] = int(t.Capacity)
	}
	for _, seat := range s.seats {
		v.add(seat.Shown.Type, -1)
	}
	return v
}

// add counts seats that are freed. One of a type that is gone counts for the whole alone.
func (v vacancies) add(seatType string, n int) {
	if _, known := v[seatType]; known && seatType != "" {
		v[seatType] += n
	}
	if seatType != wire.Spectator {
		v[""] += n
	}
}

func (v vacancies) of(seatType string) int {
	if seatType == wire.Spectator {
		return v[seatType]
	}
	return min(v[seatType], v[""])
}

// lacking is a type of which more seats are given than there are; false: there is none.
func (v vacancies) lacking() (string, bool) {
	for _, seatType := range slices.Sorted(maps.Keys(v)) {
		if v[seatType] < 0 {
			return seatType, true
		}
	}
	return "", false
}

// Vacant is how many seats of a type are free; with "" of all but spectators.
func (s *Step) Vacant(seatType string) int { return s.vacancies().of(seatType) }

// Overbooked reports what must never be: more seats are given than there are.
func (s *Step) Overbooked() bool {
	_, over := s.vacancies().lacking()
	return over
}

// Short reports that a type has fewer members than it needs, or that a match is not complete.
func (s *Step) Short() bool {
	if len(s.head.Awaited) > 0 {
		return true
	}
	members := map[string]uint32{}
	for user, seat := range s.seats {
		if s.Member(user) {
			members[seat.Shown.Type]++
		}
	}
	return slices.ContainsFunc(s.Settings.Types, func(t *wire.SeatType) bool { return members[t.Type] < t.Min })
}

func byOwner(t *wire.SeatType) bool { return t.By == "owner" }

// Assigned reports that users do not choose a type themselves.
func (s *Step) Assigned(seatType string) bool {
	is := func(t *wire.SeatType) bool { return t.Type == seatType && byOwner(t) }
	return slices.ContainsFunc(s.Settings.Types, is)
}

// open are the types for those who name none: all that may be chosen or, if the owner gives all, all.
func (s *Step) open() []*wire.SeatType {
	if open := slices.DeleteFunc(slices.Clone(s.Settings.Types), byOwner); len(open) > 0 {
		return open
	}
	return s.Settings.Types
}

// pick finds a type for n users: one that is short of its minimum, else the emptiest. false: they fit into none.
func (v vacancies) pick(among []*wire.SeatType, n int) (best string, ok bool) {
	if len(among) == 0 {
		return "", v[""] >= n
	}
	least := 0
	for _, t := range among {
		taken := int(t.Capacity) - v[t.Type]
		if taken >= int(t.Min) {
			taken += wire.MaxSeats
		}
		if v.of(t.Type) >= n && (!ok || taken < least) {
			best, least, ok = t.Type, taken, true
		}
	}
	return best, ok
}

// known says that the lobby has no such type, if so.
func (v vacancies) known(seatType string) kernel.Reply {
	if _, known := v[seatType]; !known {
		return kernel.Reject(core.BadRequest, "type: the lobby has no seats of the type %s", seatType)
	}
	return kernel.Reply{}
}

func full(seatType string) kernel.Reply {
	if seatType == "" {
		return kernel.Reject(core.Full, "the lobby has too few free seats")
	}
	return kernel.Reject(core.Full, "the lobby has too few free seats of the type %s", seatType)
}

// place fills in the types that wants leave open, or says why not all of them can have what they want instead of what
// they have. Those who name no type stay together if they can.
func (s *Step) place(wants []Want) kernel.Reply {
	v, open := s.vacancies(), 0
	for _, w := range wants {
		if refused := v.known(w.Type); !refused.OK() {
			return refused
		}
		if seat := s.seats[w.User]; seat != nil {
			v.add(seat.Shown.Type, 1)
		}
		if w.Type == "" {
			open++
		} else {
			v.add(w.Type, -1)
		}
	}
	among := s.open()
	common, together := v.pick(among, open)
	for i := range wants {
		if wants[i].Type != "" {
			continue
		}
		seatType, ok := common, together
		if !together {
			seatType, ok = v.pick(among, 1)
		}
		if !ok {
			return full("")
		}
		wants[i].Type = seatType
		v.add(seatType, -1)
	}
	if seatType, over := v.lacking(); over {
		return full(seatType)
	}
	return kernel.Reply{}
}

// Move gives the seats of some different users other types: all of them, or none.
func (s *Step) Move(wants []Want) kernel.Reply {
	for _, w := range wants {
		if s.seats[w.User] == nil {
			return kernel.Reject(core.NotMember, "%s has no seat in the lobby", w.User)
		}
	}
	if refused := s.place(wants); !refused.OK() {
		return refused
	}
	for _, w := range wants {
		s.retype(w.User, w.Type)
	}
	return kernel.Reply{}
}

func (s *Step) retype(user, seatType string) {
	if shown := s.seats[user].Shown; shown.Type != seatType {
		shown.Type, s.moved = seatType, append(s.moved, user)
		s.touch(user, "")
	}
}

// Moved are the users whose seats have got another type since Flush.
func (s *Step) Moved() []string { return s.moved }

// Allows says why the lobby's settings cannot be changed so.
func (s *Step) Allows(change *wire.LobbySettings) kernel.Reply {
	then := &wire.RoomSettings{Lobby: proto.CloneOf(s.Settings)}
	wire.ChangeSettings(then, &wire.RoomSettings{Lobby: change})
	v := (&Step{Lobby: s.Lobby, Settings: then.Lobby}).vacancies()
	if seatType, over := v.lacking(); over {
		return kernel.Reject(core.Limit, "occupied seats would exceed the new capacity of %s by %d",
			cmp.Or(seatType, "the lobby"), -v[seatType])
	}
	return kernel.Reply{}
}

// Adapt follows a change of the settings: who has a type that is gone gets another, or waits for any.
func (s *Step) Adapt() {
	v := s.vacancies()
	gone := func(seatType string) bool { return v.known(seatType).Code != core.OK }
	for _, user := range s.users() {
		had := s.seats[user].Shown.Type
		if !gone(had) && (had != "" || len(s.Settings.Types) == 0) {
			continue
		}
		v.add(had, 1)
		seatType, ok := v.pick(s.open(), 1)
		if !ok {
			seatType, _ = v.pick(s.Settings.Types, 1)
		}
		v.add(seatType, -1)
		s.retype(user, seatType)
	}
	for _, p := range []*passes{&s.invites, &s.line} {
		for _, user := range p.users() {
			if pass := p.of[user]; gone(pass.Type) {
				s.keep(p, user, &Pass{Until: pass.Until, Number: pass.Number})
			}
		}
	}
}

// rivals reports that those who want two types may want the same seat.
func rivals(a, b string) bool {
	return a == b || (a == "" || b == "") && a != wire.Spectator && b != wire.Spectator
}

// Chooses reports that a member may make a move by itself: between types that are not Assigned.
func (s *Step) Chooses(w Want) bool {
	had := s.seats[w.User].GetShown().GetType()
	return had == w.Type || !s.Assigned(had) && !s.Assigned(w.Type)
}
