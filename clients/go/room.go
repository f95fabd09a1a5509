package muster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// RoomOptions selects a room and how to enter it.
type RoomOptions struct {
	Room string
	// Info is visible to the other occupants. It is encoded as JSON, up to 1 KiB.
	Info any
	// SubscribeOnly watches the occupants without becoming one. EnterOnly becomes an occupant without receiving updates
	// about the others.
	SubscribeOnly, EnterOnly bool
}

func (o RoomOptions) check() error {
	if !wire.ValidID(o.Room) && !wire.ValidRoom(o.Room) {
		return fmt.Errorf("muster: %q is not a valid room", o.Room)
	}
	info, err := rawJSON(o.Info)
	if err != nil {
		return err
	}
	if len(info) > wire.MaxInfo {
		return fmt.Errorf("muster: the info for room %s is larger than %d bytes", o.Room, wire.MaxInfo)
	}
	return nil
}

// Occupant is a user in a room.
type Occupant struct {
	User    string
	State   State
	Info    json.RawMessage
	Entered time.Time
}

// RoomChange is one change to a room's occupants.
type RoomChange struct {
	Kind     Kind
	Occupant Occupant // for Leave, the last known state
	Reason   string   // for Leave: explicit, timeout, kicked, node_lost, expired, or "" if unknown
}

// Room is a room that the client has entered. The client enters it again after each reconnect.
type Room struct {
	c    *Client
	name string
	tail tail

	mu      sync.Mutex
	o       *RoomOptions // wanted; another pointer for each EnterRoom
	before  *RoomOptions // what holds if an EnterRoom fails; nil: the client is not in the room
	version Version
	users   map[string]Occupant
	reasons map[string]string // of those who left, for the feeds
	count   int
	err     error
	left    bool
	feeds   feedSet[Occupant]

	timelines map[*Timeline]struct{}
	implicit  bool          // only timelines have entered it
	pushed    Position      // the last entry that a push has told of
	outside   bool          // the session is not in the room, and retryEnter has to bring it there
	retrying  bool          // retryEnter runs
	wake      chan struct{} // makes retryEnter try now

	mode      RoomMode
	recounted chan struct{} // closed when count or mode may have changed
	roll      *rollCall     // nil: no names are being read
}

func newRoom(c *Client, o RoomOptions) *Room {
	return &Room{c: c, name: o.Room, o: &o, before: &o, users: map[string]Occupant{}, reasons: map[string]string{},
		feeds: feedSet[Occupant]{}, recounted: make(chan struct{}), timelines: map[*Timeline]struct{}{},
		wake: make(chan struct{}, 1)}
}

// Name returns the room's ID.
func (r *Room) Name() string { return r.name }

// Occupants returns the known occupants, sorted by user ID. The room's Mode determines whether the list is complete.
func (r *Room) Occupants() []Occupant {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]Occupant, 0, len(r.users))
	for _, user := range slices.Sorted(maps.Keys(r.users)) {
		list = append(list, r.users[user])
	}
	return list
}

// Count returns the number of occupants.
func (r *Room) Count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.count
}

// Err returns why the client is not in the room, or nil. After a refusal, or when the user has lost access, the room has
// no occupants, and the client keeps trying to enter it until LeaveRoom.
func (r *Room) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// Leave leaves the room.
func (r *Room) Leave(ctx context.Context) error { return r.c.LeaveRoom(ctx, r.name) }

// Changes iterates over occupant changes until ctx ends or the client stops. It starts with an Enter for each occupant.
// Unconsumed changes to one user are merged.
func (r *Room) Changes(ctx context.Context) iter.Seq[RoomChange] {
	users := func() []string { return slices.Sorted(maps.Keys(r.users)) }
	return iterateChanges(ctx, r.c.closed, &r.mu, r.feeds, users, r.next)
}

func (r *Room) next(f *feed[Occupant]) (RoomChange, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		user, ok := f.pop()
		if !ok {
			return RoomChange{}, false
		}
		before, was := f.seen[user]
		now, is := r.users[user]
		switch {
		case is && !was:
			f.seen[user] = now
			return RoomChange{Kind: Enter, Occupant: now}, true
		case is && !same(before, now):
			f.seen[user] = now
			return RoomChange{Kind: Update, Occupant: now}, true
		case was && !is:
			delete(f.seen, user)
			return RoomChange{Kind: Leave, Occupant: before, Reason: r.reasons[user]}, true
		}
	}
}

func same(a, b Occupant) bool {
	return a.User == b.User && a.State == b.State && string(a.Info) == string(b.Info) && a.Entered.Equal(b.Entered)
}

func (r *Room) options() *RoomOptions {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.o
}

func (o *RoomOptions) enter() *wire.RoomEnter {
	info, _ := rawJSON(o.Info) // checked before
	return &wire.RoomEnter{Room: o.Room, SubscribeOnly: o.SubscribeOnly, EnterOnly: o.EnterOnly, Info: info}
}

// command enters the room and applies the answer.
func (r *Room) command() (*wire.Command, func(*wire.Reply) bool) {
	if r.isLeft() {
		return nil, nil
	}
	return r.entering(r.options())
}

func (r *Room) entering(o *RoomOptions) (*wire.Command, func(*wire.Reply) bool) {
	cmd := &wire.Command{Method: &wire.Command_RoomEnter{RoomEnter: o.enter()}}
	return cmd, func(reply *wire.Reply) bool {
		r.answer(reply.GetRoomEnter())
		return true
	}
}

func leaveCommand(room string) *wire.Command {
	return &wire.Command{Method: &wire.Command_RoomLeave{RoomLeave: &wire.RoomLeave{Room: room}}}
}

