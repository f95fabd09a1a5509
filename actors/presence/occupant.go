package presence

// occupancyFields are what being in a room reveals: that the user is connected, and that they are reading. A user who
// has hidden both from a viewer is not an occupant for that viewer. The default audience does not count, because a
// deployment that hides presence from strangers still shows who is in a room.
const occupancyFields = FieldState | FieldReceipts

// restrictsOccupancy reports whether only those who may see one of the occupancyFields see the user in a room.
func (a *Audience) restrictsOccupancy() bool { return a.restricted&occupancyFields == occupancyFields }

// hiddenInRooms reports whether nobody sees the user in a room. Rooms then leave them out of counts and versions too.
func (u *User) hiddenInRooms() bool {
	return u.hiddenView() != nil || u.audience().withholds(occupancyFields)
}

// Appearance is what decides how rooms show a user, apart from their state.
type Appearance struct {
	Hidden   bool
	audience uint64
}

// Appearance returns the user's current appearance.
func (u *User) Appearance() Appearance {
	return Appearance{Hidden: u.hiddenInRooms(), audience: u.audience().visibility}
}

// InRooms returns the state that everyone sees of the user in a room, and the hash of who sees more; see Sight.
func (u *User) InRooms() (state State, sight uint64) {
	if sight = u.visibility(); sight != 0 {
		return Offline, sight
	}
	return u.view.State, 0
}

// PresentSessions returns the last attempt of each session that can be in rooms, by ID. The empty ID stands for
// sessions that a failover has left unknown.
func (u *User) PresentSessions() map[string]uint64 {
	attempts := map[string]uint64{}
	for i := range u.sessions {
		if s := &u.sessions[i]; s.phase() != resumable {
			attempts[s.id] = s.attempt
		}
	}
	if u.hasMissingSessions() {
		attempts[""] = 0
	}
	return attempts
}

// Interrupted reports whether the user may be in rooms with a session whose edge node is gone.
func (u *User) Interrupted() bool {
	for i := range u.sessions {
		if s := &u.sessions[i]; s.phase() == inGrace && s.cause.Interrupts() {
			return true
		}
	}
	return u.hasMissingSessions()
}

// Goodbye returns the hash of the device that a detach signs out, or 0. afterFailure means that the device may still be
// in rooms with a connection that a failure has ended, which its edge node does not know. now is in Unix ms.
func (u *User) Goodbye(now int64, d *Detach) (device uint32, afterFailure bool) {
	i := u.findAttached(d.Session, d.Conn)
	if i < 0 || d.Cause != Bye {
		return 0, false
	}
	s := &u.sessions[i]
	longest := max(u.cfg.GraceNodeLost, u.cfg.GraceDrain) + 2*u.cfg.Unreachable // the failure may be noticed later
	return HashDevice(s.device), now < int64(s.returnedAt)*1000+longest.Milliseconds()
}

func (u *User) hasMissingSessions() bool {
	unannounced := len(u.sessions) == 0 && u.onlineSince != 0
	return unannounced || (u.optional != nil && u.optional.missing.sessions > 0)
}
