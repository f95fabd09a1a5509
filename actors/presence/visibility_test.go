package presence

import (
	"maps"
	"slices"
	"testing"
	"time"
)

// sight is what somebody sees of the user in a room.
func (m *model) sight(owner, by string) Sight {
	if r := m.rel[by]; r != nil && (r.blocked || r.blockedBy) {
		return SightNone
	}
	s, mask := Sight(1), m.mask(owner, Watcher{User: by})
	restricted := m.rules[FieldState].Rule != Everyone && m.rules[FieldReceipts].Rule != Everyone
	if restricted && mask&(FieldState|FieldReceipts) == 0 {
		if m.view().State == Offline {
			return SightNone
		}
		s |= sightUnlisted
	}
	if mask&FieldState != 0 {
		s += Sight(m.view().State)
	}
	if mask&FieldTyping != 0 {
		s |= sightTyping
	}
	return s
}

// glimpses is what an actor's rooms were told last, and what each user saw then.
type glimpses struct {
	told  bool
	sight uint64
	by    map[string]Sight
}

// checkSight holds that rooms are told whenever somebody sees the user differently, and that 0 is for those whom all
// see alike.
func (w *world) checkSight(a *actor, p *Shown) {
	by := map[string]Sight{}
	for user := range w.actors {
		if user != a.key.ID {
			by[user] = a.m.sight(a.key.ID, user)
		}
	}
	g := &a.glimpses
	if p != nil && p.Live > 0 {
		was := g.sight
		switch {
		case p.Self != nil:
			g.sight = p.Self.Sight
		case p.Resight != nil:
			g.sight = *p.Resight
		}
		if !g.told || g.sight != was {
			g.told, g.by = true, by
		}
	}
	if lives, _ := a.m.counts(); lives == 0 || !g.told {
		*g = glimpses{}
		return
	}
	all := Sight(1) + Sight(a.m.view().State) | sightTyping
	for _, user := range slices.Sorted(maps.Keys(by)) {
		if was, ok := g.by[user]; ok && g.sight != 0 && was != by[user] || g.sight == 0 && by[user] != all {
			w.fail("%s is seen by %s in rooms as %b, which were told %x and %b",
				a.key.ID, user, by[user], g.sight, was)
		}
	}
}

// checkSights demands that the shard answers for rooms what holds.
func (w *world) checkSights() {
	for _, user := range sortedKeys(w.actors) {
		a := w.actors[user]
		if lives, _ := a.m.counts(); lives == 0 {
			continue
		}
		for _, by := range sortedKeys(w.actors) {
			if got, ok := w.gw.Sight(a.key, Watcher{User: by}); by != user && (!ok || got != a.m.sight(user, by)) {
				w.fail("%s is seen by %s in rooms as %b (%v), but the truth is %b",
					user, by, got, ok, a.m.sight(user, by))
			}
		}
	}
}

// The last block that ends leaves nothing to be kept of the user, and rooms are told all the same.
func TestSightAfterBlocks(t *testing.T) {
	cfg := DefaultConfig()
	u := NewUser(&cfg, time.Time{})
	u.Step(noon, Attach{Conn: Conn{Edge: "e", Incarnation: 1, ID: 1}, Session: "s", Device: "d", Class: Web})
	u.Step(noon, SetRelations{Block: []string{"bob"}})
	for _, change := range []SetRelations{{Unblock: []string{"bob"}}, {Block: []string{"bob"}},
		{Unblock: []string{"bob"}}} {
		p := u.Step(noon.Add(time.Hour), change).Publish
		if p == nil || p.Resight == nil || (*p.Resight == 0) != (change.Block == nil) {
			t.Errorf("%+v: %+v", change, p)
		}
	}
	if u.Step(noon.Add(time.Hour), Tick{}); u.optional != nil {
		t.Errorf("kept are %+v", *u.optional)
	}
}
