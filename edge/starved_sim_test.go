package edge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/link"
	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

const (
	starvedStep   = 100 * time.Millisecond
	starvedFor    = 15 * time.Second        // after which no further connection breaks
	quickReturn   = 4300 * time.Millisecond // within the ordinary grace period, even over a slow link
	slowReturn    = 40 * time.Second        // within the failure grace, even after a pause
	restlessUsers = 3                       // with the one who leaves, too few for a storm
)

var starvedRooms = []string{"hall", "desk"}

func roomShards() (shards []uint32) {
	for _, room := range starvedRooms {
		shards = append(shards, link.ShardOf(app, link.KindRoom, room))
	}
	return shards
}

// starvedSim moves shards between slow core nodes while connections break. Its users watch each other and share their
// rooms. All but one return within the grace period that they were promised, so neither a client nor the backend may
// ever be told that they have gone.
type starvedSim struct {
	*starvedCluster
	rng    *rand.Rand
	began  time.Time
	users  []*starvedUser
	leaver *starvedUser
	names  []string
	shards []uint32 // of the users and rooms
	agenda []starvedAction
	trace  []string
	wrong  []string
}

type starvedAction struct {
	at time.Duration
	do func()
}

type starvedUser struct {
	name      string
	session   string
	attempt   uint64
	socket    *client // nil between two connections
	connected bool    // the connect was answered, and has entered all rooms
}

// starvedSituations begin at the time 0.
var starvedSituations = []struct {
	name  string
	begin func(*starvedSim)
}{
	{"storm", func(s *starvedSim) {
		at := s.between(0, 2*time.Second)
		for _, u := range s.users {
			away := s.between(8*time.Second, slowReturn)
			s.after(at+s.between(0, 300*time.Millisecond), func() { s.drop(u, away) })
		}
		if s.rng.IntN(2) == 0 {
			s.pauseCores(at+s.between(0, 2*time.Second), s.between(2*time.Second, 12*time.Second))
		}
		move := s.randomMove(s.between(0, 3*time.Second), s.upTo(time.Second, 14*time.Second))
		move.onlyRooms = s.rng.IntN(3) == 0
		s.moveShards(move)
	}},
	{"rebalance", func(s *starvedSim) {
		s.startRestlessUsers()
		for range 4 {
			s.after(s.between(0, 10*time.Second), s.shed)
		}
		s.moveShards(s.randomMove(s.between(2*time.Second, 8*time.Second), s.upTo(time.Second)))
	}},
	{"resume", func(s *starvedSim) {
		s.startRestlessUsers()
		s.moveShards(s.randomMove(s.between(2*time.Second, 8*time.Second), s.upTo(2*time.Second)))
	}},
	{"resume during a pause", func(s *starvedSim) {
		s.startRestlessUsers()
		s.pauseCores(s.between(2*time.Second, 8*time.Second), s.between(2*time.Second, 8*time.Second))
	}},
}

func (s *starvedSim) now() time.Duration { return time.Since(s.began) }

func (s *starvedSim) note(format string, args ...any) {
	s.trace = append(s.trace, fmt.Sprint(s.now(), " ", fmt.Sprintf(format, args...)))
}

func (s *starvedSim) between(least, most time.Duration) time.Duration {
	return least + time.Duration(s.rng.Int64N(int64(most-least)+1)).Truncate(starvedStep)
}

// upTo returns a duration up to one of the limits.
func (s *starvedSim) upTo(limits ...time.Duration) time.Duration {
	return s.between(0, limits[s.rng.IntN(len(limits))])
}

func (s *starvedSim) after(d time.Duration, do func()) {
	s.agenda = append(s.agenda, starvedAction{s.now() + d, do})
}

// slowMove is the course of a handover of several shards. Its phases follow each other.
type slowMove struct {
	onlyRooms bool          // otherwise the users' shards move too
	at        time.Duration // when the leaders send their handovers
	serving   time.Duration // how long they go on serving
	slowDisks bool          // they commit nothing in that time
	outage    time.Duration // until the next leaders open the shards
	late      time.Duration // until those hear from the edge node
}

func (s *starvedSim) randomMove(at, outage time.Duration) slowMove {
	return slowMove{
		at: at, serving: s.upTo(2500 * time.Millisecond), slowDisks: s.rng.IntN(3) == 0, outage: outage,
		late: s.upTo(0, 2900*time.Millisecond, 8*time.Second),
	}
}

