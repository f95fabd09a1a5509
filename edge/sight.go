package edge

import (
	"context"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// Most occupants are seen alike by everyone: what changes of them is encoded once for all sockets. Of the others, who
// have a sight, the shard of the occupant says what each subscriber sees; sockets that see the same share a frame.

// lastSight is what a subscriber was last told of an occupant who is not seen alike by all.
type lastSight struct {
	presence.Sight
	info string
}

// looker is somebody who looks at a room's occupants.
type looker struct {
	user   string
	hidden uint32
}

// sights is what lookers see of occupants.
type sights map[looked]presence.Sight

type looked struct{ user, by string }

// step is something that a room's subscribers are told. It waits for those before it, and until it is known who sees
// what.
type step struct {
	users   []string
	lookers func() []looker
	do      func(sights)
}

// sighted is what a room's next step has waited for.
type sighted struct{ then func() }

// unlike are the occupants who are not seen alike by all.
func unlike(lists ...[]*link.Occupant) (users []string) {
	for _, list := range lists {
		for _, o := range list {
			if o.Sight != 0 {
				users = append(users, o.User)
			}
		}
	}
	return users
}

// next takes a step when it is its turn.
func (h *hub) next(app string, r *roomHere, s step) {
	if len(r.steps) == 0 && len(s.users) == 0 {
		s.do(sights{})
		return
	}
	if r.steps = append(r.steps, s); len(r.steps) == 1 {
		h.advance(app, r)
	}
}

func (h *hub) advance(app string, r *roomHere) {
	for len(r.steps) > 0 {
		s := r.steps[0]
		if len(s.users) > 0 {
			by := s.lookers()
			go func() {
				found := h.edge.look(app, s.users, by)
				h.tell(&sighted{func() {
					r.steps = r.steps[1:]
					defer h.advance(app, r)
					s.do(found)
				}})
			}()
			return
		}
		r.steps = r.steps[1:]
		s.do(sights{})
	}
}

const (
	lookAgain = 250 * time.Millisecond
	// longer than a shard settles; then what was known holds, and who is new is shown to nobody, until the shard has
	// another leader
	lookFor = 5 * time.Second
)

// look asks the shards of the users what each looker sees. A shard that moves is asked again.
func (e *Edge) look(app string, users []string, by []looker) sights {
	found := make(sights, len(users)*len(by))
	lists := map[uint32][]string{}
	for _, user := range users {
		n := link.ShardOf(app, link.KindUser, user)
		lists[n] = append(lists[n], user)
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookFor)
	defer cancel()
	var all sync.WaitGroup
	var mu sync.Mutex
	for n, users := range lists {
		all.Go(func() {
			answer := e.lookAt(ctx, app, n, users, by)
			mu.Lock()
			defer mu.Unlock()
			for i, s := range answer {
				found[looked{users[i/len(by)], by[i%len(by)].user}] = presence.Sight(s)
			}
		})
	}
	all.Wait()
	return found
}

// lookAt asks one shard, again while it moves; nil: it did not say.
func (e *Edge) lookAt(ctx context.Context, app string, n uint32, users []string, by []looker) []uint32 {
	ask := &link.Sights{Users: users}
	for _, l := range by {
		ask.Watchers, ask.Hidden = append(ask.Watchers, l.user), append(ask.Hidden, l.hidden)
	}
	for {
		d, err := e.Call(ctx, &link.Up{
			Shard: n, Body: &link.Up_Ask{Ask: &link.Ask{App: app, What: &link.Ask_Sights{Sights: ask}}},
		})
		switch a := d.GetAnswer(); {
		case err == nil && a.GetCode() == link.Code_OK && len(a.GetSights()) == len(users)*len(by):
			return a.Sights
			// a core of the minor version before leads it now, which takes all to be seen alike
		case a.GetCode() == link.Code_BAD_REQUEST:
			return nil
		}
		select {
		case <-time.After(lookAgain):
		case <-ctx.Done():
			return nil
		case <-e.done:
			return nil
		}
	}
}

// lookers are the users here who are told of the room's changes.
func (h *hub) lookers(r *roomHere) (all []looker) {
	known := map[string]bool{}
	for _, t := range r.seats {
		if s := h.edge.sockets.byConn(t.conn); s != nil && t.hears() && !known[t.user] {
			known[t.user] = true
			all = append(all, looker{t.user, s.user.hidden.Load()})
		}
	}
	return all
}

// as is the occupant as somebody sees it; nil: not at all.
func as(o *link.Occupant, user string, found sights) *link.Occupant {
	if o.Sight == 0 {
		return o
	}
	s := found[looked{o.User, user}]
	if s == presence.SightNone {
		return nil
	}
	return &link.Occupant{User: o.User, State: uint32(s.State()), Info: o.Info, EnteredAt: o.EnteredAt}
}

// seenBy is the whole room as somebody sees it, and what it is to remember of it.
func seenBy(user string, all []*link.Occupant, found sights) (list []*link.Occupant, known map[string]lastSight) {
	for _, o := range all {
		if o.Sight != 0 && !o.Hidden {
			if known == nil {
				known = map[string]lastSight{}
			}
			known[o.User] = lastSight{found[looked{o.User, user}], o.Info}
		}
		if o = as(o, user, found); o != nil {
			list = append(list, o)
		}
	}
	return list, known
}

// listTo goes on with what a core says of a room for a socket in its turn, and when it is known what that sees.
func (h *hub) listTo(s *socket, r *roomHere, d *link.Down, then func(sights)) {
	var users []string
	if is := d.GetRoom(); !is.GetPartial() {
		users = unlike(is.GetOccupants())
	}
	by := func() []looker { return []looker{{s.user.key.User, s.user.hidden.Load()}} }
	h.next(s.user.key.App, r, step{users, by, then})
}

// see begins anew with a list of the whole room, and returns what the seat's user is told of it. That of a large room
// is for the edge alone.
func (t *seat) see(mode string, all []*link.Occupant, found sights) (list []*link.Occupant) {
	list, t.sees = seenBy(t.user, all, found)
	if t.blind = blocked(t.sees); isLarge(mode) {
		return nil
	}
	return list
}

// blocked is how many occupants are not seen at all.
func blocked(sees map[string]lastSight) (n uint32) {
	for _, s := range sees {
		if s.Sight == presence.SightNone {
			n++
		}
	}
	return n
}

// asAll reports that a change of occupants whom all see alike is told to the seat's user as to everyone.
func (t *seat) asAll(c *link.RoomChange) bool {
	if len(t.sees) == 0 {
		return true
	}
	known := func(o *link.Occupant) bool { _, ok := t.sees[o.User]; return ok }
	return t.blind == 0 && !c.All && !slices.ContainsFunc(c.Enter, known) && !slices.ContainsFunc(c.Update, known) &&
		!slices.ContainsFunc(c.Leave, known)
}

// own is a change as the seat's user sees it.
func (t *seat) own(c *link.RoomChange, found sights) *link.RoomChange {
	out := &link.RoomChange{Room: c.Room, Version: c.Version, All: c.All, Mode: c.Mode}
	for _, user := range unlike(c.Enter, c.Update) {
		k := looked{user, t.user}
		if _, ok := found[k]; !ok {
			found[k] = t.sees[user].Sight
		}
	}
	if c.All {
		out.Enter = t.see(c.Mode, c.Enter, found)
		out.Count = c.Count - min(t.blind, c.Count)
		return out
	}
	for _, o := range c.Leave {
		if was, ok := t.sees[o.User]; !ok || was.Sight != presence.SightNone {
			out.Leave = append(out.Leave, o)
		}
		delete(t.sees, o.User)
	}
	for i, o := range slices.Concat(c.Enter, c.Update) {
		was, ok := t.sees[o.User]
		hid := ok && was.Sight == presence.SightNone
		now := as(o, t.user, found)
		if delete(t.sees, o.User); o.Sight != 0 {
			if t.sees == nil {
				t.sees = map[string]lastSight{}
			}
			t.sees[o.User] = lastSight{found[looked{o.User, t.user}], o.Info}
		}
		switch {
		case now == nil && (hid || i < len(c.Enter)):
		case now == nil:
			out.Leave = append(out.Leave, &link.Occupant{User: o.User, Reason: uint32(presence.ReasonExplicit)})
		case hid || i < len(c.Enter):
			out.Enter = append(out.Enter, now)
		case ok && uint32(was.State()) == now.State && was.info == o.Info, !ok && o.Same && o.State == now.State:
			// nothing that this one may see
		default:
			out.Update = append(out.Update, now)
		}
	}
	t.blind = blocked(t.sees)
	out.Count = c.Count - min(t.blind, c.Count)
	return out
}

// roomKey is equal for changes that are told in the same words, among those made from one.
func roomKey(c *link.RoomChange) string {
	b := []byte{byte(c.Count), byte(c.Count >> 8)}
	for _, list := range [][]*link.Occupant{c.Enter, c.Update, c.Leave} {
		b = append(b, byte(len(list)), byte(len(list)>>8))
		for _, o := range list {
			b = append(append(b, o.User...), 0, byte(o.State))
		}
	}
	return string(b)
}

// tellRoom tells the subscribers here of a change: most the same, and some what they see.
func (h *hub) tellRoom(term uint64, r *roomHere, c *link.RoomChange, found sights) {
	plain, news := len(unlike(c.Enter, c.Update)) == 0, c.All || c.Mode != r.mode
	r.mode = c.Mode
	for _, o := range slices.Concat(c.Enter, c.Update) {
		for _, t := range h.seatsOf(r, presence.Key{App: c.App, User: o.User}) {
			t.since = o.EnteredAt
		}
	}
	var all *broadcast
	own := map[string]*broadcast{}
	h.tellSeats(r, func(t *seat, _ *socket) []byte {
		if !t.listed && t.state.Sight != 0 && !c.All { // it may have a block there; the list that follows has this
			return nil
		}
		if plain && t.asAll(c) {
			if all == nil {
				all = newBroadcast(roomPush(term, c))
			}
			return all.frame()
		}
		mine := t.own(c, found)
		if !news && len(mine.Enter)+len(mine.Update)+len(mine.Leave) == 0 {
			return nil
		}
		key := roomKey(mine)
		if own[key] == nil {
			own[key] = newBroadcast(roomPush(term, mine))
		}
		return own[key].frame()
	})
}

func roomPush(term uint64, c *link.RoomChange) *wire.Push {
	p := &wire.RoomPush{
		Room: c.Room, Ver: []uint64{term, c.Version}, Enter: occupantsOf(c.Enter), Update: occupantsOf(c.Update),
		Count: c.Count, All: c.All, Mode: c.Mode,
	}
	for _, o := range c.Leave {
		p.Leave = append(p.Leave, &wire.RoomLeft{User: o.User, Reason: wire.LeaveReason(o.Reason)})
	}
	return &wire.Push{Room: p}
}
