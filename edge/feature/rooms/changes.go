package rooms

import (
	"slices"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/feature/watch"
	"muster/edge/transport/conn"
)

// lastSight is what a subscriber was last told about an occupant who has a sight.
type lastSight struct {
	presence.Sight
	info string
}

// applyChange pushes a change of a room's occupants to its subscribers.
func (sv *Service) applyChange(shard uint32, term uint64, c *link.RoomChange) {
	if r := sv.rooms[shard][Key{c.App, c.Room}]; r != nil {
		sv.addStep(c.App, r, step{
			occupants: withSight(c.Enter, c.Update),
			viewers:   func() []viewer { return sv.viewersOf(r) },
			run:       func(found sights) { sv.broadcastChange(r, term, c, found) },
		})
	}
}

// broadcastChange sends one frame to the subscribers who see the change as it is, and one to each group of the others.
func (sv *Service) broadcastChange(r *Room, term uint64, c *link.RoomChange, found sights) {
	plain, always := len(withSight(c.Enter, c.Update)) == 0, c.All || c.Mode != r.mode
	r.mode = c.Mode
	for _, o := range slices.Concat(c.Enter, c.Update) {
		sv.EachOfUser(r, c.App, o.User, func(sub *Subscription, _ *conn.Socket) { sub.enteredAt = o.EnteredAt })
	}
	var common []byte
	variants := map[string][]byte{}
	sv.Broadcast(r, func(sub *Subscription, _ *conn.Socket) []byte {
		if !sub.listed && !c.All { // only their list shows who is hidden from them, and it will cover this change
			return nil
		}
		if plain && sub.seesUnfiltered(c) {
			if common == nil {
				common = changeFrame(term, c)
			}
			return common
		}
		seen := sub.filterChange(c, found)
		if !always && len(seen.Enter)+len(seen.Update)+len(seen.Leave) == 0 {
			return nil
		}
		key := variantKey(seen)
		if variants[key] == nil {
			variants[key] = changeFrame(term, seen)
		}
		return variants[key]
	})
}

// occupantAs returns an occupant as a viewer sees them, or nil if they are invisible to the viewer.
func occupantAs(o *link.Occupant, viewer string, found sights) *link.Occupant {
	if o.Sight == 0 {
		return o
	}
	sight := found[pair{o.User, viewer}]
	if !sight.Listed() {
		return nil
	}
	return &link.Occupant{User: o.User, State: uint32(sight.State()), Info: o.Info, EnteredAt: o.EnteredAt}
}

// filterOccupants returns a list of occupants as a viewer sees it, and the sights that it is based on.
func filterOccupants(viewer string, all []*link.Occupant,
	found sights) (seen []*link.Occupant, last map[string]lastSight) {
	for _, o := range all {
		if o.Sight != 0 && !o.Hidden {
			if last == nil {
				last = map[string]lastSight{}
			}
			last[o.User] = lastSight{found[pair{o.User, viewer}], o.Info}
		}
		if o = occupantAs(o, viewer, found); o != nil {
			seen = append(seen, o)
		}
	}
	return seen, last
}

// resetSights starts over from a complete list of occupants, and returns the list for the client. A large room's list
// is not sent to clients.
func (sub *Subscription) resetSights(mode string, all []*link.Occupant, found sights) (seen []*link.Occupant) {
	seen, sub.sights = filterOccupants(sub.user, all, found)
	sub.invisible = countInvisible(sub.sights)
	if isLarge(mode) {
		return nil
	}
	return seen
}

func countInvisible(last map[string]lastSight) (n uint32) {
	for _, l := range last {
		if !l.Listed() {
			n++
		}
	}
	return n
}

