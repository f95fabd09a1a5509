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
	venuesMost   = 100 // their lobbies fit one page of the list
	lobbyKind    = "play"
	// A client takes more than half a minute to give up a frozen edge. That is an outage to it, but not to its lobby.
	lobbyGrace = time.Minute
	lobbyCalm  = 15 * time.Second // before the first fault: only then must nothing be seen of short drop-outs
)

// venues is how many a campaign has: with as many players as it has sessions, about.
func (c *campaign) venues() int {
	if !c.scenario.lobbies {
		return 0
	}
	return min(max(c.opt.Sessions/venuePlayers, 1), venuesMost)
}

// games is all lobbies of a campaign.
type games struct {
	l       *load
	b       *seatBook
	tickets *ticketBook
	venues  []*venue
	lobbies []string
}

// play has players use lobbies until work ends. It returns when faults may begin; judge is for when all is quiet.
func (c *campaign) play(work, ctx context.Context) (judge func() []verdict) {
	if c.venues() == 0 {
		return func() []verdict { return nil }
	}
	g := &games{l: c.load, b: newSeatBook(), tickets: newTicketBook()}
	c.games = g
	ctx, cancel := context.WithCancel(ctx)
	var playing, timing, looking sync.WaitGroup
	for i := range c.venues() {
		for _, p := range g.open(ctx, i).players {
			playing.Go(func() { p.live(work, ctx) })
		}
	}
	for kind := range ticketRounds {
		playing.Go(func() { g.playRounds(work, ctx, kind) })
	}
	for i := range timersAtOnce {
		timing.Go(func() { g.runTimers(work, ctx, i) })
	}
	looking.Go(func() { g.browse(work) })
	for _, name := range c.top.cores() {
		looking.Go(func() { c.readCounters(ctx, g.b, c.top.place(name)) })
	}
	pause(ctx, lobbyCalm)
	return func() []verdict {
		impatient := time.AfterFunc(c.opt.Settle, func() { g.stuck(); cancel() })
		playing.Wait()
		if impatient.Stop() {
			g.stand(ctx, c.opt.Settle)
		}
		impatient.Reset(c.opt.Settle + timerPatience)
		timing.Wait()
		impatient.Stop()
		cancel()
		looking.Wait()
		linear := linearSeats(g.b.ops, lobbySeats, staleReads, c.picture("lobby"))
		return slices.Concat(g.b.verdicts(c.faults, c.top.fronts()), []verdict{linear}, g.tickets.verdicts(c.faults))
	}
}

// open has the application make the lobbies of a venue.
func (g *games) open(ctx context.Context, i int) *venue {
	v := &venue{}
	for n := range 2 {
		m := &wire.RoomCreate{Room: fmt.Sprintf("%s:%d-%d", lobbyKind, i, n), Settings: &wire.RoomSettings{
			Lobby: &wire.LobbySettings{
				Capacity: new(uint32(lobbySeats)), Listed: new(true), Group: "game", Owner: "oldest",
				Types:   []*wire.SeatType{{Type: teams[0], Capacity: teamSeats}, {Type: teams[1], Capacity: teamSeats}},
				GraceMs: new(uint64(lobbyGrace.Milliseconds())), EmptyMs: new(uint64(wire.NoEnd)),
			},
		}}
		limited, cancel := context.WithTimeout(ctx, sendPatience)
		if !g.l.ask(limited, http.MethodPost, "/v1/rooms", string(m.AppendJSON(nil)), new(struct{})) {
			g.l.failed("the backend", "cannot create "+m.Room, limited.Err())
		}
		cancel()
		v.lobbies = append(v.lobbies, m.Room)
	}
	for n := range venuePlayers {
		rnd := g.l.random(2<<20 + uint64(i*venuePlayers+n))
		v.players = append(v.players, &player{l: g.l, b: g.b, venue: v, name: fmt.Sprintf("g%d-%d", i, n), rnd: rnd})
	}
	g.venues, g.lobbies = append(g.venues, v), append(g.lobbies, v.lobbies...)
	return v
}

