package match

import (
	"slices"
	"testing"
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
)

// connect changes a user's connection and steps their seats actor, as the shard does.
func (w *world) connect(user string, c Connection) {
	w.connections[user] = c
	w.step(name{seating.SeatsKind, user}, &call{in: kernel.Input{Timer: true}})
}

// wantPaused lets some time pass, and requires that the users' tickets are still waiting, with a cause.
func (w *world) wantPaused(t *testing.T, cause string, users ...string) {
	t.Helper()
	w.pass(3 * time.Second)
	for _, user := range users {
		if got := w.ticket(user); got.GetState() != waiting || got.Paused != cause {
			t.Fatalf("the ticket of %s is %v, want it paused by %q", user, got, cause)
		}
	}
}

const (
	getReady = `{"lobby.ready":{"ready":true}}`
	endGame  = `{"lobby.server":{"end":true}}`
)

// play starts the game in a lobby with one user, who owns it.
func (w *world) play(t *testing.T, user, room string) {
	t.Helper()
	w.want(t, domain.OK, user, room, `{"lobby.start":{}}`)
	w.pass(6 * time.Second)
}

func TestDisconnectedPlayerIsNotMatched(t *testing.T) {
	w := pool("max=3")
	w.open(t, "party:p", "ann", "bob")
	w.queue(t, "x")
	w.connect("bob", Disconnected)
	if first := w.want(t, domain.OK, "ann", "q", queueParty).GetQueueJoin(); first.Paused != disconnected {
		t.Errorf("the new ticket is %v", first)
	}
	w.connect("ann", Disconnected)
	w.connect("bob", Connected)
	w.settle()
	for _, a := range w.all {
		a.kill()
	}
	w.wantPaused(t, disconnected, "ann", "bob")
	w.connect("ann", Connected)
	w.pass(time.Second)
	w.wantTickets(t, matched, "ann", "bob", "x")
}

func TestPausedTicketExpires(t *testing.T) {
	w := pool("")
	w.want(t, domain.OK, "ann", "q", `{"queue.join":{"ttl_ms":10000}}`)
	w.connect("ann", Disconnected)
	w.pass(11 * time.Second)
	w.wantTickets(t, expired, "ann")
}

func TestTicketEndsWhenAPlayerGoesOffline(t *testing.T) {
	w := pool("max=3")
	w.open(t, "party:p", "ann", "bob")
	w.want(t, domain.OK, "ann", "q", queueParty)
	w.connect("bob", Offline)
	w.settle()
	w.wantTickets(t, offline, "ann", "bob")
	w.want(t, domain.Conflict, "ann", "q", queueParty)

	w.queue(t, "x", "y", "z")
	w.pass(time.Second)
	w.connect("z", Offline)
	w.settle()
	w.wantTickets(t, offline, "z")
	w.wantTickets(t, waiting, "x", "y") // without waiting for the reservation to expire
}

func TestTicketsThatOutliveTheirPlayersSessions(t *testing.T) {
	for how, c := range map[string]struct {
		rules           string
		client, backend bool
	}{"backend": {"", false, true}, "adopted": {"", true, true}, "asynchronous": {"offline=keep", true, false}} {
		t.Run(how, func(t *testing.T) {
			w := pool(c.rules)
			if c.client {
				w.queue(t, "ann")
			}
			if w.connect("ann", Disconnected); c.backend {
				w.queueFor("ann", "q", queues)
			}
			w.wantPaused(t, "", "ann")
			w.connect("ann", Offline)
			w.queue(t, "bob")
			w.pass(time.Second)
			w.wantTickets(t, matched, "ann", "bob")
		})
	}
}

func TestNewSeatEndsTheTicket(t *testing.T) {
	w := newWorld("q:kind=arena", "q:max=4", "cases:kind=case")
	w.open(t, "party:p", "ann", "bob")
	w.want(t, domain.OK, "ann", "q", queueParty)
	w.want(t, domain.OK, "cid", "cases", queues)
	w.open(t, "case:a", "bob", "cid") // another group for Bob, and Cid can have one more seat there
	w.wantTickets(t, waiting, "ann", "bob", "cid")
	w.open(t, "game:a", "bob")
	w.open(t, "case:b", "cid")
	w.wantTickets(t, seated, "ann", "bob", "cid")
}

// The queue can learn that a match has broken before the user's seats actor learns of their seat in it.
func TestSeatInABrokenMatchKeepsTheTicket(t *testing.T) {
	w := pool("")
	w.queue(t, "ann", "bob")
	w.pass(time.Second)
	room := w.ticket("ann").Room
	for c := w.send("ann", room, join); c.reply == nil; {
		w.carry(0)
	}
	delayed := w.buckets
	w.buckets = nil
	w.send("bob", room, quit)
	for range 3 { // the news, and both tickets
		w.carry(slices.IndexFunc(w.buckets, func(l *tells) bool { return l.from.id == "q" || l.to.id == "q" }))
	}
	w.buckets = append(delayed, w.buckets...)
	w.wantPaused(t, "", "ann")
}

func TestPlayerInAGameIsNotMatched(t *testing.T) {
	for _, queuesFirst := range []bool{true, false} {
		w := pool("")
		if w.open(t, "game:a", "ann"); queuesFirst {
			w.queue(t, "ann")
		}
		if w.play(t, "ann", "game:a"); !queuesFirst {
			w.queueFor("ann", "q", queues)
		}
		w.want(t, domain.OK, "ann", "game:a", `{"room.set":{"settings":{"lobby":{"spectators":1}}}}`)
		w.want(t, domain.OK, "bob", "game:a", `{"room.join":{"type":"spectator"}}`)
		w.queue(t, "bob")
		w.wantPaused(t, playing, "ann")
		w.wantPaused(t, "", "bob")
		w.want(t, domain.OK, "ann", "game:a", map[bool]string{true: endGame, false: quit}[queuesFirst])
		w.pass(time.Second)
		w.wantTickets(t, matched, "ann", "bob")
	}
}

func TestRestartedQueueWaitsForReports(t *testing.T) {
	w := pool("")
	w.queue(t, "ann", "bob")
	w.actor(name{seating.QueueKind, "q"}).kill()
	w.now = w.now.Add(time.Minute)
	w.opened = w.now.UnixMilli()
	w.pass(2 * time.Second)
	w.wantTickets(t, waiting, "ann", "bob")
	w.pass(2 * time.Second)
	w.wantTickets(t, matched, "ann", "bob")
}

func TestUnannouncedPlayerKeepsTheirPause(t *testing.T) {
	w := pool("max=4")
	w.open(t, "party:p", "ann", "bob")
	w.queue(t, "x")
	w.connect("x", Unannounced)
	w.wantPaused(t, "", "x")
	w.connect("x", Disconnected)
	w.connect("x", Unannounced)
	w.wantPaused(t, disconnected, "x")
	w.connect("bob", Unannounced)
	if first := w.want(t, domain.OK, "ann", "q", queueParty).GetQueueJoin(); first.Paused != disconnected {
		t.Errorf("a new ticket with an unannounced player is %v", first)
	}
}
