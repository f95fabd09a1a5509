package actors

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/notify"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
	"muster/internal/release"
)

var needsToken = Config{Push: true}

// pushesTo returns the stored push.request events of a user, oldest first.
func (d *disk) pushesTo(t *testing.T, user string) (all []wire.PushEvent) {
	t.Helper()
	span := row.EventsFrom(0)
	_ = d.Scan(shardOf(user), span.From, span.To, func(_, value []byte) bool {
		e, err := row.DecodeEvent(value)
		if err != nil {
			t.Fatal(err)
		}
		if e.Type == wire.EventPushRequest && e.User == user {
			all = append(all, decode[wire.PushEvent](t, e.Json))
		}
		return true
	})
	return all
}

// expectPushes compares all pushes to a user so far, each as its collapse key, offset and badge.
func (d *disk) expectPushes(t *testing.T, user string, want ...string) {
	t.Helper()
	var got []string
	for _, e := range d.pushesTo(t, user) {
		got = append(got, fmt.Sprintf("%s %d, badge %d", e.CollapseKey, e.Offset, e.UnreadTotal))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the pushes to %s are %q, want %q", user, got, want)
	}
}

func TestFirstTokenRestoresTheBadgeAndPushesNoBacklog(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.replied(e.orders("u1", "team:threads", `"room.create":{"members":["u0"],"settings":{"threads":true}}`))
		e.replied(e.orders("u1", "team:threads", sayHello))
		e.replied(e.orders("u0", "team:threads", `"send":{"body":"1","reply_to":2}`))
		e.createRoomOf("team:old", 2)
		e.createRoomOf("team:new", 2)
		e.replied(e.orders("u0", "team:old", `"send":{"body":"1","mentions":["u1"]}`))
		e.replied(e.orders("u0", "team:old", sayHello))
		pass(5 * time.Minute)
		e.setPushToken("u1", "phone")
		pass(time.Minute)
		d.expectPushes(t, "u1")

		e.replied(e.orders("u0", "team:new", sayHello))
		pass(time.Minute)
		e.replied(e.orders("u0", "team:old", sayHello))
		pass(time.Minute)
		d.expectPushes(t, "u1", "team:new 2, badge 4", "team:old 4, badge 5")
	})
}

func TestFirstTokenGetsARecentMessage(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(time.Minute)
		d.expectPushes(t, "u1")
		e.setPushToken("u1", "phone")
		pass(time.Minute)
		d.expectPushes(t, "u1", "team:a 2, badge 1")
	})
}

func TestOnlyTheFirstTokenAsksAllRooms(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		const rooms = 450 // three steps
		e := c.edges[0]
		for i := range rooms {
			room := fmt.Sprint("team:", i)
			create := &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Members: []string{"u0", "u1"}}}
			e.replied(e.tell(room, &wire.Command{Method: create}))
			e.replied(e.orders("u0", room, sayHello))
		}
		pass(5 * time.Minute)
		e.setPushToken("u1", "phone")
		synctest.Wait()
		d.lose(shardOf("u1"), true)
		pass(time.Minute)

		e.setPushToken("u1", "")
		e.replied(e.orders("u1", "team:0", `"read":{"offset":2}`))
		pass(time.Minute)
		before := c.costSoFar(d)
		e.setPushToken("u1", "phone")
		pass(time.Minute)
		if activations := c.costSoFar(d).activations - before.activations; activations > 2 {
			t.Errorf("the second token activates %d actors, want the user's and the token's", activations)
		}
		e.replied(e.orders("u0", "team:1", sayHello))
		pass(time.Minute)
		d.expectPushes(t, "u1", fmt.Sprintf("team:1 3, badge %d", rooms))
	})
}

// A room's new leader repeats all reports of a round if one of them was unanswered.
func TestCopyOfAnIgnoredReportPushesNothing(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		const room = "team:a"
		e := c.edges[0]
		e.createRoomOf(room, 3)
		e.createRoomOf("team:b", 2)
		d.lose(shardOf("u2"), false)
		e.replied(e.orders("u0", room, sayHello))
		pass(5 * time.Second)
		e.replied(e.orders("u1", room, `"read":{"offset":2}`))
		pass(5 * time.Second)
		e.setPushToken("u1", "phone")
		pass(5 * time.Second)
		d.lose(roomShardOf(room), true)
		pass(time.Minute)
		e.replied(e.orders("u0", "team:b", sayHello))
		pass(time.Minute)
		d.expectPushes(t, "u1", "team:b 2, badge 1")
	})
}

// The clock of the room's node is behind, so a new report seems to be older than the token.
func TestReportFromASlowClockIsStillPushed(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		const room = "team:a"
		e := c.edges[0]
		e.createRoomOf(room, 2)
		e.setPushToken("u1", "phone")
		pass(5 * time.Second)
		notifier := domain.Actor{Kind: notify.NotifierKind, Key: domain.Key{App: app, ID: "u1"}}
		ahead := &notify.Head{TrackedSince: time.Now().Add(time.Minute).UnixMilli()}
		d.put(shardOf("u1"), row.Puts(nil, notifier, []domain.Put{{Row: kernel.HeadRow(), Value: ahead}})[0])
		d.lose(shardOf("u1"), true)
		e.replied(e.orders("u0", room, sayHello))
		pass(30 * time.Second)
		d.expectPushes(t, "u1", "team:a 2, badge 1")
		e.replied(e.orders("u1", room, `"read":{"offset":2}`))
		pass(5 * time.Second)
		if users := d.storedPushes(t, wire.EventPushCancel, 2); len(users) != 1 {
			t.Errorf("the push is cancelled for %v", users)
		}
	})
}

