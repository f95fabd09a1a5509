package seating

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
)

// Times, in ms.
const (
	Hold    = 15_000  // of a seat: for who is next in line, and if a reservation does not say
	waitFor = 600_000 // in line, after the last word of who waits
)

// maxPasses is the most invites of a lobby, and the most who wait.
const maxPasses = 1000

// passes are the invites of a lobby, or its line. They stand in no entry and in no snapshot.
type passes struct {
	kind byte // of their rows
	of   map[string]*Pass
}

func (p *passes) row(user string) core.Row { return core.Row{Kind: p.kind, ID: user} }

func (p *passes) set(user string, pass *Pass) {
	if p.of == nil {
		p.of = map[string]*Pass{}
	}
	p.of[user] = pass
}

func (p *passes) restore(rows core.Rows) {
	rows.Each(p.row(""), p.row("\xff"), func(at core.Row, read func(proto.Message)) bool {
		p.set(at.ID, &Pass{})
		read(p.of[at.ID])
		return true
	})
}

// users are all who have one, the first in line first.
func (p *passes) users() []string { return p.sorted(slices.Collect(maps.Keys(p.of))) }

func (p *passes) sorted(users []string) []string {
	slices.SortFunc(users, func(a, b string) int {
		return cmp.Or(cmp.Compare(p.of[a].Number, p.of[b].Number), cmp.Compare(a, b))
	})
	return users
}

// where is users of those whose pass fits.
func (p *passes) where(fits func(*Pass) bool) (users []string) {
	for user, pass := range p.of {
		if fits(pass) {
			users = append(users, user)
		}
	}
	return p.sorted(users)
}

func (p *passes) deadline() (at int64) {
	for _, pass := range p.of {
		at = core.Earlier(at, pass.Until)
	}
	return at
}

func (s *Step) keep(p *passes, user string, pass *Pass) {
	p.set(user, pass)
	s.untold = append(s.untold, core.Put{Row: p.row(user), Value: pass})
	s.News = append(s.News, News{Invite: p.kind == OfInvite, Guest: p.guest(user)})
}

// drop ends a pass, if there is one. Without a reason that is no news: the lobby ends.
func (s *Step) drop(p *passes, user, reason string) {
	if p.of[user] == nil {
		return
	}
	if reason != "" {
		s.News = append(s.News, News{p.kind == OfInvite, p.guest(user), reason})
	}
	delete(p.of, user)
	s.untold = append(s.untold, core.Put{Row: p.row(user)})
}

// News is an invite, or a place in line, that has begun, goes on, or has ended.
type News struct {
	Invite bool
	Guest
	Reason string // why it has ended: seated, or as of a seat
}

// seated ends a pass that has led to a seat.
const seated = "seated"

func (s *Step) expire(p *passes) {
	for _, user := range p.where(func(pass *Pass) bool { return pass.Until <= s.Now }) {
		s.drop(p, user, Timeout)
	}
}

// Invite lets some different users join until a time, and with hold reserves their seats: all of them, or nobody.
func (s *Step) Invite(users []string, seatType string, until int64, hold bool) kernel.Reply {
	more := slices.DeleteFunc(slices.Clone(users), func(user string) bool { return s.invites.of[user] != nil })
	if len(s.invites.of)+len(more) > maxPasses {
		return kernel.Reject(core.Limit, "a lobby can have at most %d invites", maxPasses)
	}
	refused := s.vacancies().known(seatType)
	if hold {
		refused = s.Give(Group(users, seatType), Reserved, until)
	}
	if !refused.OK() {
		return refused
	}
	for _, user := range users {
		s.keep(&s.invites, user, &Pass{Type: seatType, Until: until})
	}
	return kernel.Reply{}
}

// Wait puts somebody in line. Who waits for the same already keeps its place.
func (s *Step) Wait(w Want) kernel.Reply {
	had := s.line.of[w.User]
	if had == nil && len(s.line.of) >= maxPasses {
		return kernel.Reject(core.Full, "the lobby and its waitlist are full")
	}
	number := had.GetNumber()
	if had == nil || had.Type != w.Type {
		s.head.Places++
		number, s.headDirty = s.head.Places, true
	}
	s.keep(&s.line, w.User, &Pass{Type: w.Type, Until: s.Now + waitFor, Number: number})
	return kernel.Reply{}
}

// Waiting is how many are in line.
func (l *Lobby) Waiting() int { return len(l.line.of) }

// Place is 1 more than how many may get the seat that a user waits for before it; 0: it does not wait.
func (l *Lobby) Place(user string) (n int) {
	mine := l.line.of[user]
	if mine == nil {
		return 0
	}
	for _, other := range l.line.of {
		if other.Number <= mine.Number && rivals(mine.Type, other.Type) {
			n++
		}
	}
	return n
}

// Call reserves what is free for those who wait, and returns them. So nobody who comes later gets in first.
func (s *Step) Call() (called []string) {
	if len(s.line.of) == 0 || s.Locked() {
		return nil
	}
	v, open := s.vacancies(), s.open()
	fits := func(p *Pass) bool {
		if s.Shut(Want{Type: p.Type}).Code != core.OK {
			return false
		}
		if p.Type != "" {
			return v.of(p.Type) > 0
		}
		_, ok := v.pick(open, 1)
		return ok
	}
	for _, user := range s.line.where(fits) {
		pass := s.line.of[user]
		if fits(pass) && s.Give([]Want{{user, pass.Type}}, Reserved, s.Now+Hold).OK() {
			called = append(called, user)
			v.add(s.seats[user].Shown.Type, -1)
		}
	}
	return called
}

// Guest is somebody with an invite, or in line.
type Guest struct {
	User  string `json:"user"`
	Type  string `json:"type,omitempty"`
	Until int64  `json:"ends_at"`
}

// Guests are all of them, the first in line first.
func (l *Lobby) Guests() (invited, waiting []Guest) { return l.invites.guests(), l.line.guests() }

func (p *passes) guests() (all []Guest) {
	for _, user := range p.users() {
		all = append(all, p.guest(user))
	}
	return all
}

func (p *passes) guest(user string) Guest { return Guest{user, p.of[user].Type, p.of[user].Until} }
