package hub

import (
	"muster/actors/link"
	"muster/edge/transport/conn"
)

const announceBytes = 64 << 10 // the approximate size limit of one message of an announcement

// openShard announces a shard to its leader and then lets other messages through.
func (h *Hub) openShard(shard uint32, term uint64, up link.Uplink) {
	h.expireCalls(h.Now()) // after a pause of the process, overdue calls must not be sent again
	sh := h.shards[shard]
	if term < sh.term {
		return
	}
	sh.term = term
	h.closeShard(shard)
	sh.link = up
	h.Group.Count.Announced.Add(1)
	if a := h.announce(shard, conn.UserKey{}); !a.failed {
		h.sendWaiting(shard)
		h.resync(a)
	}
}

// closeShard handles the loss of a shard's leader. Calls in flight wait for the next leader if they can be repeated
// safely. The others fail, because their outcome is unknown.
func (h *Hub) closeShard(shard uint32) {
	if h.shards[shard].link == nil {
		return
	}
	h.shards[shard].link = nil
	for id, c := range h.calls {
		switch {
		case c.shard != shard || c.waiting:
		case c.retry == nil || c.unsafe:
			h.finishCall(id, nil)
		default:
			h.waitForLeader(id, c, c.retry)
		}
	}
}

// announceAgain answers a leader that has lost its state of a shard, or of one user.
func (h *Hub) announceAgain(shard uint32, user conn.UserKey) {
	a := h.announce(shard, user)
	if a.failed {
		return
	}
	// An announcement leaves out the sessions whose attach is still in flight.
	for id, c := range h.calls {
		if c.shard == shard && !c.waiting && c.retry.GetAttach() != nil {
			h.sendOrWait(shard, id, c.retry)
		}
	}
	h.resync(a)
}

// Announcement tells a shard's leader everything that this edge node holds in the shard, or for one of its users. It
// is split into messages of bounded size.
type Announcement struct {
	Shard uint32

	hub    *Hub
	id     uint64
	user   conn.UserKey // zero for the whole shard
	next   *link.Announce
	size   int
	failed bool
}

// Whole reports whether the announcement is about the whole shard, and not just one user.
func (a *Announcement) Whole() bool { return a.user.ID == "" }

// Covers reports whether the announcement is about a user of the shard.
func (a *Announcement) Covers(user conn.UserKey) bool { return a.Whole() || user == a.user }

// EachSocket calls f for the attached sockets of the users that the announcement covers.
func (a *Announcement) EachSocket(f func(*conn.Socket)) {
	for _, u := range a.hub.Conns.Users.InShard(a.Shard) {
		if !a.Covers(u.Key) {
			continue
		}
		for _, s := range u.Sockets() {
			if s.Is(conn.Attached) && !s.Closing() {
				f(s)
			}
		}
	}
}

// Reserve returns the message to which to add an item of about the given size. It starts a new message if the current
// one is full. A single user is always announced in one message.
func (a *Announcement) Reserve(bytes int) *link.Announce {
	a.size += bytes
	if a.size > announceBytes && a.size > bytes && a.Whole() {
		a.send()
		a.size = bytes
	}
	return a.next
}

// Grow counts further bytes of the current message without starting a new one.
func (a *Announcement) Grow(bytes int) { a.size += bytes }

func (a *Announcement) send() {
	m := a.next
	m.Id, m.Term, m.App, m.User = a.id, a.hub.Term(a.Shard), a.user.App, a.user.ID
	a.next, a.size = &link.Announce{}, 0
	a.failed = a.failed || !a.hub.Notify(a.Shard, &link.Up{Body: &link.Up_Announce{Announce: m}})
}

// announce collects and sends an announcement. If the link is down, it closes the shard.
func (h *Hub) announce(shard uint32, user conn.UserKey) *Announcement {
	a := &Announcement{Shard: shard, hub: h, id: h.Group.NextID(), user: user, next: &link.Announce{}}
	if a.Whole() {
		h.shards[shard].departures.announce(a)
	}
	for _, f := range h.features {
		if f.AnnounceSessions != nil {
			f.AnnounceSessions(a)
		}
	}
	a.next.SessionsDone = true
	if a.Whole() {
		a.send()
	}
	for _, f := range h.features {
		if f.Announce != nil {
			f.Announce(a)
		}
	}
	a.next.Done = true
	a.send()
	if a.failed {
		h.shards[shard].link = nil
	}
	return a
}

func (h *Hub) resync(a *Announcement) {
	a.EachSocket(func(s *conn.Socket) {
		for i := range h.features {
			if resync := h.features[i].Resync; resync != nil {
				resync(s)
			}
		}
	})
}
