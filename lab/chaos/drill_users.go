//go:build linux

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/clients/wire"
)

// The parts in a group. Most are idle, because an idle client is the last to notice a dead node.
const (
	lobbyOwner   = iota // owns a lobby, and only listens
	ticketHolder        // has a seat there, and waits for a match
	sender              // has a seat there, and sends messages
	white               // plays against black
	black
	leaver // really leaves during the fault
)

const (
	drillLobbyKind = "party"
	drillPool      = "solo"
	setupWorkers   = 24
	recipients     = 1024 // enough to reach every shard
	visitEvery     = 500 * time.Millisecond
	leaveAfter     = 12 * time.Second
	byeAfter       = 3 * time.Second // from a reload
	// spareTurnTime is what a turn allows beyond the player's thinking. It is less than a client without beats needs
	// to notice a dead node, so its game survives only if the clock stops.
	spareTurnTime = 14 * time.Second
)

// resident is a user who is connected before the fault.
type resident struct {
	app
	name string
}

// group is a set of residents who watch each other and share a room.
type group struct {
	number  int
	members [groupSize]resident // by part
}

func (g *group) room() string  { return fmt.Sprint("room", g.number) }
func (g *group) lobby() string { return fmt.Sprint(drillLobbyKind, ":", g.number) }
func (g *group) game() string  { return fmt.Sprint("chess:", g.number) }

func (g *group) names() (names []string) {
	for _, r := range g.members {
		names = append(names, r.name)
	}
	return names
}

// forEach calls f for 0 to n-1, a few at a time, and returns the first error.
func forEach(n int, f func(int) error) error {
	var all errgroup.Group
	all.SetLimit(setupWorkers)
	for i := range n {
		all.Go(func() error { return f(i) })
	}
	return all.Wait()
}

// sendInterval returns the pause between a sender's messages. Messages and moves each get half of Options.Sends.
func (d *drill) sendInterval() time.Duration {
	interval := 2 * time.Second * time.Duration(len(d.groups)) / time.Duration(d.opt.Sends)
	return min(max(interval, 250*time.Millisecond), 10*time.Second)
}

// setUpResidents connects the residents until ctx ends, and waits until each sees their whole group.
func (d *drill) setUpResidents(ctx context.Context) error {
	residents := make([]resident, d.opt.Sessions/groupSize*groupSize)
	err := forEach(len(residents), func(i int) error {
		name := fmt.Sprint("u", i)
		d.seen.addResident(name)
		a, err := d.connect(ctx, name)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { d.dismiss(a) })
		residents[i] = resident{a, name}
		return d.awaitConnected(ctx, name)
	})
	if err != nil {
		return err
	}
	d.formGroups(residents)
	if err := d.checkSpread(); err != nil {
		return err
	}
	if err := forEach(len(d.groups), func(i int) error { return d.setUpGroup(ctx, d.groups[i]) }); err != nil {
		return err
	}
	for _, g := range d.groups {
		for !d.seen.showsAll(g.names(), d.roomsOnly) {
			if !sleep(ctx, pollInterval) {
				return fmt.Errorf("the users of %s are not all shown to each other and to the backend", g.room())
			}
		}
	}
	d.seen.startJudging()
	return nil
}

// dismiss ends an app after the drill. Without goodbyes, the residents would cause a storm, whose grace periods keep
// the replicas changing for another minute.
func (d *drill) dismiss(a app) {
	defer a.close()
	if !d.basic {
		ctx, cancel := context.WithTimeout(d.load.ctx, d.opt.Settle)
		defer cancel()
		_ = a.bye(ctx) // fails for those who have left
	}
}

func (d *drill) awaitConnected(ctx context.Context, user string) error {
	for !d.seen.resident(user).connected {
		if !sleep(ctx, backoffMin) {
			return errors.New("not connected")
		}
	}
	return nil
}

// formGroups assigns the parts so that each node has users of every part, and each group spans the nodes.
func (d *drill) formGroups(residents []resident) {
	slices.SortStableFunc(residents, func(a, b resident) int {
		return cmp.Compare(d.seen.resident(a.name).node, d.seen.resident(b.name).node)
	})
	count := len(residents) / groupSize
	for n := range count {
		g := &group{number: n}
		for part := range groupSize {
			row := (n + part*count/len(d.load.frontends)) % count
			g.members[part] = residents[row*groupSize+part]
		}
		d.groups = append(d.groups, g)
	}
}

// checkSpread returns an error if a node that will fail has too few users for the drill to prove anything.
func (d *drill) checkSpread() error {
	users := map[string]int{}
	for _, g := range d.groups {
		for _, r := range g.members {
			users[d.seen.resident(r.name).node]++
		}
	}
	if users[""] > 0 { // Pusher clients do not learn their node
		return nil
	}
	d.log(fmt.Sprint("users per node: ", users))
	for _, name := range d.plan.nodes {
		if d.top.spec(name).isFrontend() && users[name] < groupSize {
			return fmt.Errorf("only %d users have connected to %s", users[name], name)
		}
	}
	return nil
}

