package rooms

import (
	"context"
	"sync"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/edge/feature/watch"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

const (
	sightRetry = 250 * time.Millisecond
	// sightTimeout is longer than a shard takes to settle. After it, subscribers keep what they knew, and new
	// occupants stay invisible until their shard has another leader.
	sightTimeout = 5 * time.Second
	// maxHiddenSteps is how many steps may wait in a room before a hidden occupant's casts are dropped.
	maxHiddenSteps = 256
)

// viewer is a user who looks at a room's occupants.
type viewer struct {
	user   string
	hidden uint32 // see watch.Hidden
}

func viewerOf(s *conn.Socket) viewer { return viewer{s.User.Key.ID, watch.Hidden(s.User)} }

// sights holds what viewers see of the occupants who have a sight.
type sights map[pair]presence.Sight

type pair struct{ occupant, viewer string }

// step is a push or reply about a room's occupants. It waits for earlier steps, and until the sights are known.
type step struct {
	occupants []string
	viewers   func() []viewer
	run       func(sights)
}

// withSight returns the occupants who do not look the same to everyone.
func withSight(lists ...[]*link.Occupant) (users []string) {
	for _, list := range lists {
		for _, o := range list {
			if o.Sight != 0 {
				users = append(users, o.User)
			}
		}
	}
	return users
}

// afterVisibility calls then, in order with the room's pushes, once it is known what a socket sees of the occupants in
// a leader's reply.
func (sv *Service) afterVisibility(s *conn.Socket, r *Room, reply *link.RoomReply, then func(sights)) {
	var occupants []string
	if !reply.GetPartial() {
		occupants = withSight(reply.GetOccupants())
	}
	sv.addStep(s.User.Key.App, r, step{occupants, func() []viewer { return []viewer{viewerOf(s)} }, then})
}

// BroadcastFromHidden is Broadcast for what a hidden occupant sends. Subscribers keep no sight of such a user, so it
// looks them up, and calls render for each whose sight is unlisted.
func (sv *Service) BroadcastFromHidden(r *Room, app, sender string, render Render) {
	if len(r.steps) >= maxHiddenSteps {
		return
	}
	broadcast := func(found sights) {
		sv.Broadcast(r, func(sub *Subscription, s *conn.Socket) []byte {
			if !found[pair{sender, sub.user}].Unlisted() {
				return nil
			}
			return render(sub, s)
		})
	}
	sv.addStep(app, r, step{[]string{sender}, func() []viewer { return sv.viewersOf(r) }, broadcast})
}

func (sv *Service) addStep(app string, r *Room, st step) {
	if len(r.steps) == 0 && len(st.occupants) == 0 {
		st.run(sights{})
	} else if r.steps = append(r.steps, st); len(r.steps) == 1 {
		sv.runSteps(app, r)
	}
}

// runSteps runs a room's steps until one has to wait for sights.
func (sv *Service) runSteps(app string, r *Room) {
	for len(r.steps) > 0 {
		st := r.steps[0]
		if len(st.occupants) > 0 {
			viewers := st.viewers()
			go func() {
				found := fetchSights(sv.hub.Group, app, st.occupants, viewers)
				sv.hub.Send(func() {
					r.steps = r.steps[1:]
					defer sv.runSteps(app, r)
					st.run(found)
				})
			}()
			return
		}
		r.steps = r.steps[1:]
		st.run(sights{})
	}
}

// viewersOf returns the users on this edge node who hear a room.
func (sv *Service) viewersOf(r *Room) (all []viewer) {
	known := map[string]bool{}
	for _, sub := range r.subs {
		if s := sv.hub.Conns.Sockets.ByID(sub.socket); s != nil && sub.Hears() && !known[sub.user] {
			known[sub.user], all = true, append(all, viewerOf(s))
		}
	}
	return all
}

// fetchSights asks the shards of occupants what each viewer sees of them. It blocks.
func fetchSights(g *hub.Group, app string, occupants []string, viewers []viewer) sights {
	found, byShard := make(sights, len(occupants)*len(viewers)), map[uint32][]string{}
	for _, user := range occupants {
		n := link.ShardOf(app, link.KindUser, user)
		byShard[n] = append(byShard[n], user)
	}
	ctx, cancel := context.WithTimeout(context.Background(), sightTimeout)
	defer cancel()
	var all sync.WaitGroup
	var mu sync.Mutex
	for shard, users := range byShard {
		all.Go(func() {
			ask := &link.Sights{Users: users}
			for _, v := range viewers {
				ask.Watchers, ask.Hidden = append(ask.Watchers, v.user), append(ask.Hidden, v.hidden)
			}
			answer := askSights(ctx, g, app, shard, ask)
			mu.Lock()
			defer mu.Unlock()
			for i, sight := range answer {
				found[pair{users[i/len(viewers)], viewers[i%len(viewers)].user}] = presence.Sight(sight)
			}
		})
	}
	all.Wait()
	return found
}

// askSights asks one shard, and retries while it moves. It returns nil if there is no answer.
func askSights(ctx context.Context, g *hub.Group, app string, shard uint32, m *link.Sights) []uint32 {
	for {
		ask := &link.Ask{App: app, What: &link.Ask_Sights{Sights: m}}
		d, err := g.Call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
		a := d.GetAnswer()
		if err == nil && a.GetCode() == link.Code_OK && len(a.GetSights()) == len(m.Users)*len(m.Watchers) {
			return a.Sights
		}
		select {
		case <-time.After(sightRetry):
		case <-ctx.Done():
			return nil
		case <-g.Conns.Done():
			return nil
		}
	}
}
