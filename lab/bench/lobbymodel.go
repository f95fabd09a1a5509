//go:build linux

package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// The model is from public figures of large games. Half of its lobbies have one or two players, a fifth of the players
// sit in lobbies of four, and one lobby in a thousand makes 70 % of the fan-out.
func lobbySize(i int) int {
	if i%1000 == 999 {
		return 233
	}
	return []int{8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 8}[i%24]
}

const (
	shareMost = 10_000 // players in one process, which may have only so many files open
	modes     = 10     // of the lobbies of a share; a list shows one
)

// share is the players of the model that one process has.
type share struct {
	*hall
	number  int
	players int
	tables  []*modelTable
	seats   []*modelTable    // of each player
	solo    chan *sdk.Client // who can ask for a match
	changes [modes]changeLog

	join, change, listed, watched, matched *times
}

// modelTable is a lobby. It is held by whoever changes who is in it, or its phase.
type modelTable struct {
	sync.RWMutex
	players []*seated
	mode    int
}

// model has all players do what the model says. The figures are of those in this process.
func (h *hall) model() error {
	n := h.r.conns(fullLoad)
	shares := (n + shareMost - 1) / shareMost
	var others []*target
	for i := 1; i < shares; i++ {
		var edges []string
		for _, e := range h.t.edges {
			edges = append(edges, e.String())
		}
		t, err := launch(placement{server: h.r.place.generator, generator: h.r.place.generator},
			"bench", "players", strings.Join(edges, ","), fmt.Sprint(i), fmt.Sprint(n/shares))
		if err == nil {
			err = t.await(10 * time.Minute)
		}
		if err != nil {
			return err
		}
		defer t.stop()
		others = append(others, t)
	}
	res := newResult("lobby", fmt.Sprintf("%d players by the model", n))
	begin := time.Now()
	s, err := h.newShare(0, n/shares)
	res.set("seated_per_s", float64(n/shares)/time.Since(begin).Seconds())
	if err == nil {
		err = s.measure(res, others)
	}
	return h.done(res, err)
}

func (s *share) measure(res *Result, others []*target) error {
	before := cpuOf(others)
	c, err := s.run(s.r.duration(time.Minute))
	c.generator += cpuOf(others) - before
	for _, t := range others {
		if said := t.log.last(); strings.Contains(said, " | ") { // more than that it is ready
			err = errors.Join(err, fmt.Errorf("other players: %s", said))
		}
	}
	err = errors.Join(err, s.join.put(res, "join"), s.change.put(res, "change"), s.matched.put(res, "match"),
		s.listed.put(res, "list_age"), s.watched.put(res, "open_list_age"))
	c.put(res)
	res.atMost("model", "join_p99_ms", 50, 300)
	res.atMost("model", "list_age_p99_ms", 1000, 2000)
	return err
}

// Players is a process with one more share of the model's players. It says when they sit, and plays until ctx ends.
func Players(ctx context.Context, edges string, number, players int, out io.Writer) error {
	t := &target{}
	for addr := range strings.SplitSeq(edges, ",") {
		edge, err := netip.ParseAddrPort(addr)
		if err != nil {
			return err
		}
		t.edges = append(t.edges, edge)
	}
	t.pid = os.Getpid() // whose CPU nobody asks for
	debug.SetGCPercent(generatorGC)
	h := (&runner{ctx: ctx, opt: Options{Key: childKey}}).newHall(t)
	s, err := h.newShare(number, players)
	if err == nil {
		fmt.Fprintf(out, "ready listen=%v\n", t.edges[0])
		_, err = s.run(1000 * time.Hour)
	}
	return err
}

// newShare has players sit in lobbies, but for one in a hundred, who want matches.
func (h *hall) newShare(number, players int) (*share, error) {
	solos := max(players/100, 4)
	s := &share{
		hall: h, number: number, players: players, solo: make(chan *sdk.Client, solos),
		join: newTimes(), change: newTimes(), listed: newTimes(), watched: newTimes(), matched: newTimes(),
	}
	h.users.Store(int64(number) * 2 * shareMost)
	for i, left := 0, max(players-solos, 2); left > 0; i++ {
		t := &modelTable{players: make([]*seated, min(lobbySize(i), left)), mode: i % modes}
		s.tables, left = append(s.tables, t), left-len(t.players)
		for range t.players {
			s.seats = append(s.seats, t)
		}
	}
	return s, errors.Join(h.each("players sit down", len(s.tables), func(i int) (err error) {
		t := s.tables[i]
		t.players, err = h.table(len(t.players), game(max(len(t.players), 4), s.mode(t.mode)))
		return err
	}), h.each("others connect", solos, func(int) error {
		c, err := h.dial(sdk.Options{}, nil)
		s.solo <- c
		return err
	}))
}

func (s *share) mode(i int) string { return fmt.Sprint(s.number, "-", i) }