func (d *drill) setUpGroup(ctx context.Context, g *group) error {
	for part, r := range g.members {
		watched := without(g.names(), []string{r.name})
		if part == lobbyOwner && !d.basic {
			watched = append(watched, speaker)
		}
		if _, err := r.enter(ctx, g.room(), watched, false); err != nil {
			return err
		}
	}
	if d.roomsOnly {
		return nil
	}
	think := max(time.Second, d.sendInterval())
	m := g.members
	return errors.Join(
		d.createLobby(ctx, g.game(), &wire.LobbySettings{
			Start: "ready", MinReady: new(uint32(2)), CountdownMs: new(uint64(0)),
			TurnMs: new(uint64((think + spareTurnTime).Milliseconds())),
		}),
		m[white].play(ctx, g.game(), think),
		m[black].play(ctx, g.game(), think),
		d.createLobby(ctx, g.lobby(), &wire.LobbySettings{Owner: "oldest"}),
		m[lobbyOwner].join(ctx, g.lobby()),
		m[ticketHolder].join(ctx, g.lobby()),
		m[sender].join(ctx, g.lobby()),
		m[ticketHolder].queue(ctx, drillPool))
}

func (d *drill) createLobby(ctx context.Context, id string, settings *wire.LobbySettings) error {
	m := &wire.RoomCreate{Room: id, ClientId: newID(), Settings: &wire.RoomSettings{Join: "everyone", Lobby: settings}}
	if !d.load.retryCall(ctx, http.MethodPost, "/v1/rooms", string(m.AppendJSON(nil)), new(struct{})) {
		return fmt.Errorf("cannot create %s", id)
	}
	return nil
}

// timeRequest repeats try until it succeeds or ctx ends, as a user would, and records the whole wait.
func (d *drill) timeRequest(ctx context.Context, r request, try func() error) {
	r.call = d.now()
	err := try()
	r.firstError = err
	for err != nil && sleep(ctx, backoffMax) {
		err = try()
	}
	r.ret = d.now()
	r.served = err == nil
	d.seen.recordRequest(r)
}

func (d *drill) runSender(work, ctx context.Context, g *group) {
	r := g.members[sender]
	rnd := d.load.newRand(uint64(g.number))
	interval := d.sendInterval()
	for pause := time.Duration(rnd.Int64N(int64(interval))); sleep(work, pause); pause = interval {
		to := fmt.Sprint("r", rnd.IntN(recipients))
		d.timeRequest(ctx, request{user: r.name}, func() error { return d.load.sendFrom(ctx, r, to) })
	}
}

// runLeaver closes an app when it loses its connection, so that no node sees the user go, or else after leaveAfter.
func (d *drill) runLeaver(ctx context.Context, g *group) {
	r := g.members[leaver]
	staying, cancel := context.WithTimeout(ctx, min(leaveAfter, d.plan.hold))
	defer cancel()
	d.seen.awaitDisconnect(staying, r.name)
	if d.plan.fault != reloads {
		d.seen.recordDeparture(r.name)
		r.close()
	} else if err := d.reloadAndSignOut(ctx, r, g.room()); err != nil {
		d.failf("%s failed to reload and sign out: %v", r.name, err)
	}
}

// reloadAndSignOut replaces a user's app with a new one on the same device, which later says bye.
func (d *drill) reloadAndSignOut(ctx context.Context, r resident, room string) error {
	r.close()
	page, err := d.connect(ctx, r.name)
	if err != nil {
		return err
	}
	defer page.close()
	if _, err := page.enter(ctx, room, nil, false); err != nil {
		return err
	}
	sleep(ctx, byeAfter)
	d.seen.recordDeparture(r.name)
	return page.bye(ctx)
}

// runVisitors lets new users arrive at a fixed rate, however long the earlier ones wait.
func (d *drill) runVisitors(work, ctx context.Context) {
	var visits sync.WaitGroup
	for n := 0; sleep(work, visitEvery); n++ {
		name := fmt.Sprint("visitor", n)
		g := d.groups[n%len(d.groups)]
		visits.Go(func() {
			d.timeRequest(ctx, request{user: name, visit: true}, func() error { return d.visit(ctx, name, g) })
		})
	}
	visits.Wait()
}

// visit connects a new user, who looks at a group and sends a message.
func (d *drill) visit(ctx context.Context, name string, g *group) error {
	a, err := d.connect(ctx, name)
	if err != nil {
		return err
	}
	defer func() { go a.close() }() // closing is not part of the wait
	occupants, err := a.enter(ctx, g.room(), g.names(), true)
	if err != nil {
		return err
	}
	for _, user := range without(g.names(), occupants) {
		d.seen.recordSighting(viewKey{name, user, inRoom}, false, "missing from a fresh snapshot")
	}
	if d.roomsOnly {
		return nil
	}
	return d.load.sendFrom(ctx, a, "for-"+name)
}

// callRoll requires that every resident who has stayed is connected and can send.
func (d *drill) callRoll(ctx context.Context) verdict {
	ctx, cancel := context.WithTimeout(ctx, d.opt.Settle)
	defer cancel()
	v := verdict{Checker: "served in the end", Of: "users", Examined: len(d.groups) * (groupSize - 1)}
	_ = forEach(len(d.groups), func(i int) error {
		for _, r := range d.groups[i].members[:leaver] {
			err := d.awaitConnected(ctx, r.name)
			if err == nil && !d.roomsOnly {
				err = d.load.sendFrom(ctx, r, "for-"+r.name)
			}
			if err != nil {
				d.withLock(func() { v.fail("%s: %v", r.name, err) })
			}
		}
		return nil
	})
	return v.finish()
}
