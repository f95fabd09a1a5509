package occupancy

import "muster/actors/core"

// A lobby has to know who is connected, seen or not.

// Present reports that a session of the user is in a room that counts that: see Config.Counts.
func (r *Room) Present(user string) bool { return r.present[user] > 0 }

// attend notes whether a place has somebody in it.
func (r *Room) attend(p *place, there bool) {
	if !r.cfg.Counts || p.attends == there {
		return
	}
	if p.attends = there; there {
		r.present[p.user]++
	} else if r.present[p.user]--; r.present[p.user] == 0 {
		delete(r.present, p.user)
	}
	r.stirred = true
}

// stays reports that who has lost a conn so is on the way to another node, and not missed during the grace.
func stays(c core.Cause) bool { return c == core.Drain }