// A leader that has been replaced may not know of a token.
func TestReportIsIgnoredOnlyByAConfirmedLeader(t *testing.T) {
	onDisk(t, 1, needsToken, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		expectOpen := func(when string, want int64) {
			t.Helper()
			if synctest.Wait(); c.node.stats.Transfers.Load() != want {
				t.Errorf("%s: %d reports are unanswered, want %d", when, c.node.stats.Transfers.Load(), want)
			}
		}
		d.hush(true)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(1500 * time.Millisecond)
		expectOpen("before the confirmation", 1)
		for _, done := range d.hush(false) {
			done(shard.ErrNotLeader)
		}
		expectOpen("after its failure", 1)
		pass(5 * time.Second)
		expectOpen("after a retry", 0)
	})
}

func TestWhatKeepsEventsForUsersWithoutTokens(t *testing.T) {
	withReminders := needsToken
	withReminders.UnreadAfter = time.Hour
	withOldNodes := needsToken
	withOldNodes.Level = func() release.Level { return release.V06 }
	for _, cfg := range []Config{withReminders, withOldNodes, {Push: true, PushWithoutToken: true}} {
		onDisk(t, 1, cfg, func(c *cluster, d *disk) {
			e := c.edges[0]
			e.createRoomOf("team:a", 2)
			e.replied(e.orders("u0", "team:a", sayHello))
			pass(5 * time.Second)
			d.expectPushes(t, "u1", "team:a 2, badge 1")
		})
	}
}

func TestDeletionReachesTheEventsOfAUserWhoIsIgnoredSince(t *testing.T) {
	var level atomic.Uint32
	level.Store(uint32(release.V06))
	cfg := needsToken
	cfg.Level = func() release.Level { return release.Level(level.Load()) }
	onDisk(t, 1, cfg, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(time.Minute)
		level.Store(uint32(release.V07))
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(time.Minute)
		e.replied(e.orders("u0", "team:a", `"delete":{"offset":2}`))
		pass(5 * time.Minute)
		if pushes := d.pushesTo(t, "u1"); len(pushes) != 1 || pushes[0].Preview != "" {
			t.Errorf("the events are %+v, want the first one, without its preview", pushes)
		}
	})
}

// Users register their first tokens at random times, while messages are sent and read and shards fail over.
func TestTokensAtRandomTimesLoseNoPushAndNoCount(t *testing.T) {
	for seed := range uint64(12) {
		onDisk(t, 1, needsToken, func(c *cluster, d *disk) { chatWithLateTokens(c, d, seed) })
	}
}

func chatWithLateTokens(c *cluster, d *disk, seed uint64) {
	const members = 8
	t := c.t
	e := c.edges[0]
	rnd := rand.New(rand.NewPCG(seed, 0))
	rooms := []string{"team:a", "team:b", "team:c"}
	for _, room := range append(rooms, "team:probe") {
		e.createRoomOf(room, members)
	}
	type membership struct{ user, room string }
	last := map[string]uint64{}
	read := map[membership]uint64{}
	owed := map[membership]uint64{}
	hasToken := map[string]bool{}
	for range 80 {
		user := fmt.Sprint("u", 1+rnd.IntN(members-1))
		room := rooms[rnd.IntN(len(rooms))]
		switch n := rnd.IntN(10); {
		case n < 1:
			e.setPushToken(user, user)
			hasToken[user] = true
			synctest.Wait()
		case n < 3:
			d.lose([]uint32{shardOf(user), roomShardOf(room)}[rnd.IntN(2)], true)
		case n < 5 && last[room] != 0:
			call := e.orders(user, room, fmt.Sprintf(`"read":{"offset":%d}`, last[room]))
			pass(200 * time.Millisecond)
			e.replied(call)
			read[membership{user, room}] = last[room]
			delete(owed, membership{user, room})
		default:
			last[room] = e.replied(e.orders("u0", room, sayHello)).GetSend().Offset
			for user := range hasToken {
				owed[membership{user, room}] = last[room]
			}
		}
		pass(time.Duration(1+rnd.IntN(5000)) * time.Millisecond)
	}
	for i := 1; i < members; i++ {
		e.setPushToken(fmt.Sprint("u", i), fmt.Sprint("u", i))
	}
	pass(2 * time.Minute)
	e.replied(e.orders("u0", "team:probe", sayHello))
	pass(10 * time.Second)

	for i := 1; i < members; i++ {
		user := fmt.Sprint("u", i)
		pushed := map[string]uint64{}
		badge := uint64(0)
		unread := uint64(1) // the probe
		for _, p := range d.pushesTo(t, user) {
			if p.Offset <= pushed[p.Room] || len(p.Devices) == 0 {
				t.Errorf("seed %d: %s gets %+v after offset %d", seed, user, p, pushed[p.Room])
			}
			pushed[p.Room] = p.Offset
			badge = p.UnreadTotal
		}
		for _, room := range rooms {
			m := membership{user, room}
			unread += max(last[room], 1) - max(read[m], 1) // the first entry is no message
			if pushed[room] < owed[m] {
				t.Errorf("seed %d: %s has no push for %d in %s", seed, user, owed[m], room)
			}
		}
		if badge != unread {
			t.Errorf("seed %d: the badge of %s is %d, want %d", seed, user, badge, unread)
		}
	}
}
