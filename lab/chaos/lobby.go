//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

const (
	venuePlayers = 2*lobbySeats + 2
	maxVenues    = 100 // so that all lobbies fit on one page of the list
	lobbyKind    = "play"
	// A client needs over 30 s to abandon a frozen edge node. Its seat must outlast that.
	lobbyGrace  = time.Minute
	lobbyWarmup = 15 * time.Second // time before the first fault, in which short dropouts can be checked
)

// venueCount returns the number of venues, chosen so that there are about Options.Sessions players.
func (c *campaign) venueCount() int {
	if !c.scenario.lobbies {
		return 0
	}
	return min(max(c.opt.Sessions/venuePlayers, 1), maxVenues)
}

// lobbyWorkload holds all lobbies and players of a campaign.
type lobbyWorkload struct {
	l       *workload
	b       *lobbyHistory
	tickets *ticketHistory
	venues  []*venue
	lobbies []string
}

// startLobbies starts the lobby workload, which runs until work ends. It returns when faults may begin. Call check
// after the cluster has settled.
func (c *campaign) startLobbies(work, ctx context.Context) (check func() []verdict) {
	if c.venueCount() == 0 {
		return func() []verdict { return nil }
	}
	g := &lobbyWorkload{l: c.load, b: newLobbyHistory(), tickets: newTicketHistory()}
	c.games = g
	ctx, cancel := context.WithCancel(ctx)
	var playing, timing, polling sync.WaitGroup
	for i := range c.venueCount() {
		for _, p := range g.createVenue(ctx, i).players {
			playing.Go(func() { p.run(work, ctx) })
		}
	}
	for kind := range ticketRounds {
		playing.Go(func() { g.playRounds(work, ctx, kind) })
	}
	for i := range timersAtOnce {
		timing.Go(func() { g.runTimers(work, ctx, i) })
	}
	polling.Go(func() { g.pollList(work) })
	for _, name := range c.top.cores() {
		polling.Go(func() { c.readCounters(ctx, g.b, c.top.spec(name)) })
	}
	sleep(ctx, lobbyWarmup)
	return func() []verdict {
		deadline := time.AfterFunc(c.opt.Settle, func() { g.reportStuckPlayers(); cancel() })
		playing.Wait()
		if deadline.Stop() {
			g.checkFinalState(ctx, c.opt.Settle)
		}
		deadline.Reset(c.opt.Settle + timerTimeout)
		timing.Wait()
		deadline.Stop()
		cancel()
		polling.Wait()
		linear := checkLinearSeats(g.b.ops, lobbySeats, staleReads, c.diagramSaver("lobby"))
		return slices.Concat(g.b.verdicts(c.faults), []verdict{linear}, g.tickets.verdicts(c.faults))
	}
}

// createVenue creates a venue's lobbies through the HTTP API, and its players.
func (g *lobbyWorkload) createVenue(ctx context.Context, i int) *venue {
	v := &venue{}
	for n := range 2 {
		m := &wire.RoomCreate{Room: fmt.Sprintf("%s:%d-%d", lobbyKind, i, n), Settings: &wire.RoomSettings{
			Lobby: &wire.LobbySettings{
				Capacity: new(uint32(lobbySeats)), Listed: new(true), Group: "game", Owner: "oldest",
				Types:   []*wire.SeatType{{Type: teams[0], Capacity: teamSeats}, {Type: teams[1], Capacity: teamSeats}},
				GraceMs: new(uint64(lobbyGrace.Milliseconds())), EmptyMs: new(uint64(wire.NoEnd)),
			},
		}}
		limited, cancel := context.WithTimeout(ctx, sendTimeout)
		if !g.l.retryCall(limited, http.MethodPost, "/v1/rooms", string(m.AppendJSON(nil)), new(struct{})) {
			g.l.recordError("the backend", "cannot create "+m.Room, limited.Err())
		}
		cancel()
		v.lobbies = append(v.lobbies, m.Room)
	}
	for n := range venuePlayers {
		rnd := g.l.newRand(2<<20 + uint64(i*venuePlayers+n))
		v.players = append(v.players, &player{l: g.l, b: g.b, venue: v, name: fmt.Sprintf("g%d-%d", i, n), rnd: rnd})
	}
	g.venues, g.lobbies = append(g.venues, v), append(g.lobbies, v.lobbies...)
	return v
}