func (s *starvedSim) moveShards(m slowMove) {
	shards := s.shards
	if m.onlyRooms {
		shards = roomShards()
	}
	s.after(m.at, func() {
		s.note("handovers are sent; slow disks: %v", m.slowDisks)
		s.slowDownDisks(m.slowDisks)
		for _, id := range shards {
			s.sendHandover(id, s.other(id))
		}
	})
	s.after(m.at+m.serving, func() {
		s.note("the shards close")
		for _, id := range shards {
			s.shut(id, s.home[id])
		}
		s.slowDownDisks(false)
	})
	s.after(m.at+m.serving+m.outage, func() {
		s.note("the shards open; the edge node is %v late", m.late)
		for _, k := range s.slow {
			k.hold(m.late)
		}
		for _, id := range shards {
			s.open(id, s.other(id))
		}
	})
}

func (s *starvedSim) slowDownDisks(slow bool) {
	for _, m := range s.cores {
		m.sync(slow)
	}
}

// pauseCores pauses all core nodes, as if they shared a machine. A single one would lose its shards in a failover.
func (s *starvedSim) pauseCores(at, length time.Duration) {
	s.after(at, func() {
		s.note("the core nodes pause for %v", length)
		for _, k := range s.slow {
			k.pause(length)
		}
	})
}

func (s *starvedSim) shed() {
	s.note("the edge node sheds half of its clients")
	s.edge.Shed(0.5)
}

func (s *starvedSim) startRestlessUsers() {
	for _, u := range s.users[:restlessUsers] {
		s.dropRepeatedly(u)
	}
}

func (s *starvedSim) dropRepeatedly(u *starvedUser) {
	s.after(s.between(starvedStep, 2*time.Second), func() {
		if s.now() < starvedFor {
			s.drop(u, s.between(2*time.Second, quickReturn))
			s.dropRepeatedly(u)
		}
	})
}

// drop breaks a user's connection, if they have one.
func (s *starvedSim) drop(u *starvedUser, away time.Duration) {
	if u.connected {
		s.note("%s drops for %v", u.name, away)
		s.reconnectAfter(u, away)
	}
}

func (s *starvedSim) reconnectAfter(u *starvedUser, away time.Duration) {
	u.socket.ws.CloseNow()
	u.socket = nil
	u.connected = false
	s.after(away, func() { s.connect(u) })
}

func (s *starvedSim) connect(u *starvedUser) {
	s.note("%s connects", u.name)
	u.attempt++
	m := &wire.Connect{Token: u.name, DeviceId: "d1", SessionId: u.session, Attempt: u.attempt, Watch: s.names}
	for _, room := range starvedRooms {
		m.Rooms = append(m.Rooms, &wire.RoomEnter{Room: room})
	}
	u.socket = s.dial()
	u.socket.send(&wire.Command{Method: &wire.Command_Connect{Connect: m}})
}

// receive checks what a user's client has received, and reconnects it if necessary.
func (s *starvedSim) receive(u *starvedUser) {
	failed := false
	for _, f := range u.socket.frames() {
		s.checkPush(u, f.GetPush())
		if r := f.GetConnect(); r != nil {
			u.session = r.SessionId
			failed = slices.ContainsFunc(r.Rooms, func(r *wire.RoomEnterReply) bool { return r.Error != nil })
			u.connected = !failed
			s.note("%s is connected; a room has failed: %v", u.name, failed)
		}
	}
	ended := len(u.socket.end) > 0
	switch {
	case ended && u.connected:
		s.note("%s is sent away", u.name)
		s.reconnectAfter(u, s.upTo(time.Second, 20*time.Second))
	case ended, failed:
		s.reconnectAfter(u, time.Second)
	}
}

func (s *starvedSim) checkPush(to *starvedUser, push *wire.Push) {
	for _, p := range push.GetPresence() {
		if p.State == offline && !p.Stale {
			s.reportGone(p.User, "is shown offline to %s at %v", to.name, s.now())
		}
	}
	for _, o := range push.GetRoom().GetLeave() {
		s.reportGone(o.User, "is shown leaving to %s at %v", to.name, s.now())
	}
}

func (s *starvedSim) reportGone(user, format string, args ...any) {
	if user != s.leaver.name {
		s.wrong = append(s.wrong, user+" "+fmt.Sprintf(format, args...))
	}
}

