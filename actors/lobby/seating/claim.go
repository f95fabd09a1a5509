package seating

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// In an exclusive group a seat is claimed from its user's side before it is taken. Package match has that side.

// Pending is the state of a seat until then.
const Pending = "pending"

// PendingMs is how long an answer is waited for.
const PendingMs = 10_000

// Replaced is why a seat is given up for another one, and Elsewhere why it is not given.
const (
	Replaced  = "replaced"
	Elsewhere = "elsewhere"
)

// Notice is what a user's side is to be told.
type Notice struct {
	User string
	Hold *Holding
}

// Claims is what a step has to say of claims.
type Claims struct {
	Notices   []Notice
	Stillborn bool // a seat that the lobby was made with is not given

	torn bool // a pending seat is gone that was to be decided with others
}

// Pends reports that a user's seat waits for its claim.
func (l *Lobby) Pends(user string) bool { return l.seats[user].GetShown().GetState() == Pending }

// Claim is Take in an exclusive group: the seats are pending, until all are granted or one is not. It returns whose.
func (s *Step) Claim(wants []Want, as *Claim, maker string, switches bool) (users []string, _ kernel.Reply) {
	wants = slices.DeleteFunc(slices.Clone(wants), func(w Want) bool {
		return s.seats[w.User] != nil && !s.reserved(w.User)
	})
	if len(wants) > wire.MaxParty {
		return nil, kernel.Reject(core.Limit, "at most %d users can join together in an exclusive group", wire.MaxParty)
	}
	claims := make([]*Claim, len(wants))
	for i, w := range wants {
		claims[i] = proto.CloneOf(as)
		claims[i].Reserved, claims[i].Maker = proto.CloneOf(s.seats[w.User].GetShown()), as.First && w.User == maker
	}
	if refused := s.Give(wants, Pending, s.Now+PendingMs); !refused.OK() || len(wants) == 0 {
		return nil, refused
	}
	s.head.Claims, s.headDirty = max(s.head.Claims+1, uint64(s.Now)), true // new also if the lobby was made anew
	most := cmp.Or(s.Settings.GetGroupSeats(), 1)
	for i, w := range wants {
		claims[i].Number, claims[i].Among = s.head.Claims, uint32(len(wants))
		s.seats[w.User].Claim, users = claims[i], append(users, w.User)
		s.notice(w.User, &Holding{Group: s.Settings.Group, Most: most, Switch: switches})
	}
	return users, kernel.Reply{}
}

func (s *Step) notice(user string, h *Holding) {
	h.Number = s.seats[user].Claim.Number
	s.Notices = append(s.Notices, Notice{user, h})
}

// unclaim tells a user's side that its seat goes.
func (s *Step) unclaim(user string) {
	if seat := s.seats[user]; seat.Claim != nil {
		s.notice(user, &Holding{Stage: Holding_FREED})
		s.Stillborn, s.torn = s.Stillborn || seat.Claim.First, s.torn || seat.Claim.Among > 1
		seat.Claim = nil
	}
}

// Mend ends a step: it gives up the seats that were to be decided together with one that is gone.
func (s *Step) Mend() {
	if !s.torn {
		return
	}
	for _, user := range s.users() {
		if s.Pends(user) && len(s.among(user)) < int(s.seats[user].Claim.Among) {
			s.giveUp(user, Revoked)
		}
	}
}

// Decided is seats that are not pending any more.
type Decided struct {
	Users []string
	Taken bool
	Maker string // of the lobby, if it is among them
	Party string
}

// Hear takes what a user's side says.
func (s *Step) Hear(user string, v *Verdict) (d Decided) {
	seat := s.seats[user]
	switch c := seat.GetClaim(); {
	case c == nil || c.Number != v.Number:
	case v.What == Verdict_REPLACED:
		s.Free(user, Replaced)
	case v.What == Verdict_PLAYS, v.What == Verdict_RESTS:
		s.plays(user, v.What == Verdict_PLAYS)
	case !s.Pends(user):
	case v.What != Verdict_GRANTED:
		d.Users = s.among(user)
		for _, user := range d.Users {
			s.giveUp(user, Elsewhere)
		}
	default:
		c.Granted = true
		all, awaited := s.among(user), func(user string) bool { return !s.seats[user].Claim.Granted }
		if !slices.ContainsFunc(all, awaited) {
			return s.grant(all)
		}
		s.untold = append(s.untold, core.Put{Row: seatRow(user), Value: seat})
	}
	return d
}

// among are the users whose seats are decided together with that of one.
func (s *Step) among(user string) []string {
	c := s.seats[user].Claim
	if c.Among == 1 {
		return []string{user}
	}
	return s.usersWith(func(_ string, seat *Seat) bool { return seat.Claim.GetNumber() == c.Number })
}

func (s *Step) grant(users []string) Decided {
	d := Decided{Users: users, Taken: true}
	for _, user := range users {
		seat := s.seats[user]
		if d.Party = seat.Claim.Party; seat.Claim.Maker {
			d.Maker = user
		}
		seat.Claim, seat.Shown.State, seat.Shown.Until = &Claim{Number: seat.Claim.Number}, Taken, 0
		s.drop(&s.invites, user, seated)
		s.touch(user, "")
		s.notice(user, &Holding{Stage: Holding_TAKEN})
	}
	return d
}

// giveUp leaves a user its invite and its reservation, so that it can come again and switch.
func (s *Step) giveUp(user, reason string) {
	seat := s.seats[user]
	reserved := seat.Claim.Reserved
	if s.unclaim(user); reserved != nil {
		seat.Shown, seat.Self = reserved, ""
		s.touch(user, "")
	} else {
		delete(s.seats, user)
		s.touch(user, reason)
	}
}
