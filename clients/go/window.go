package muster

import (
	"context"
	"errors"
	"iter"
	"maps"
	mathrand "math/rand/v2"
	"slices"
	"time"

	"muster/clients/wire"
)

// RoomMode is how a persistent room reports its occupants, which depends on its size. Ephemeral rooms have no mode and
// behave like ModeFull.
type RoomMode string

const (
	ModeFull    RoomMode = wire.ModeFull    // every change is sent
	ModeMerged  RoomMode = wire.ModeMerged  // changes are batched each second; Occupants loads page by page
	ModeCounted RoomMode = wire.ModeCounted // only the count is sent, every 2 s; use Window to list occupants
)

// Mode returns the room's current mode.
func (r *Room) Mode() RoomMode {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.mode
}

// Counts yields the room's count and mode now and whenever either changes, until ctx ends or the client stops.
func (r *Room) Counts(ctx context.Context) iter.Seq2[int, RoomMode] {
	return func(yield func(int, RoomMode) bool) {
		for count, mode := -1, RoomMode(""); ; {
			r.mu.Lock()
			same, next := count == r.count && mode == r.mode, r.recounted
			count, mode = r.count, r.mode
			r.mu.Unlock()
			if !same && !yield(count, mode) {
				return
			}
			select {
			case <-next:
			case <-ctx.Done():
				return
			case <-r.c.closed:
				return
			}
		}
	}
}

// stands takes how the room stands.
func (r *Room) stands(v Version, count uint32, mode string) {
	r.version, r.count, r.mode = v, int(count), RoomMode(mode)
	close(r.recounted)
	r.recounted = make(chan struct{})
}

// Window is a page of a room's occupants.
type Window struct {
	Occupants []Occupant // sorted by user ID
	Count     int        // the total for the room
	More      bool       // another page follows the last of these occupants
	Mode      RoomMode
}

// Window returns a page of the occupants whose IDs sort after the given one, without entering the room. A limit of 0
// means the maximum, 500.
func (c *Client) Window(ctx context.Context, room, after string, limit uint32) (w Window, err error) {
	err = c.window(ctx, &wire.RoomWindow{Room: room, After: after, Limit: limit}, func(m *wire.RoomWindowReply) {
		w = Window{Count: int(m.GetCount()), More: m.GetMore(), Mode: RoomMode(m.GetMode())}
		for _, o := range m.GetOccupants() {
			w.Occupants = append(w.Occupants, occupant(o))
		}
	})
	return w, err
}

// window calls take in order with the pushes.
func (c *Client) window(ctx context.Context, m *wire.RoomWindow, take func(*wire.RoomWindowReply)) error {
	return c.call(ctx, &wire.Command{Method: &wire.Command_RoomWindow{RoomWindow: m}}, func(r *wire.Reply) bool {
		take(r.GetRoomWindow())
		return true
	})
}

// rollCall is the reading of a merged room's names. Those known before stay until it shows that they have left.
type rollCall struct {
	after  string
	unseen map[string]Occupant
}

// spread is how long, for each occupant, a client that knows names may wait before it reads them again: all do at once.
const spread = 2 * time.Millisecond

// begin takes a list that replaces what was known.
func (r *Room) begin(occupants []*wire.Occupant) {
	r.roll = nil
	if r.mode != ModeMerged || r.o.EnterOnly {
		r.replace(occupants)
		return
	}
	r.roll = &rollCall{unseen: maps.Clone(r.users)}
	go r.callRoll(r.roll, mathrand.N(time.Duration(len(r.users))*spread+1))
}

// callRoll reads pages until the last one, or until another list has begun.
func (r *Room) callRoll(roll *rollCall, wait time.Duration) {
	for tries := 0; sleep(r.c.ctx, wait, nil); {
		r.mu.Lock()
		ask, over := &wire.RoomWindow{Room: r.name, After: roll.after}, r.roll != roll || r.left
		r.mu.Unlock()
		if over {
			return
		}
		taken := false
		err := r.c.window(r.c.ctx, ask, func(m *wire.RoomWindowReply) { taken = r.takePage(roll, m) })
		switch refused := (*Error)(nil); {
		case err == nil && taken:
			tries, wait = 0, 0
		case errors.As(err, &refused) && !refused.Retryable:
			return
		default:
			tries, wait = tries+1, r.c.o.Backoff.random(tries, retryAfter(err))
		}
	}
}

// takePage reports false if the page does not fit what the pushes have said.
func (r *Room) takePage(roll *rollCall, m *wire.RoomWindowReply) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.roll != roll || m.GetMode() != wire.ModeMerged || r.version.Newer(version(m.GetVer())) {
		return false
	}
	for _, o := range m.GetOccupants() {
		r.set(o)
		roll.after = o.GetUser()
	}
	if !m.GetMore() {
		r.roll = nil
		for _, user := range slices.Sorted(maps.Keys(roll.unseen)) {
			r.remove(user, "")
		}
	}
	return true
}