// seesUnfiltered reports whether the subscriber may be sent a change as it is, provided that none of the occupants in
// it has a sight now.
func (sub *Subscription) seesUnfiltered(c *link.RoomChange) bool {
	if len(sub.sights) == 0 {
		return true
	}
	hadSight := func(o *link.Occupant) bool { _, ok := sub.sights[o.User]; return ok }
	return sub.invisible == 0 && !c.All && !slices.ContainsFunc(c.Enter, hadSight) &&
		!slices.ContainsFunc(c.Update, hadSight) && !slices.ContainsFunc(c.Leave, hadSight)
}

// filterChange returns a change as the subscriber sees it, and updates their sights.
func (sub *Subscription) filterChange(c *link.RoomChange, found sights) *link.RoomChange {
	out := &link.RoomChange{Room: c.Room, Version: c.Version, All: c.All, Mode: c.Mode}
	for _, user := range withSight(c.Enter, c.Update) {
		if _, ok := found[pair{user, sub.user}]; !ok { // the shard did not answer, so the last sight stands
			found[pair{user, sub.user}] = sub.sights[user].Sight
		}
	}
	if c.All {
		out.Enter = sub.resetSights(c.Mode, c.Enter, found)
		out.Count = c.Count - min(sub.invisible, c.Count)
		return out
	}
	for _, o := range c.Leave {
		if was, ok := sub.sights[o.User]; !ok || was.Listed() {
			out.Leave = append(out.Leave, o)
		}
		delete(sub.sights, o.User)
	}
	for i, o := range slices.Concat(c.Enter, c.Update) {
		was, had := sub.sights[o.User]
		absent := i < len(c.Enter) || had && !was.Listed() // from the client's list
		now := occupantAs(o, sub.user, found)
		delete(sub.sights, o.User)
		if o.Sight != 0 {
			if sub.sights == nil {
				sub.sights = map[string]lastSight{}
			}
			sub.sights[o.User] = lastSight{found[pair{o.User, sub.user}], o.Info}
		}
		switch {
		case now == nil && absent:
		case now == nil:
			out.Leave = append(out.Leave, &link.Occupant{User: o.User, Reason: uint32(presence.ReasonExplicit)})
		case absent:
			out.Enter = append(out.Enter, now)
		case had && uint32(was.State()) == now.State && was.info == o.Info, !had && o.Same && o.State == now.State:
			// Nothing has changed that this subscriber may see.
		default:
			out.Update = append(out.Update, now)
		}
	}
	sub.invisible = countInvisible(sub.sights)
	out.Count = c.Count - min(sub.invisible, c.Count)
	return out
}

// variantKey is equal for those filtered forms of one change that encode to the same frame.
func variantKey(c *link.RoomChange) string {
	b := []byte{byte(c.Count), byte(c.Count >> 8)}
	for _, list := range [][]*link.Occupant{c.Enter, c.Update, c.Leave} {
		b = append(b, byte(len(list)), byte(len(list)>>8))
		for _, o := range list {
			b = append(append(b, o.User...), 0, byte(o.State))
		}
	}
	return string(b)
}

func changeFrame(term uint64, c *link.RoomChange) []byte {
	p := &wire.RoomPush{
		Room: c.Room, Ver: []uint64{term, c.Version}, Enter: occupantsOf(c.Enter), Update: occupantsOf(c.Update),
		Count: c.Count, All: c.All, Mode: c.Mode,
	}
	for _, o := range c.Leave {
		p.Leave = append(p.Leave, &wire.RoomLeft{User: o.User, Reason: wire.LeaveReason(o.Reason)})
	}
	return conn.PushFrame(&wire.Push{Room: p})
}

// occupantsOf converts occupants to the client protocol, leaving out invisible users.
func occupantsOf(list []*link.Occupant) []*wire.Occupant {
	out := make([]*wire.Occupant, 0, len(list))
	for _, o := range list {
		if !o.Hidden {
			out = append(out, &wire.Occupant{
				User: o.User, State: watch.StateOf(o.State), Info: o.Info, EnteredAt: watch.Millis(o.EnteredAt),
			})
		}
	}
	return out
}
