package actors

import (
	"context"
	"slices"
	"testing"
	"time"

	"muster/actors/link"
	"muster/actors/match"
	"muster/clients/wire"
)

// inQueue runs a test in which Ann is connected and has a ticket.
func inQueue(t *testing.T, invisible bool, f func(e *testEdge, c *cluster, d *disk, want func(string))) {
	kinds := map[string]*wire.RoomSettings{"duel": {Lobby: &wire.LobbySettings{Group: "game"}}}
	pools, err := match.Pools([]string{"duel:max=2"}, kinds)
	if err != nil {
		t.Fatal(err)
	}
	onDisk(t, 1, Config{RoomDefaults: kinds, Pools: pools}, func(c *cluster, d *disk) {
		e := c.edges[0]
		if e.code(e.attach("ann", "ann", 1)); invisible {
			e.replied(e.act("ann", &link.Act{What: &link.Act_Invisible{Invisible: true}}))
		}
		e.replied(e.orders("ann", "duel", `"queue.join":{"pool":"duel"}`))
		f(e, c, d, func(want string) {
			e.t.Helper()
			pass(time.Millisecond)
			mine := &wire.Command{Method: &wire.Command_LobbyMine{LobbyMine: &wire.LobbyMine{}}}
			got := "none"
			call := e.act("ann", &link.Act{List: true, What: &link.Act_Command{Command: mine}})
			for _, ticket := range e.replied(call).GetLobbyMine().Tickets {
				got = ticket.State + ticket.Paused
			}
			if got != want {
				e.t.Fatalf("Ann's ticket is %q, want %q", got, want)
			}
		})
	})
}

// countTickets reads the metric. Unlike lobby.mine, that does not make a seats actor review its tickets.
func countTickets(c *cluster, change string) uint64 {
	stats := &c.node.stats
	return stats.Tickets[slices.Index(stats.TicketChanges(), change)].Load()
}

func TestTicketFollowsTheSessions(t *testing.T) {
	inQueue(t, false, func(e *testEdge, _ *cluster, _ *disk, want func(string)) {
		e.attach("ann", "phone", 2)
		e.detach("ann", "phone", 2, link.Cause_BYE)
		want("waiting")
		e.detach("ann", "ann", 1, link.Cause_GONE)
		want("waitingdisconnected")
		e.attach("ann", "ann", 3)
		want("waiting")
		e.detach("ann", "ann", 3, link.Cause_GONE)
		pass(4 * time.Second)
		want("waitingdisconnected")
		pass(time.Second)
		want("none")
	})
}

func TestTicketEndsWithTheLastSession(t *testing.T) {
	for how, act := range map[string]*link.Act{
		"sign-out": nil,
		"kick":     {What: &link.Act_Kick{Kick: &link.Kick{}}},
		"revoke":   {What: &link.Act_Revoke{Revoke: &link.Revoke{Before: 1 << 32}}},
		"erase":    {What: &link.Act_Erase{Erase: true}},
	} {
		t.Run(how, func(t *testing.T) {
			inQueue(t, false, func(e *testEdge, c *cluster, _ *disk, want func(string)) {
				if act == nil {
					e.detach("ann", "ann", 1, link.Cause_BYE)
				} else {
					e.replied(e.act("ann", act))
				}
				pass(time.Millisecond)
				e.attach("bob", "bob", 2)
				e.replied(e.orders("bob", "duel", `"queue.join":{"pool":"duel"}`))
				pass(500 * time.Millisecond)
				if countTickets(c, "matched") > 0 {
					t.Error("Bob was matched with Ann")
				}
				want("none")
			})
		})
	}
}

// The new leader must find the ticket without being asked about its user, of whom presence may know nothing.
func TestTicketFollowsTheSessionsAcrossAFailover(t *testing.T) {
	for _, invisible := range []bool{false, true} {
		inQueue(t, invisible, func(e *testEdge, c *cluster, d *disk, want func(string)) {
			pass(5 * time.Second)
			d.lose(shardOf("ann"), true)
			pass(time.Minute)
			want("waiting")

			d.lose(shardOf("ann"), false)
			e.detach("ann", "ann", 1, link.Cause_GONE)
			pass(time.Second)
			d.open(shardOf("ann"))
			pass(10 * time.Second)
			if countTickets(c, "updated") == 0 {
				t.Error("the ticket was not paused")
			}
			want("waitingdisconnected")
			pass(55 * time.Second)
			want("none")
		})
	}
}

func TestFailoversDoNotProlongATicket(t *testing.T) {
	inQueue(t, false, func(e *testEdge, _ *cluster, d *disk, want func(string)) {
		pass(5 * time.Second)
		e.detach("ann", "ann", 1, link.Cause_NODE_LOST)
		for range 2 {
			pass(25 * time.Second)
			d.lose(shardOf("ann"), true)
		}
		pass(8 * time.Second)
		want("waitingdisconnected")
		pass(10 * time.Second)
		want("none")
	})
}

// The new leader pauses the ticket while it applies the handover, before it resumes its inherited transfers.
func TestTicketPausedByAHandoverResumes(t *testing.T) {
	inQueue(t, false, func(e *testEdge, c *cluster, d *disk, want func(string)) {
		pass(5 * time.Second)
		d.hold(true) // a slow disk, which never commits the old leader's pause
		e.detach("ann", "ann", 1, link.Cause_NODE_LOST)
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		var handover []*link.Up
		_ = c.node.Leaving(ctx, shardOf("ann"), func(m *link.Up) error {
			handover = append(handover, m)
			return nil
		})
		c.node.Closed(shardOf("ann"), handover[0].GetHandover().Term)
		for _, m := range handover {
			c.node.Routed(m)
		}
		d.open(shardOf("ann"))
		d.hold(false)
		pass(2 * time.Second)
		want("waitingdisconnected")
		e.attach("ann", "ann", 2)
		pass(2 * time.Second)
		want("waiting")
	})
}

// A new leader knows nothing of a user until their edge has announced them.
func TestTicketOfAConnectedUserIsNotPausedByANewLeader(t *testing.T) {
	inQueue(t, false, func(e *testEdge, c *cluster, d *disk, want func(string)) {
		pass(5 * time.Second)
		e.slow = 900 * time.Millisecond
		for range 4 { // the leader's periodic check falls into some of these waits
			d.lose(shardOf("ann"), true)
			pass(5250 * time.Millisecond)
		}
		d.lose(shardOf("ann"), true)
		want("waiting") // reading the ticket also reviews it
		pass(5 * time.Second)
		if n := countTickets(c, "updated"); n > 0 {
			t.Errorf("the ticket has changed %d times", n)
		}
	})
}

// The pause must reach a queue that has a new leader too, before it matches its inherited tickets.
func TestTicketOfAnUnannouncedUserIsPausedSoon(t *testing.T) {
	inQueue(t, false, func(e *testEdge, c *cluster, d *disk, _ func(string)) {
		pass(5 * time.Second)
		e.slow = time.Minute
		d.lose(shardOf("ann"), true)
		pass(2100 * time.Millisecond)
		if countTickets(c, "updated") == 0 {
			t.Error("the ticket was not paused")
		}
	})
}
