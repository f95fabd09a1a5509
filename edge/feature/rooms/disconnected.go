package rooms

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

const (
	longestGrace    = 10 * time.Minute
	maxDisconnected = 10_000 // users per hub and generation
)

// disconnected remembers the rooms of sessions that have lost their socket. They stay occupants for a grace period, and
// only this edge node can tell those rooms if the user hides meanwhile. It doesn't learn when a grace period ends, but
// a room ignores updates about users who have left.
type disconnected struct {
	current, previous map[conn.UserKey]*disconnectedUser // generations, which last for longestGrace
	aging             bool
}

type disconnectedUser struct {
	Appearance
	rooms []string // the latest wire.MaxRooms
}

// add records the rooms that a socket occupies, and those that it may occupy through an offer.
func (d *disconnected) add(h *hub.Hub, s *conn.Socket, offered ...string) {
	u := cmp.Or(d.current[s.User.Key], d.previous[s.User.Key], &disconnectedUser{})
	for _, v := range visitsOf(s).list {
		occupies := v.occupy || slices.Contains(offered, v.room)
		if occupies && !slices.Contains(u.rooms, v.room) {
			u.rooms = append(u.rooms, v.room)
		}
	}
	if len(u.rooms) == 0 {
		return
	}
	u.Appearance, u.rooms = *appearanceOf(s.User), slices.Delete(u.rooms, 0, max(len(u.rooms)-wire.MaxRooms, 0))
	if len(d.current) == maxDisconnected {
		d.current, d.previous = nil, d.current
	}
	if d.current == nil {
		d.current = map[conn.UserKey]*disconnectedUser{}
	}
	d.current[s.User.Key] = u
	if !d.aging {
		d.age(h)
	}
}

func (d *disconnected) age(h *hub.Hub) {
	if d.aging = len(d.current)+len(d.previous) > 0; d.aging {
		h.After(longestGrace, func() {
			d.current, d.previous = nil, d.current
			d.age(h)
		})
	}
}

// update changes a user's appearance, and sends it to their rooms if change reports that others see a difference.
func (d *disconnected) update(h *hub.Hub, user conn.UserKey, change func(*Appearance) bool) {
	u := cmp.Or(d.current[user], d.previous[user])
	if u == nil || !change(&u.Appearance) {
		return
	}
	update := &link.RoomCommand_Update{Update: u.occupant(user.ID)}
	for _, room := range u.rooms {
		shard := Key{user.App, room}.Shard()
		c := &link.RoomCommand{App: user.App, Room: room, User: user.ID, What: update}
		h.Pass(shard, func() { h.Group.Hubs.Of(shard).Notify(shard, toRoom(c)) })
	}
}

// keepUpdating lets a connected socket's rooms learn that its user hides, even after the socket has lost its
// subscription to one of them. It may be called in any hub.
func (sv *Service) keepUpdating(s *conn.Socket, offered ...string) {
	home := sv.peers.Of(s.User.Shard)
	sv.hub.Pass(s.User.Shard, func() {
		if !s.Closing() { // or LeaveAll does it
			home.disconnected.add(home.hub, s, offered...)
		}
	})
}
