package rooms

import (
	"slices"

	"muster/edge/transport/conn"
)

// Render returns the frame that a broadcast has for one subscriber, or nil. The frame must never be modified.
type Render func(*Subscription, *conn.Socket) []byte

// Broadcast writes to every socket that hears a room.
func (sv *Service) Broadcast(r *Room, render Render) {
	for _, sub := range r.subs {
		if s := sv.hub.Conns.Sockets.ByID(sub.socket); s != nil && !s.Closing() && sub.Hears() {
			sv.hub.Out.Broadcast(s, render(sub, s))
		}
	}
}

// Subscription returns a socket's subscription, or nil. r may be nil.
func (sv *Service) Subscription(r *Room, s *conn.Socket) *Subscription {
	if r == nil {
		return nil
	}
	i, ok := r.bySocket[s.ID]
	if !ok {
		return nil
	}
	return r.subs[i]
}

// EachOfUser calls f with the result of Subscription for each socket of a user that is in a room.
func (sv *Service) EachOfUser(r *Room, app, user string, f func(*Subscription, *conn.Socket)) {
	for _, s := range sv.hub.Conns.Users.Get(app, user).Sockets() {
		if sub := sv.Subscription(r, s); sub != nil {
			f(sub, s)
		}
	}
}

// put adds a subscription, or replaces that of the same socket.
func (r *Room) put(sub *Subscription) {
	if i, ok := r.bySocket[sub.socket]; ok {
		r.subs[i] = sub
	} else {
		r.bySocket[sub.socket], r.subs = len(r.subs), append(r.subs, sub)
	}
}

// remove fills the gap with the last subscription.
func (r *Room) remove(sub *Subscription) {
	i, last := r.bySocket[sub.socket], len(r.subs)-1
	r.subs[i], r.bySocket[r.subs[last].socket] = r.subs[last], i
	r.subs = slices.Delete(r.subs, last, last+1)
	delete(r.bySocket, sub.socket)
}
