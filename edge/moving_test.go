package edge_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
)

var gameShard = link.ShardOf(app, link.KindRoom, "game:1")

// movingLobby has Ann in the lobby game:1, whose shard may move between two cores.
func movingLobby(t *testing.T, f faults, story func(t *testing.T, c *cluster, ann *client)) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2, true, f, openToRooms)
		t.Cleanup(c.close)
		time.Sleep(4 * time.Second) // until all has settled
		c.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{}}}`)
		ann := user(&c.world, "ann")
		ann.asks(joinGame)
		story(t, c, ann)
	})
}

// handOver leaves the lobby without a leader for a moment, in which something happens.
func (c *cluster) handOver(meanwhile func()) {
	c.shut(gameShard, c.home[gameShard])
	meanwhile()
	time.Sleep(100 * time.Millisecond)
	c.open(gameShard, c.other(gameShard))
}

func TestCommandsWaitForTheNextLeaderInOrder(t *testing.T) {
	for name, loses := range map[string]func(c *cluster){
		"it is handed over": func(*cluster) {},
		"its core is lost":  func(c *cluster) { c.home[gameShard].link.Cut() },
	} {
		t.Run(name, func(t *testing.T) {
			movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
				var sent []uint64
				say := func() {
					for range 8 {
						text := fmt.Sprintf(`"send":{"room":"game:1","body":%d,$id}`, len(sent))
						sent = append(sent, ann.send(commandOf(t, text)))
					}
					synctest.Wait()
				}
				c.home[gameShard].sync(true) // nobody learns what has become of the first
				say()
				var read uint64
				loses(c)
				c.handOver(func() {
					say()
					read = ann.send(commandOf(t, `"room.get":{"room":"game:1"}`))
				})
				var last uint64
				for i, id := range sent {
					r := ann.reply(id)
					if r.GetSend().GetOffset() <= last {
						t.Fatalf("message %d, after offset %d: %s", i, last, asJSON(r))
					}
					last = r.GetSend().GetOffset()
				}
				has(t, asJSON(ann.reply(read)), `"room.get"`)
			})
		})
	}
}

// Without a client id it might be done twice, and a cast that comes late is worse than none.
func TestCommandsThatDoNotWaitForTheNextLeader(t *testing.T) {
	movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
		c.home[gameShard].sync(true)
		quit := ann.send(commandOf(t, `"room.quit":{"room":"game:1"}`))
		synctest.Wait()
		var cast uint64
		c.handOver(func() { cast = ann.send(commandOf(t, `"cast":{"room":"game:1","body":1}`)) })
		has(t, asJSON(ann.reply(quit)), `"MOVING"`)
		has(t, asJSON(ann.reply(cast)), `"MOVING"`)
		ann.asks(`"room.get":{"room":"game:1"}`, `"user":"ann"`)
	})
}

// losesEnter is a core that hears no enter while it is deaf.
type losesEnter struct {
	link.Core
	deaf *atomic.Bool
}

func (k losesEnter) Up(m *link.Up) {
	if m.GetRoom().GetEnter() == nil || !k.deaf.Load() {
		k.Core.Up(m)
	}
}

func TestLobbyMovesBetweenSeatAndEnter(t *testing.T) {
	var deaf atomic.Bool
	f := faults{core: func(k link.Core) link.Core {
		return losesEnter{roomCalls{Core: k, count: new(atomic.Int32), ignoreOffers: true}, &deaf}
	}}
	movingLobby(t, f, func(t *testing.T, c *cluster, ann *client) {
		bob := user(&c.world, "bob")
		deaf.Store(true)
		join := bob.send(commandOf(t, joinGame))
		synctest.Wait()
		c.handOver(func() { deaf.Store(false) })
		has(t, asJSON(bob.reply(join)), `"room.join"`, `"user":"bob"`)
		ann.asks(`"send":{"room":"game:1","body":"hello",$id}`)
		bob.heard(time.Second, "hello")
	})
}

func TestEdgeKnowsAtOnceWhoLeads(t *testing.T) {
	var ends []link.Edge
	f := faults{edge: func(e link.Edge) link.Edge { ends = append(ends, e); return e }}
	movingLobby(t, f, func(t *testing.T, c *cluster, _ *client) {
		c.move(gameShard, c.other(gameShard))
		synctest.Wait()
		for i, m := range c.cores {
			if got := c.edge.Leads(ends[i], gameShard); got != (m == c.home[gameShard]) {
				t.Errorf("%s leads: %v", m.name, got)
			}
		}
	})
}