// pollList reads the lobby list once a second. It starts to check the list once it is complete, or after aftermath.
func (g *lobbyWorkload) pollList(ctx context.Context) {
	for begin, whole := g.l.now(), false; sleep(ctx, time.Second); {
		rows, ok := g.fetchList(ctx)
		if whole = whole || len(rows) == len(g.lobbies) || g.l.now() > begin+aftermath; ok && whole {
			g.b.checkList(g.l.now(), rows, g.lobbies, nil)
		}
	}
}

func (g *lobbyWorkload) fetchList(ctx context.Context) (rows map[string]listing, ok bool) {
	var page wire.LobbyPage
	query := &wire.LobbyList{Kind: lobbyKind, Limit: 2 * maxVenues, Full: true}
	ok = g.l.retryWireCall(ctx, http.MethodPost, "/v1/lobbies/list", string(query.AppendJSON(nil)), &page)
	rows = map[string]listing{}
	for _, row := range page.Lobbies {
		rows[row.Room] = listing{int(row.Taken), row.Public}
	}
	return rows, ok
}

// retryWireCall is retryCall for a response that is a protocol message.
func (l *workload) retryWireCall(ctx context.Context, method, path, body string, answer wire.Message) bool {
	var text json.RawMessage
	return l.retryCall(ctx, method, path, body, &text) && wire.Decode(text, answer) == nil
}

// readCounters polls a core node's invariant counters, because they are lost when its process is killed.
func (c *campaign) readCounters(ctx context.Context, b *lobbyHistory, p nodeSpec) {
	for sleep(ctx, playInterval) {
		if m, err := c.fetchMetrics(ctx, p); err == nil {
			b.checkInvariants(p.name, m)
		}
	}
}

// reportStuckPlayers records a violation for each player who is still waiting for a reply.
func (g *lobbyWorkload) reportStuckPlayers() {
	for _, v := range g.venues {
		for _, p := range v.players {
			if what := p.doing.Load(); what != nil {
				g.l.recordError(p.name, "is still waiting to "+*what, context.DeadlineExceeded)
			}
		}
	}
}

// checkFinalState compares the settled lobbies with their players' state and with the lobby list.
func (g *lobbyWorkload) checkFinalState(ctx context.Context, timeout time.Duration) {
	truth := map[string]listing{}
	for _, v := range g.venues {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		seated := map[string][]string{}
		for _, id := range v.lobbies {
			call, s := g.l.now(), new(wire.RoomState)
			if !g.l.retryWireCall(ctx, http.MethodGet, "/v1/rooms/"+id, "", s) {
				g.l.recordError("the backend", "cannot read "+id, ctx.Err())
				continue
			}
			v.players[0].recordSnapshot(opSnapshot, call, s)
			truth[id] = listing{len(s.Lobby.GetSeats()), s.Document.GetPublic()}
			for _, seat := range s.Lobby.GetSeats() {
				seated[seat.User] = append(seated[seat.User], id)
				v.player(seat.User).catchUp(ctx, s)
			}
		}
		for _, p := range v.players {
			p.checkFinalSeat(ctx, seated[p.name])
		}
		cancel()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	rows, _ := g.fetchList(ctx)
	for !maps.Equal(rows, truth) && sleep(ctx, pollInterval) {
		if now, ok := g.fetchList(ctx); ok {
			rows = now
		}
	}
	g.b.checkList(g.l.now(), rows, g.lobbies, truth)
}

// catchUp waits until the player has received their lobby's log up to s.Head.
func (p *player) catchUp(ctx context.Context, s *wire.RoomState) {
	if p.lobby != nil && p.lobby.ID() == s.Room {
		if has, err := p.lobby.Await(ctx, func(has sdk.LobbyState) bool { return has.Head >= s.Head }); err != nil {
			p.b.withLock(func() {
				p.b.sameState.fail("%s is stuck in %s at offset %d of %d: %v", p.name, s.Room, has.Head, s.Head, err)
			})
		}
	}
}

// checkFinalSeat compares the seat that the player believes they have with the lobbies' state and with lobby.mine.
func (p *player) checkFinalSeat(ctx context.Context, seated []string) {
	if p.client == nil { // the campaign was interrupted before the player connected
		return
	}
	var want, own []string
	p.verifySeat()
	if p.lobby != nil {
		want = []string{p.lobby.ID()}
	}
	p.b.checkSeatedIn(p.name, "the backend", seated, want)
	for asked := false; !asked || len(own) != len(want) && sleep(ctx, pollInterval); asked = true {
		mine, err := p.client.Mine(ctx)
		own = nil
		if err != nil {
			own = []string{err.Error()}
		}
		for _, seat := range mine.GetSeats() {
			own = append(own, seat.Room)
		}
	}
	p.b.checkSeatedIn(p.name, "lobby.mine", own, want)
}
