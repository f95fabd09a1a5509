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

// setSummary updates the room's version, count and mode, and wakes the readers of Counts.
func (r *Room) setSummary(v Version, count uint32, mode string) {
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

// window fetches a page of occupants, and passes it to take in order with the pushes.
func (c *Client) window(ctx context.Context, m *wire.RoomWindow, take func(*wire.RoomWindowReply)) error {
	return c.call(ctx, &wire.Command{Method: &wire.Command_RoomWindow{RoomWindow: m}}, func(r *wire.Reply) bool {
		take(r.GetRoomWindow())
		return true
	})
}

// occupantScan is the progress of fetching a merged room's occupants page by page. Previously known occupants stay
// until the finished scan shows that they have left.
type occupantScan struct {
	after  string
	unseen map[string]Occupant
}

// scanJitter is the maximum delay of a scan for each known occupant. It keeps a room's clients from all scanning at
// once.
const scanJitter = 2 * time.Millisecond

// applySnapshot replaces the occupants. In a merged room, it starts a scan instead.
func (r *Room) applySnapshot(occupants []*wire.Occupant) {
	r.scan = nil
	if r.mode != ModeMerged || r.o.EnterOnly {
		r.replaceOccupants(occupants)
		return
	}
	r.scan = &occupantScan{unseen: maps.Clone(r.users)}
	go r.scanOccupants(r.scan, mathrand.N(time.Duration(len(r.users))*scanJitter+1))
}

// scanOccupants fetches pages until the last one, or until a newer snapshot replaces the scan.
func (r *Room) scanOccupants(scan *occupantScan, wait time.Duration) {
	for tries := 0; sleep(r.c.ctx, wait, nil); {
		r.mu.Lock()
		ask, over := &wire.RoomWindow{Room: r.name, After: scan.after}, r.scan != scan || r.left
		r.mu.Unlock()
		if over {
			return
		}
		taken := false
		err := r.c.window(r.c.ctx, ask, func(m *wire.RoomWindowReply) { taken = r.applyPage(scan, m) })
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

// applyPage applies one page of a scan. It returns false if the scan was replaced, the mode has changed or the page is
// older than the last push.
func (r *Room) applyPage(scan *occupantScan, m *wire.RoomWindowReply) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.scan != scan || m.GetMode() != wire.ModeMerged || r.version.Newer(version(m.GetVer())) {
		return false
	}
	for _, o := range m.GetOccupants() {
		r.set(o)
		scan.after = o.GetUser()
	}
	if !m.GetMore() {
		r.scan = nil
		for _, user := range slices.Sorted(maps.Keys(scan.unseen)) {
			r.remove(user, "")
		}
	}
	return true
}
