//go:build linux

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// Matchmaking is exercised in rounds. Each round has a new party owner, friend and rival, and its own value of the
// attribute "key", so no round depends on how another one ended. A match needs all three players.

const (
	ticketPool = "trio"
	// matchWindow is how long a round watches for a match that must not happen. A queue scans at least once a second.
	matchWindow = 1500 * time.Millisecond
)

var matchmakingFlags = []string{
	"--room-defaults", "trio:lobby.group=trio,trio:lobby.countdown_ms=0,squad:lobby.group=party,squad:join=everyone",
	"--pools", "trio:max=3,trio:equal=key,trio:client=key",
}

var ticketRounds = [...]func(*round, context.Context){
	(*round).changeParty, (*round).changeRequest, (*round).startGame, (*round).disappear,
}

// round is one scenario for a ticket. It stops at the first command that fails, which a fault can cause.
type round struct {
	l                    *workload
	b                    *ticketHistory
	name                 string
	number               int
	owner, friend, rival *sdk.Client
	party                string
}

// playRounds runs one kind of round again and again until work ends.
func (g *lobbyWorkload) playRounds(work, ctx context.Context, kind int) {
	for n := 0; sleep(work, playInterval); n++ {
		r := &round{l: g.l, b: g.tickets, name: fmt.Sprintf("q%d-%d", kind, n), number: n}
		ctx, cancel := context.WithTimeout(ctx, timerTimeout)
		if r.begin(ctx) {
			ticketRounds[kind](r, ctx)
		}
		for _, c := range []*sdk.Client{r.owner, r.friend, r.rival} {
			if c != nil {
				_ = c.Bye(ctx) // it closes the client either way
			}
		}
		cancel()
	}
}

func (r *round) user(role string) string { return r.name + "-" + role }

// begin connects the players and creates the owner's party.
func (r *round) begin(ctx context.Context) bool {
	dial := func(role string) *sdk.Client {
		c, _ := r.l.dial(ctx, r.user(role), sdk.Options{}, nil) // dial records a rejection
		return c
	}
	r.owner, r.friend, r.rival = dial("owner"), dial("friend"), dial("rival")
	if r.owner == nil || r.friend == nil ||
		r.rival == nil {
		return false
	}
	party, err := r.owner.CreateLobby(ctx, &sdk.NewLobby{Kind: "squad"})
	if err == nil {
		r.party = party.ID()
	}
	return err == nil
}

func (r *round) friendJoins(ctx context.Context) bool {
	_, err := r.friend.JoinLobby(ctx, &sdk.Join{Room: r.party})
	return err == nil
}

// queue returns the ID of a ticket with a key, or 0 if the command has failed.
func (r *round) queue(ctx context.Context, c *sdk.Client, party, key string) uint64 {
	attributes := fmt.Sprintf(`{"key":%q}`, r.name+key)
	t, _ := c.Queue(ctx, &sdk.NewTicket{Pool: ticketPool, Party: party, Attributes: attributes})
	return t.GetId()
}

// await reads a player's ticket until it has ended or satisfies a condition. It returns the last reading, which is nil
// once the ticket has ended, and whether that happened before ctx ended.
func (r *round) await(ctx context.Context, role string, is func(*wire.Ticket) bool) (last *wire.Ticket, ok bool) {
	for {
		var mine wire.LobbyMineReply
		if r.l.retryWireCall(ctx, http.MethodGet, "/v1/users/"+r.user(role)+"/seats", "", &mine) {
			if len(mine.Tickets) == 0 {
				return nil, true
			}
			if last = mine.Tickets[0]; is(last) {
				return last, true
			}
		}
		if !sleep(ctx, pollInterval) {
			return last, false
		}
	}
}

func isMatched(t *wire.Ticket) bool { return t.GetState() == "matched" }

// changeParty has the friend join a party that is waiting, and leave it again.
func (r *round) changeParty(ctx context.Context) {
	if r.queue(ctx, r.owner, r.party, "") == 0 || !r.friendJoins(ctx) {
		return
	}
	follows := func(members ...string) {
		t, _ := r.await(ctx, "owner", func(t *wire.Ticket) bool { return slices.Equal(t.Users, members) })
		r.b.checkParty(t, members)
	}
	follows(r.user("owner"), r.user("friend"))
	if ctx.Err() == nil && r.friend.QuitRoom(ctx, r.party) == nil {
		follows(r.user("owner"))
	}
}

// changeRequest has the party repeat its request with the rival's key, after which the two must be matched.
func (r *round) changeRequest(ctx context.Context) {
	if !r.friendJoins(ctx) || r.queue(ctx, r.owner, r.party, "-old") == 0 || r.queue(ctx, r.rival, "", "") == 0 ||
		r.queue(ctx, r.owner, r.party, "") == 0 {
		return
	}
	var rival *wire.Ticket
	party, _ := r.await(ctx, "owner", func(t *wire.Ticket) bool {
		if now, ok := r.await(ctx, "rival", func(*wire.Ticket) bool { return true }); ok {
			rival = now
		}
		return isMatched(t) || rival == nil
	})
	r.b.checkRequest(party, rival)
}

// startGame has the friend start a game while the party waits.
func (r *round) startGame(ctx context.Context) {
	game, err := r.friend.CreateLobby(ctx, &sdk.NewLobby{Kind: ticketPool})
	if err == nil && r.friendJoins(ctx) && r.queue(ctx, r.owner, r.party, "") != 0 && game.Start(ctx) == nil {
		r.offerRival(ctx, playerAbsence{user: r.user("friend"), cause: causePlaying, from: r.l.now()})
	}
}

// disappear has the friend sign out or lose their connection while the party waits.
func (r *round) disappear(ctx context.Context) {
	if !r.friendJoins(ctx) || r.queue(ctx, r.owner, r.party, "") == 0 {
		return
	}
	a := playerAbsence{user: r.user("friend"), cause: causeDisconnected, from: r.l.now()}
	if r.number%2 == 0 {
		_ = r.friend.Bye(ctx) // if it fails, the friend is disconnected instead
	}
	r.friend.Close()
	r.offerRival(ctx, a)
}

// offerRival gives the queue time to learn of an absence, and then queues the rival who would complete a match.
func (r *round) offerRival(ctx context.Context, a playerAbsence) {
	limited, cancel := context.WithTimeout(ctx, absenceDelay)
	_, a.confirmed = r.await(limited, "owner", func(t *wire.Ticket) bool { return t.Paused == a.cause })
	cancel()
	if r.queue(ctx, r.rival, "", "") == 0 {
		return
	}
	limited, cancel = context.WithTimeout(ctx, matchWindow)
	defer cancel()
	if t, _ := r.await(limited, "rival", isMatched); t != nil {
		a.room, a.to = t.Room, r.l.now()
		r.b.recordAbsence(a)
	}
}