// run has the model's rates for 100,000 players, in proportion.
func (s *share) run(d time.Duration) (cost, error) {
	part := float64(s.players) / 100_000
	open, stop := context.WithCancel(s.ctx)
	var lists sync.WaitGroup
	for i := range max(1, int(5000*part)) {
		lists.Go(func() { s.watch(open, s.clients[i], i%modes) })
	}
	defer lists.Wait()
	defer stop()
	return s.flow("players play", d,
		stream{130 * part, s.rejoin}, stream{95 * part, s.set}, stream{32 * part, s.launch},
		stream{500 * part, s.list}, stream{100 * part / 2, s.duel},
		stream{520 * part, s.anybody(func(ctx context.Context, l *sdk.Lobby, i int) error {
			defer s.change.since(time.Now())
			return l.SetData(ctx, &sdk.MemberData{Public: fmt.Sprintf(`{"skin":%d}`, i)})
		})},
		stream{500 * part, s.anybody(func(ctx context.Context, l *sdk.Lobby, _ int) error {
			_, err := l.Send(ctx, "good luck, have fun")
			return err
		})},
		stream{6000 * part, s.anybody(func(ctx context.Context, l *sdk.Lobby, _ int) error {
			return l.Cast(ctx, sdk.Cast{Key: "at", Body: []byte(`{"x":120,"y":340}`)})
		})})
}

func pick[T any](of []T) T { return of[rand.IntN(len(of))] }

// anybody has any player do something in its lobby.
func (s *share) anybody(do func(context.Context, *sdk.Lobby, int) error) func(context.Context, int) error {
	return func(ctx context.Context, i int) error {
		t := pick(s.seats)
		t.RLock()
		defer t.RUnlock()
		return do(ctx, pick(t.players).lobby, i)
	}
}

// rejoin has somebody leave who is no owner, and join.
func (s *share) rejoin(ctx context.Context, _ int) error {
	t := pick(s.seats)
	for len(t.players) == 1 {
		t = pick(s.seats)
	}
	t.Lock()
	defer t.Unlock()
	p := pick(t.players[1:])
	if err := p.lobby.Quit(ctx); err != nil {
		return err
	}
	defer s.join.since(time.Now())
	l, err := p.JoinLobby(ctx, &sdk.Join{Room: p.lobby.ID()})
	if err == nil {
		p.lobby = l
	}
	return err
}

// set has an owner change what the list shows.
func (s *share) set(ctx context.Context, _ int) error {
	t := pick(s.tables)
	t.Lock()
	defer t.Unlock()
	n := s.changes[t.mode].begin()
	defer s.changes[t.mode].end(n)
	return t.players[0].lobby.Set(ctx, nil, &sdk.RoomDocument{Public: fmt.Sprintf(`{"n":%d}`, n)})
}

// launch has a game begin, all its players get their tokens, and it ends.
func (s *share) launch(ctx context.Context, _ int) error {
	t := pick(s.tables)
	t.Lock()
	defer t.Unlock()
	owner := t.players[0].lobby
	if err := owner.Start(ctx); err != nil {
		return err
	}
	for _, p := range t.players {
		if _, err := p.lobby.Launch(ctx); err != nil {
			return err
		}
	}
	err := owner.Serve(ctx, &sdk.Game{End: true})
	for _, p := range t.players {
		if err == nil {
			_, err = p.lobby.Await(ctx, func(s sdk.LobbyState) bool { return s.Lobby.Phase == wire.PhaseOpen })
		}
	}
	return err
}

// latestOf asks for the lobbies of a mode that have changed last.
func latestOf(mode string, limit uint32) *sdk.LobbyQuery {
	return &sdk.LobbyQuery{
		Kind: "game", Filters: ofMode(mode), Sort: []string{"-public.n"}, Limit: limit, Full: true, Running: true,
	}
}

var numberKey = []byte(`"n":`)

// latestIn is the number of the change that the first row in a text has.
func latestIn(text []byte) int {
	_, n, _ := bytes.Cut(text, numberKey)
	return int(number(n))
}

func latestOn(page *sdk.LobbyPage) int {
	if len(page.GetLobbies()) == 0 {
		return 0
	}
	return latestIn([]byte(page.Lobbies[0].Public))
}

func (s *share) list(ctx context.Context, i int) error {
	page, err := pick(s.clients).ListLobbies(ctx, latestOf(s.mode(i%modes), 50))
	s.listed.add(s.changes[i%modes].age(latestOn(page)))
	return err
}

// watch keeps a list open. It is oldest just before the next page comes.
func (s *share) watch(ctx context.Context, c *sdk.Client, mode int) {
	var shown *sdk.LobbyPage
	for page, err := range c.WatchLobbies(ctx, latestOf(s.mode(mode), 20)) {
		if err != nil && ctx.Err() == nil {
			s.fail(err)
		}
		if shown != nil {
			s.watched.add(s.changes[mode].age(latestOn(shown)))
		}
		shown = page
	}
}

// duel has two players ask for a match. They meet somebody, and leave again.
func (s *share) duel(ctx context.Context, _ int) error {
	var both errgroup.Group
	for range 2 {
		both.Go(func() error {
			c, begin := <-s.solo, time.Now()
			defer func() { s.solo <- c }()
			if _, err := c.Queue(ctx, &sdk.NewTicket{Pool: "duel"}); err != nil {
				return err
			}
			l, err := c.Match(ctx, "duel")
			if s.matched.since(begin); err != nil {
				return err
			}
			return l.Quit(ctx)
		})
	}
	return both.Wait()
}
