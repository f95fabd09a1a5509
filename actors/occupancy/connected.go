package occupancy

import "muster/actors/core"

// IsConnected reports whether a session of the user is connected, even a hidden one. It requires
// Config.TracksConnected.
func (r *Room) IsConnected(user string) bool { return r.connected[user] > 0 }

// setConnected records whether a place counts as connected.
func (r *Room) setConnected(p *place, connected bool) {
	if !r.cfg.TracksConnected || p.connected == connected {
		return
	}
	p.connected = connected
	if connected {
		r.connected[p.user]++
	} else {
		r.connected[p.user]--
		if r.connected[p.user] == 0 {
			delete(r.connected, p.user)
		}
	}
	r.connectedChanged = true
}

// staysConnected reports whether a session that lost its connection this way is moving to another node. It then counts
// as connected during its grace period.
func staysConnected(c core.Cause) bool { return c == core.Drain }