// browse reads the list once a second, from when it has been whole.
func (g *games) browse(ctx context.Context) {
	for begin, whole := g.l.now(), false; pause(ctx, time.Second); {
		rows, ok := g.list(ctx)
		if whole = whole || len(rows) == len(g.lobbies) || g.l.now() > begin+aftermath; ok && whole {
			g.b.listed(g.l.now(), rows, g.lobbies, nil)
		}
	}
}

func (g *games) list(ctx context.Context) (rows map[string]listing, ok bool) {
	var page wire.LobbyPage
	query := &wire.LobbyList{Kind: lobbyKind, Limit: 2 * venuesMost, Full: true}
	ok = g.l.askWire(ctx, http.MethodPost, "/v1/lobbies/list", string(query.AppendJSON(nil)), &page)
	rows = map[string]listing{}
	for _, row := range page.Lobbies {
		rows[row.Room] = listing{int(row.Taken), row.Public}
	}
	return rows, ok
}

// askWire is ask for an answer that is a message of the protocol.
func (l *load) askWire(ctx context.Context, method, path, body string, answer wire.Message) bool {
	var text json.RawMessage
	return l.ask(ctx, method, path, body, &text) && wire.Decode(text, answer) == nil
}

// readCounters looks at a core's counters often, since they end with its process.
func (c *campaign) readCounters(ctx context.Context, b *seatBook, p place) {
	for pause(ctx, playEach) {
		if m, err := c.metrics(ctx, p); err == nil {
			b.counted(p.name, m)
		}
	}
}

// stuck notes who still waits for an answer.
func (g *games) stuck() {
	for _, v := range g.venues {
		for _, p := range v.players {
			if what := p.doing.Load(); what != nil {
				g.l.failed(p.name, "is still waiting to "+*what, context.DeadlineExceeded)
			}
		}
	}
}

// stand compares, when all is quiet, the lobbies with their players and with the list.
func (g *games) stand(ctx context.Context, patience time.Duration) {
	truth := map[string]listing{}
	for _, v := range g.venues {
		ctx, cancel := context.WithTimeout(ctx, patience)
		seated := map[string][]string{}
		for _, id := range v.lobbies {
			call, s := g.l.now(), new(wire.RoomState)
			if !g.l.askWire(ctx, http.MethodGet, "/v1/rooms/"+id, "", s) {
				g.l.failed("the backend", "cannot read "+id, ctx.Err())
				continue
			}
			v.players[0].saw(isShown, call, s)
			truth[id] = listing{len(s.Lobby.GetSeats()), s.Document.GetPublic()}
			for _, seat := range s.Lobby.GetSeats() {
				seated[seat.User] = append(seated[seat.User], id)
				v.player(seat.User).catchUp(ctx, s)
			}
		}
		for _, p := range v.players {
			p.stands(ctx, seated[p.name])
		}
		cancel()
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	rows, _ := g.list(ctx)
	for !maps.Equal(rows, truth) && pause(ctx, poll) {
		if now, ok := g.list(ctx); ok {
			rows = now
		}
	}
	g.b.listed(g.l.now(), rows, g.lobbies, truth)
}

// catchUp waits until the player has been told all of its lobby.
func (p *player) catchUp(ctx context.Context, s *wire.RoomState) {
	if p.lobby != nil && p.lobby.ID() == s.Room {
		if has, err := p.lobby.Await(ctx, func(has sdk.LobbyState) bool { return has.Head >= s.Head }); err != nil {
			p.b.note(func() {
				p.b.alike.fail("%s is stuck in %s at offset %d of %d: %v", p.name, s.Room, has.Head, s.Head, err)
			})
		}
	}
}

// stands compares where the player was told that it sits with what the lobbies say, and with its own list.
func (p *player) stands(ctx context.Context, seated []string) {
	if p.client == nil { // the campaign was interrupted before the player connected
		return
	}
	var want, own []string
	p.look()
	if p.lobby != nil {
		want = []string{p.lobby.ID()}
	}
	p.b.sits(p.name, "the backend", seated, want)
	for asked := false; !asked || len(own) != len(want) && pause(ctx, poll); asked = true {
		mine, err := p.client.Mine(ctx)
		own = nil
		if err != nil {
			own = []string{err.Error()}
		}
		for _, seat := range mine.GetSeats() {
			own = append(own, seat.Room)
		}
	}
	p.b.sits(p.name, "lobby.mine", own, want)
}