// answer replaces the occupants by those of a snapshot, unless it has none or a push was newer.
func (r *Room) answer(m *wire.RoomEnterReply) {
	defer r.missEntries() // what was said before the server told of it
	r.mu.Lock()
	defer r.mu.Unlock()
	switch e := m.GetError(); {
	case e.GetRetryable(): // what the client knows is still the best that it has
		r.keepEntering()
		signal(r.wake)
		return
	case e != nil:
		r.refuse(refusal(e))
		return
	}
	r.err, r.outside = nil, false
	if len(m.GetVer()) == 0 || r.version.Newer(version(m.GetVer())) {
		return // without a version who is there is not known yet: a push lists everybody
	}
	r.stands(version(m.GetVer()), m.GetCount(), m.GetMode())
	r.begin(m.GetOccupants())
}

// replace takes a whole list: whoever is not in it has left.
func (r *Room) replace(occupants []*wire.Occupant) {
	gone := maps.Clone(r.users)
	for _, o := range occupants {
		delete(gone, o.GetUser())
		r.set(o)
	}
	for _, user := range slices.Sorted(maps.Keys(gone)) {
		r.remove(user, "")
	}
}

func (r *Room) push(m *wire.RoomPush) {
	if m.GetAll() { // the room has moved, or its changes got lost on the way to this server
		r.missEntries()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	v := version(m.GetVer())
	if !v.Newer(r.version) {
		return
	}
	r.stands(v, m.GetCount(), m.GetMode())
	if m.GetAll() {
		r.begin(m.GetEnter())
		return
	}
	for _, o := range m.GetEnter() {
		r.set(o)
	}
	for _, o := range m.GetUpdate() {
		r.set(o)
	}
	for _, l := range m.GetLeave() {
		r.remove(l.GetUser(), l.GetReason().Name())
	}
}

func (r *Room) set(m *wire.Occupant) {
	o := occupant(m)
	r.users[o.User] = o
	delete(r.reasons, o.User)
	if r.roll != nil {
		delete(r.roll.unseen, o.User)
	}
	r.feeds.notify(o.User)
}

func (r *Room) remove(user, reason string) {
	delete(r.users, user)
	if len(r.feeds) > 0 {
		r.reasons[user] = reason
	} else {
		clear(r.reasons)
	}
	r.feeds.notify(user)
}

func (r *Room) isLeft() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.left
}

func occupant(m *wire.Occupant) Occupant {
	return Occupant{
		User: m.GetUser(), State: state(m.GetState()), Info: optionalJSON(m.GetInfo()), Entered: instant(m.GetEnteredAt()),
	}
}

// EnterRoom enters a room, and enters it again after each reconnect until LeaveRoom. If the client is already in the
// room, it replaces the options and returns the same Room.
func (c *Client) EnterRoom(ctx context.Context, o RoomOptions) (*Room, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	c.mu.Lock()
	r := c.rooms[o.Room]
	if r == nil {
		r = newRoom(c, o)
		r.before = nil
		c.rooms[o.Room] = r
	}
	r.want(&o)
	c.mu.Unlock()
	_, on := r.entering(&o)
	next := func() *wire.Command {
		cmd, _ := r.command()
		return cmd
	}
	if err := c.callWhileBusy(ctx, next, on); err != nil {
		reverted := c.notEntered(r, &o)
		if _, refused := errors.AsType[*Error](err); reverted && !refused {
			// As when ctx ended before the answer: the server may have taken it.
			c.sendInBackground(func() *wire.Command { return c.wantedState(o.Room) })
		}
		return nil, err
	}
	r.mu.Lock()
	r.before, r.implicit = &o, false
	r.mu.Unlock()
	return r, nil
}

func (r *Room) want(o *RoomOptions) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.o = o
}

// notEntered goes back to what held before an enter that has failed, unless there was another one since. It reports
// whether the server may have to go back, too.
func (c *Client) notEntered(r *Room, o *RoomOptions) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.o != o || r.left {
		return false
	}
	if r.before != nil {
		r.o = r.before
		return true
	}
	if len(r.timelines) > 0 { // they were opened meanwhile
		r.implicit = true
		r.keepEntering()
		return false
	}
	r.left = true
	delete(c.rooms, r.name)
	return true
}

// wantedState returns the command that enters or leaves a room, whichever the application wants now.
func (c *Client) wantedState(name string) *wire.Command {
	if r := c.Room(name); r != nil {
		cmd, _ := r.command()
		return cmd
	}
	return leaveCommand(name)
}

// Room returns a room that was entered through Options.Rooms or EnterRoom, or nil.
func (c *Client) Room(name string) *Room {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rooms[name]
}

// LeaveRoom leaves a room.
func (c *Client) LeaveRoom(ctx context.Context, name string) error {
	c.mu.Lock()
	c.forgetRoom(name)
	c.mu.Unlock()
	return c.leave(ctx, name)
}

// forgetRoom ends a Room. c.mu is held.
func (c *Client) forgetRoom(name string) {
	if r := c.rooms[name]; r != nil {
		r.mu.Lock()
		r.left = true
		for t := range r.timelines {
			t.stop()
		}
		r.mu.Unlock()
		r.tail.miss()
		delete(c.rooms, name)
	}
}

// ListRoom returns a room's occupants and their total count without entering it. For a large room, it returns the first
// Window.
func (c *Client) ListRoom(ctx context.Context, name string) (list []Occupant, count int, err error) {
	w, err := c.Window(ctx, name, "", 0)
	return w.Occupants, w.Count, err
}
