package app

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/clients/wire"
)

// newsDelay is how long after a user's arrival others may still see them as absent.
const newsDelay = 10 * time.Second

// Audit checks that no acknowledged message is lost, and that no user who stays is shown leaving. Set [World.Audit]
// before the first user connects. Its hooks do nothing on a nil Audit.
type Audit struct {
	Messages int      // that the server has acknowledged
	Views    int      // presences and departures that users have received
	Faults   []string // what the checks have found

	sent   map[string]map[uint64]time.Duration // by room and offset: the due time, which identifies a message
	visits map[string]*visit
}

// visit is a user's latest session. It continues while they reconnect.
type visit struct {
	user     *User
	began    time.Duration
	openedAt time.Duration // when they opened their current room
}

// NewAudit returns an audit without findings.
func NewAudit() *Audit {
	return &Audit{sent: map[string]map[uint64]time.Duration{}, visits: map[string]*visit{}}
}

func (a *Audit) fail(format string, args ...any) {
	a.Faults = append(a.Faults, fmt.Sprintf(format, args...))
}

func (a *Audit) recordConnect(u *User) {
	if a != nil && u.session == "" {
		a.visits[u.Name] = &visit{user: u, began: u.world.Now()}
	}
}

func (a *Audit) recordOpen(u *User) {
	if a != nil {
		a.visits[u.Name].openedAt = u.world.Now()
	}
}

func (a *Audit) recordSend(room string, offset uint64, body string) {
	if a == nil {
		return
	}
	if a.sent[room] == nil {
		a.sent[room] = map[uint64]time.Duration{}
	}
	if a.sent[room][offset] != 0 {
		a.fail("two messages were acknowledged at %s/%d", room, offset)
	}
	a.sent[room][offset] = dueOf(body)
	a.Messages++
}

func (a *Audit) checkPush(viewer *User, push *wire.Push) {
	if a == nil {
		return
	}
	for _, p := range push.GetPresence() {
		a.checkState(viewer, p.User, p.State)
	}
	for _, left := range push.GetRoom().GetLeave() {
		a.Views++
		v, now := a.visits[left.User], viewer.world.Now()
		if v.stays(now) && v.user.open != nil && v.user.open.id == push.Room.Room && now-v.openedAt > newsDelay {
			a.fail("%s saw %s leave %s at %v", viewer.Name, left.User, push.Room.Room, now.Round(time.Second))
		}
	}
}

// checkWatch checks the reply to watching some users, which omits those who are offline.
func (a *Audit) checkWatch(viewer *User, users []string, reply *wire.WatchReply) {
	if a == nil {
		return
	}
	for _, user := range users {
		i := slices.IndexFunc(reply.GetPresences(), func(p *wire.Presence) bool { return p.User == user })
		if i >= 0 {
			a.checkState(viewer, user, reply.Presences[i].State)
		} else if reply.GetDone() && !slices.Contains(reply.Pending, user) {
			a.checkState(viewer, user, wire.State_STATE_OFFLINE)
		}
	}
}

func (a *Audit) checkState(viewer *User, user string, state wire.State) {
	a.Views++
	if now := viewer.world.Now(); state == wire.State_STATE_OFFLINE && a.visits[user].stays(now) {
		a.fail("%s saw %s offline at %v", viewer.Name, user, now.Round(time.Second))
	}
}

func (v *visit) stays(now time.Duration) bool {
	return v != nil && !v.user.left && now-v.began > newsDelay
}

// Rooms returns the rooms that have acknowledged messages.
func (a *Audit) Rooms() []string { return slices.Sorted(maps.Keys(a.sent)) }

// CheckHistory checks that a room stores each acknowledged message once, given its bodies by offset.
func (a *Audit) CheckHistory(room string, bodies map[uint64]string) {
	copies := map[time.Duration]int{}
	for _, body := range bodies {
		copies[dueOf(body)]++
	}
	for offset, due := range a.sent[room] {
		if dueOf(bodies[offset]) != due {
			a.fail("the message at %s/%d is lost", room, offset)
		} else if copies[due] > 1 {
			a.fail("the message at %s/%d is stored %d times", room, offset, copies[due])
		}
	}
}

// CheckDelivered checks that an idle user has caught up with the acknowledged messages of their conversations.
func (a *Audit) CheckDelivered(u *User) {
	for _, r := range u.list {
		for offset := range a.sent[r.id] {
			if offset > r.head {
				a.fail("%s did not receive the message at %s/%d", u.Name, r.id, offset)
			}
		}
	}
}
