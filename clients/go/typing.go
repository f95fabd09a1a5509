package muster

import (
	"maps"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// typingTTL is how long the server shows an indicator.
const typingTTL = 6 * time.Second

// indicator identifies a typing indicator: by its author if it was received, and by its recipient if it was sent.
type indicator struct{ user, room string }

// typists holds the typing indicators that are shown now, with the times at which they expire.
type typists struct {
	c *Client

	mu        sync.Mutex
	shown     map[indicator]time.Time
	sent      map[indicator]time.Time
	lastSweep time.Time
}

func newTypists(c *Client) *typists {
	return &typists{c: c, shown: map[indicator]time.Time{}, sent: map[indicator]time.Time{}}
}

// Typists returns the users who are typing in a room, sorted by ID. With "", it returns those who are typing to this
// user.
func (c *Client) Typists(room string) (users []string) {
	c.typists.mu.Lock()
	defer c.typists.mu.Unlock()
	for in, until := range c.typists.shown {
		if in.room == room && time.Now().Before(until) {
			users = append(users, in.user)
		}
	}
	slices.Sort(users)
	return users
}

// Typing reports to a user or a room that this user has started or stopped typing. Kind is text (the default), audio or
// video. Sending a message there stops it. The update is dropped if the client is disconnected or at its rate limit.
func (c *Client) Typing(t Typing) {
	if !t.Stop {
		c.recordInput()
	}
	if !c.pace.allowUnacked() {
		return
	}
	c.typists.set(c.typists.sent, indicator{t.User, t.Room}, typingTTL, t.Stop)
	c.send(&wire.Command{Method: &wire.Command_Typing{Typing: &wire.Typing{
		User: t.User, Room: t.Room, Kind: t.Kind, Stop: t.Stop,
	}}})
}

// set starts or stops an indicator in one of the tables, and reports whether it was shown before.
func (ty *typists) set(table map[indicator]time.Time, in indicator, ttl time.Duration, stop bool) (was bool) {
	ty.mu.Lock()
	defer ty.mu.Unlock()
	now := time.Now()
	if now.Sub(ty.lastSweep) > typingTTL {
		ty.lastSweep = now
		expired := func(_ indicator, until time.Time) bool { return !now.Before(until) }
		maps.DeleteFunc(ty.shown, expired)
		maps.DeleteFunc(ty.sent, expired)
	}
	was = now.Before(table[in])
	delete(table, in)
	if !stop {
		table[in] = now.Add(ttl)
	}
	return was
}

// endOwn stops this user's indicator for a message that they send, so that the server accepts their next one at once.
func (ty *typists) endOwn(m *wire.Send) {
	for _, in := range []indicator{{room: roomOf(m, ty.c.Session().User)}, {user: m.User}} {
		if ty.set(ty.sent, in, 0, true) {
			ty.c.Typing(Typing{User: in.user, Room: in.room, Stop: true})
		}
	}
}

// apply records the indicators in a push, and ends those of the authors of its messages.
func (ty *typists) apply(push *wire.Push) {
	for _, m := range push.GetMessages() {
		if m.From == "" || !isMessage(m) {
			continue
		}
		ty.endShown(indicator{m.From, m.Room})
		if wire.KindOf(m.Room) == wire.DirectKind {
			ty.endShown(indicator{user: m.From})
		}
	}
	for _, t := range push.GetTyping() {
		ty.set(ty.shown, indicator{t.User, t.Room}, millis(t.TtlMs), t.Stop)
		ty.report(Typing{User: t.User, Room: t.Room, Kind: t.Kind, Stop: t.Stop, TTL: millis(t.TtlMs)})
	}
}

func (ty *typists) endShown(in indicator) {
	if ty.set(ty.shown, in, 0, true) {
		ty.report(Typing{User: in.user, Room: in.room, Stop: true})
	}
}

func (ty *typists) report(t Typing) {
	if f := ty.c.o.OnTyping; f != nil {
		ty.c.callbacks.run(func() { f(t) })
	}
}
