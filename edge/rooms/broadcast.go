package rooms

import (
	"runtime"
	"slices"
	"time"

	"muster/clients/wire"
	"muster/edge/conn"
)

// A broadcast in a persistent room serves at most this many subscribers, or takes this long, in one turn of the hub.
const (
	sliceSize = 256
	sliceTime = 2 * time.Millisecond
)

// Render returns the frame that a broadcast has for one subscriber, or nil. The frame must never be modified.
type Render func(*Subscription, *conn.Socket) []byte

// backlog holds the broadcasts that some subscribers of a room have not received yet.
//
// The hub visits the subscriptions in laps, from the last to the first, and does its other work between slices of a
// lap. Each subscriber gets everything outstanding in one write, so a lap costs the same however much is broadcast
// meanwhile. A subscription catches up before it changes and before it is sent anything of its own. So each subscriber
// sees the same order as if every broadcast were instant.
type backlog struct {
	renders []Render
	first   uint64 // the number of renders[0]
	lap     int    // how many renders everyone will have received when the current lap ends
	next    int    // the current lap has yet to visit the subscriptions before this position
}

func (b *backlog) end() uint64 { return b.first + uint64(len(b.renders)) }

// Broadcast writes to every socket that hears a room.
func (sv *Service) Broadcast(r *Room, render Render) {
	if r.backlog.renders = append(r.backlog.renders, render); len(r.backlog.renders) == 1 {
		sv.serveSlice(r)
	}
}

// serveSlice continues a room's broadcasts for one turn. An ephemeral room is always served completely.
func (sv *Service) serveSlice(r *Room) {
	b := &r.backlog
	defer func() { // also after a panic
		if len(b.renders) > 0 {
			runtime.Gosched() // with one processor, nothing else could reach the mailbox
			sv.hub.Send(func() { sv.serveSlice(r) })
		}
	}()
	for began, n := time.Now(), 0; !r.persistent || n < sliceSize && time.Since(began) < sliceTime; n++ {
		if b.next = min(b.next, len(r.subs)); b.next > 0 {
			b.next--
			sv.catchUp(r, r.subs[b.next])
			continue
		}
		b.renders, b.first = slices.Delete(b.renders, 0, b.lap), b.first+uint64(b.lap)
		if b.lap = len(b.renders); b.lap == 0 {
			return
		}
		b.next = len(r.subs)
	}
}

// catchUp writes the outstanding broadcasts to one subscriber.
func (sv *Service) catchUp(r *Room, sub *Subscription) {
	renders := r.backlog.renders[sub.delivered-r.backlog.first:]
	sub.delivered = r.backlog.end()
	s := sv.hub.Conns.Sockets.ByID(sub.socket)
	if s == nil || s.Closing() || !sub.Hears() {
		return
	}
	if len(renders) == 1 {
		s.Write(renders[0](sub, s))
		return
	}
	sv.joined = sv.joined[:0]
	for _, render := range renders {
		sv.joined = append(sv.joined, render(sub, s)...)
	}
	if len(sv.joined) > 0 {
		s.Deliver(sv.joined, false)
	}
	if cap(sv.joined) > wire.MaxFrame {
		sv.joined = nil
	}
}

// Subscription returns a socket's subscription after writing its outstanding broadcasts, or nil. r may be nil.
func (sv *Service) Subscription(r *Room, s *conn.Socket) *Subscription {
	if r == nil {
		return nil
	}
	i, ok := r.bySocket[s.ID]
	if !ok {
		return nil
	}
	sv.catchUp(r, r.subs[i])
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

// put adds a subscription, or replaces that of the same socket. It receives only later broadcasts.
func (r *Room) put(sub *Subscription) {
	sub.delivered = r.backlog.end()
	if i, ok := r.bySocket[sub.socket]; ok {
		r.subs[i] = sub
	} else {
		r.bySocket[sub.socket], r.subs = len(r.subs), append(r.subs, sub)
	}
}

// remove fills the gap with the last subscription. A lap runs from the last to the first, so it misses nobody.
func (r *Room) remove(sub *Subscription) {
	i, last := r.bySocket[sub.socket], len(r.subs)-1
	r.subs[i], r.bySocket[r.subs[last].socket] = r.subs[last], i
	r.subs = slices.Delete(r.subs, last, last+1)
	delete(r.bySocket, sub.socket)
}
