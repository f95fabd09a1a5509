package presence

import "slices"

// GuestSet says that the user is erased when it has stayed away for long enough. The zero one: it is not.
type GuestSet struct {
	Stay int64 // ms
	Due  int64 // when to look again, Unix ms
	Here bool  // it has a session, or had one when its node died: nobody knows then for how long
}

// Row implements Record.
func (g GuestSet) Row() RecordRow {
	return RecordRow{Kind: 'u', Gone: g.Stay == 0, Ends: instant(g.Due)}
}

func (g GuestSet) restore(u *User) { u.hold(g) }

func (u *User) guest() GuestSet { return holds(u, GuestSet{}) }

// admitGuest takes over what the token of a connect says, so that a guest who has signed up stays. Announcements say
// nothing new, and may be of an older session.
func (u *User) admitGuest(now int64, a *Attach, out *Output) {
	switch stay := a.Guest.Milliseconds(); {
	case stay == u.guest().Stay:
	case stay == 0:
		u.keep(GuestSet{}, out)
	default:
		u.keep(GuestSet{stay, now + stay, true}, out)
	}
}

// watchGuest notes after each step when a guest has come or gone, and erases one whose time is over.
func (u *User) watchGuest(now int64, in Input, out *Output) {
	g := u.guest()
	if g.Stay == 0 {
		return
	}
	here := slices.ContainsFunc(u.sessions, func(s session) bool { return s.phase() != resumable })
	_, tick := in.(Tick)
	_, wake := in.(Wake)
	switch over := g.Due <= now; {
	case here != g.Here || here && over:
		u.keep(GuestSet{g.Stay, now + g.Stay, here}, out)
	case over && (tick || wake):
		u.erase(now, &Erase{}, out)
	}
}
