package edge_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

// roomCalls counts the calls from the edge node to rooms.
type roomCalls struct {
	link.Core
	count        *atomic.Int32
	ignoreOffers bool // like a core node of adc6776
}

func (k roomCalls) Up(m *link.Up) {
	if m.GetAct().GetRoom() != "" || m.GetRoom().GetCall() != 0 {
		k.count.Add(1)
	}
	if k.ignoreOffers && m.GetAct() != nil {
		m = proto.CloneOf(m)
		m.GetAct().Enter = nil
	}
	k.Core.Up(m)
}

func TestRoundTripsOfAJoin(t *testing.T) {
	for name, tc := range map[string]struct {
		lobby   string
		oldCore bool
		calls   int32
	}{
		"plain":           {`{}`, false, 1},
		"with a code":     {`{"code":true}`, false, 1},
		"conversation":    {`{"conversation":true}`, false, 1},
		"exclusive group": {`{"group":"g"}`, false, 1},
		"older core node": {`{}`, true, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var calls atomic.Int32
				count := func(k link.Core) link.Core { return roomCalls{k, &calls, tc.oldCore} }
				c := newCluster(t, 2, true, faults{core: count}, openToRooms)
				defer c.close()
				time.Sleep(4 * time.Second)
				c.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":%s}}`, tc.lobby)
				ann, bob := user(&c.world, "ann"), user(&c.world, "bob")
				for _, command := range []string{joinGame, `"room.create":{"kind":"own",$id,"settings":{"lobby":{}}}`} {
					calls.Store(0)
					if ann.asks(command, `"user":"ann"`); calls.Load() != tc.calls {
						t.Errorf("%s took %d calls, want %d", command, calls.Load(), tc.calls)
					}
				}
				ann.asks(`"typing":{"room":"game:1"}`)
				bob.asks(joinGame, `"user":"ann"`, `"user":"bob"`)
				ann.heard(5*time.Second, `"members":[{"user":"bob"`, `"enter":[{"user":"bob"`, "!disconnected")
			})
		})
	}
}

// joinSlowly has Bob join Ann's lobby, and commits the join only after meanwhile has run.
func joinSlowly(t *testing.T, lobby string, meanwhile func(c *cluster, bob *client), then func(ann, bob *client)) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2, false, faults{}, openToRooms)
		defer c.close()
		leader := c.home[gameShard]
		c.move(link.ShardOf(app, link.KindUser, "bob"), c.other(gameShard))
		time.Sleep(4 * time.Second)
		c.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":%s}}`, lobby)
		ann, bob := user(&c.world, "ann"), user(&c.world, "bob")
		ann.asks(joinGame)
		leader.sync(true)
		bob.send(commandOf(t, joinGame))
		synctest.Wait()
		meanwhile(c, bob)
		synctest.Wait()
		leader.sync(false)
		then(ann, bob)
	})
}

func TestJoinDoesNotUndoWhatFollowedIt(t *testing.T) {
	hide := func(_ *cluster, bob *client) { bob.asks(`"status":{"state":"invisible"}`) }
	staysHidden := func(ann, _ *client) {
		ann.heard(20*time.Second, `"members":[{"user":"bob"`, `!"enter":[{"user":"bob"`, "!disconnected")
	}
	t.Run("invisible", func(t *testing.T) { joinSlowly(t, `{}`, hide, staysHidden) })
	t.Run("invisible, then a new leader", func(t *testing.T) {
		joinSlowly(t, `{}`, func(c *cluster, bob *client) {
			hide(c, bob)
			c.move(gameShard, c.other(gameShard))
		}, staysHidden)
	})
	t.Run("disconnected", func(t *testing.T) {
		joinSlowly(t, `{}`, func(_ *cluster, bob *client) { bob.ws.CloseNow() }, func(ann, _ *client) {
			ann.heard(5*time.Second, `!"enter":[{"user":"bob"`, "disconnected")
		})
	})
}

// A change behind a join is either in the reply or pushed after it, also if the reply waits for the user's list.
func TestJoinMissesNoChange(t *testing.T) {
	for _, lobby := range []string{`{}`, `{"conversation":true}`} {
		joinSlowly(t, lobby, func(c *cluster, _ *client) {
			go c.backend(`"room.add":{"room":"game:1","users":["zoe"]}`)
		}, func(_, bob *client) { bob.heard(time.Second, `"room.join"`, `"user":"zoe"`) })
	}
}

// countsOffers counts the commands that reach a core node with an enter.
type countsOffers struct {
	link.Core
	count *atomic.Int32
}

func (k countsOffers) Up(m *link.Up) {
	if m.GetAct().GetEnter() != nil {
		k.count.Add(1)
	}
	k.Core.Up(m)
}

// The next leader cannot know whether the session has changed or ended since the offer.
func TestOfferDoesNotReachTheNextLeader(t *testing.T) {
	var offers atomic.Int32
	f := faults{core: func(k link.Core) link.Core { return countsOffers{k, &offers} }}
	movingLobby(t, f, func(t *testing.T, c *cluster, _ *client) {
		bob := user(&c.world, "bob")
		c.home[gameShard].sync(true)
		join := bob.send(commandOf(t, joinGame))
		synctest.Wait()
		offers.Store(0)
		c.handOver(func() {})
		if has(t, asJSON(bob.reply(join)), `"user":"bob"`); offers.Load() != 0 {
			t.Error("the offer was sent again")
		}
	})
}

func TestJoinShowsItsOwnSeatAsConnected(t *testing.T) {
	movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
		c.backend(`"room.add":{"room":"game:1","users":["bob"]}`)
		ann.heard(5*time.Second, "disconnected")
		user(&c.world, "bob").asks(joinGame, `"user":"bob"`, "!disconnected")
	})
}
