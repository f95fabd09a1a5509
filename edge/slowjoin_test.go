package edge_test

import (
	"sync/atomic"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// lossyEdge drops the replies to joins while losing is set.
type lossyEdge struct {
	link.Edge
	losing *atomic.Bool
}

func (e lossyEdge) Down(m *link.Down) {
	if !e.losing.Load() || m.GetResult().GetReply().GetRoomJoin() == nil {
		e.Edge.Down(m)
	}
}

// joinUntilSeated repeats a join as an SDK does, with a backoff that is longer than a lobby hides an absence.
func joinUntilSeated(c *client, join *wire.Command) {
	for c.reply(c.send(join)).GetError() != nil {
		time.Sleep(3 * time.Second)
	}
}

func TestSlowJoinIsNoDisconnect(t *testing.T) {
	var losing atomic.Bool
	f := faults{edge: func(e link.Edge) link.Edge { return lossyEdge{e, &losing} }}
	for name, setFault := range map[string]func(c *cluster, on bool){
		"the disk is slow":     func(c *cluster, on bool) { c.home[gameShard].sync(on) },
		"the replies are lost": func(_ *cluster, on bool) { losing.Store(on) },
	} {
		t.Run(name, func(t *testing.T) {
			movingLobby(t, f, func(t *testing.T, c *cluster, ann *client) {
				bob := user(&c.world, "bob")
				setFault(c, true)
				time.AfterFunc(9*time.Second, func() { setFault(c, false) })
				joinUntilSeated(bob, commandOf(t, joinGame))
				ann.heard(5*time.Second, `"members":[{"user":"bob"`, `"enter":[{"user":"bob"`, "!disconnected")
				bob.ws.CloseNow()
				ann.heard(3*time.Second, "disconnected")
			})
		})
	}
}

func TestUserWhoseJoinTimedOutCanHide(t *testing.T) {
	var losing atomic.Bool
	f := faults{edge: func(e link.Edge) link.Edge { return lossyEdge{e, &losing} }}
	movingLobby(t, f, func(t *testing.T, c *cluster, ann *client) {
		bob := user(&c.world, "bob")
		losing.Store(true)
		bob.asks(joinGame, "MOVING")
		ann.heard(time.Second, `"enter":[{"user":"bob"`, `!"leave"`)
		bob.asks(`"status":{"state":"invisible"}`)
		ann.heard(time.Second, `"leave":[{"user":"bob"`)
	})
}

func TestUnfinishedJoinEndsAsADisconnect(t *testing.T) {
	// beginJoin returns once the lobby has counted Bob as connected, although his join is not committed.
	beginJoin := func(t *testing.T, c *cluster, wait time.Duration) *client {
		bob := user(&c.world, "bob")
		c.home[gameShard].sync(true)
		bob.send(commandOf(t, joinGame))
		time.Sleep(wait)
		return bob
	}
	t.Run("the client leaves", func(t *testing.T) {
		movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
			bob := beginJoin(t, c, 3*time.Second)
			bob.asks(`"room.leave":{"room":"game:1"}`)
			c.home[gameShard].sync(false)
			ann.heard(3*time.Second, "disconnected")
		})
	})
	t.Run("the client never retries", func(t *testing.T) {
		movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
			beginJoin(t, c, 3*time.Second)
			c.home[gameShard].sync(false)
			ann.heard(20*time.Second, `"members":[{"user":"bob"`, "!disconnected")
			ann.heard(2*time.Minute, "disconnected")
		})
	})
}