// checkEvents requires that the backend was told of the leaver's departures, and of no others.
func (s *starvedSim) checkEvents() {
	left := 0
	for _, id := range s.shards {
		for _, e := range s.departures(id) {
			s.reportGone(e.User, "has the event %s %s at %v", e.Type, e.Json, time.UnixMilli(e.At).Sub(s.began))
			if e.User == s.leaver.name {
				left++
			}
		}
	}
	if left < 1+len(starvedRooms) {
		s.wrong = append(s.wrong, s.leaver.name+" is a ghost")
	}
}

// step runs the actions that are due, in the order in which they were added.
func (s *starvedSim) step() {
	time.Sleep(starvedStep)
	for _, u := range s.users {
		if u.socket != nil {
			s.receive(u)
		}
	}
	isDue := func(a starvedAction) bool { return a.at <= s.now() }
	for i := slices.IndexFunc(s.agenda, isDue); i >= 0; i = slices.IndexFunc(s.agenda, isDue) {
		do := s.agenda[i].do
		s.agenda = slices.Delete(s.agenda, i, i+1)
		do()
		synctest.Wait()
	}
}

func (s *starvedSim) stepUntil(end time.Duration) {
	for s.now() < end {
		s.step()
	}
}

// addUsers connects the users, and waits until the shards have stored them.
func (s *starvedSim) addUsers(seed uint64) {
	s.shards = roomShards()
	for i := range 10 {
		u := &starvedUser{name: fmt.Sprintf("u%d-%d", i, seed)}
		s.users = append(s.users, u)
		s.names = append(s.names, u.name)
		s.shards = append(s.shards, shardOf(u.name))
	}
	slices.Sort(s.shards)
	s.shards = slices.Compact(s.shards)
	s.leaver = s.users[len(s.users)-1]
	for _, u := range s.users {
		s.connect(u)
	}
	s.stepUntil(s.between(4*time.Second, 6*time.Second))
}

// run connects the users, calls begin at the time 0, when one of them leaves, and waits until all is over.
func (s *starvedSim) run(seed uint64, begin func(*starvedSim)) {
	s.began = time.Now()
	s.addUsers(seed)
	s.began = time.Now()
	s.trace = nil
	s.leaver.socket.ws.CloseNow()
	s.users = s.users[:len(s.users)-1]
	begin(s)
	s.stepUntil(starvedFor + 80*time.Second)
	for _, u := range s.users {
		if !u.connected {
			s.wrong = append(s.wrong, u.name+" is not let in")
		}
	}
	s.checkEvents()
}

func playStarved(t *testing.T, seed uint64, bug func(*actors.Config)) (trace, failure string) {
	situation := starvedSituations[seed%uint64(len(starvedSituations))]
	synctest.Test(t, func(t *testing.T) {
		s := &starvedSim{rng: rand.New(rand.NewPCG(seed, 6))}
		s.starvedCluster = newStarvedCluster(t, s.upTo(200*time.Millisecond), bug)
		s.run(seed, situation.begin)
		trace, failure = simtest.JoinLines(slices.Insert(s.trace, 0, situation.name), s.wrong)
	})
	return trace, failure
}

const starvedSeeds = 20

//muster:tier more
//muster:race release its stories have the race detector in CI
func TestStarvedSim(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: starvedSeeds}, func(t *testing.T, seed uint64) (trace, failure string) {
		return playStarved(t, seed, nil)
	})
}

func starvedDefect(name string, bug func(*actors.Config)) simtest.Bug {
	checkers := simtest.Checkers{
		{Name: "false offline", Says: "is shown offline"}, {Name: "false leave", Says: "is shown leaving"},
		{Name: "false event", Says: "has the event"}, {Name: "departure shown in time", Says: "is a ghost"},
	}
	try := checkers.Try(func(t *testing.T, seed uint64) (trace, failure string) { return playStarved(t, seed, bug) })
	return simtest.Bug{Name: name, In: "core", Within: starvedSeeds, Sample: starvedSeeds, Try: try}
}

var starvedDefects = []simtest.Bug{
	starvedDefect("a storm is not noticed", func(c *actors.Config) {
		others := c.Others
		c.Others = func() (sessions, lost uint64) {
			sessions, lost = others() // also stops the loop in a pause
			return sessions + 1000, lost
		}
	}),
	starvedDefect("the failure grace never ends", func(c *actors.Config) { c.Presence.GraceNodeLost = time.Hour }),
}
