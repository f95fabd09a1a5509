//go:build linux

package chaos

import (
	"fmt"
	"slices"

	sdk "muster/clients/go"
)

// roomSize is the number of presence users per room. Each of them occupies one room while connected.
const roomSize = 12

// recordOccupants records the changes of occupants that the person's client receives.
func (p *person) recordOccupants(room *sdk.Room, visit int) {
	for c := range room.Changes(p.l.ctx) {
		s := observedView{
			watcher: p.name, user: c.Occupant.User, socket: visit, via: p.server(), at: p.l.now(),
			state: "in " + p.room, reason: c.Reason,
		}
		if c.Kind == sdk.Leave {
			s.state = "offline"
		}
		p.l.withLock(func() { p.l.roomViews = append(p.l.roomViews, s) })
	}
}

// viewInRoom returns how the person sees another user in their room.
func (p *person) viewInRoom(user string) actualView {
	room := p.client.Room(p.room)
	in := slices.ContainsFunc(room.Occupants(), func(o sdk.Occupant) bool { return o.User == user })
	v := actualView{present: in, stale: p.server() == "none", state: "gone", source: "over " + p.server()}
	if in {
		v.state = "there"
	}
	if err := room.Err(); err != nil {
		v.state += fmt.Sprintf(" (%v)", err)
	}
	return v
}
