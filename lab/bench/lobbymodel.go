//go:build linux

package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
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

// share is the players of the model that one process has. Those who sit are on the engine: on the Go client they would
// take as much CPU as the servers, and a join would wait for the 232 others of its lobby to hear of it.
type share struct {
	*callers
	hall    *hall
	number  int
	players int
	tables  []*modelTable
	seats   []*modelTable    // of each player
	solo    chan *sdk.Client // who can ask for a match
	changes [modes]changeLog
	shown   map[*member]int // the latest change in an open list
	measures
}

type measures struct{ join, change, listed, watched, matched *times }

func newMeasures() measures {
	return measures{newTimes(), newTimes(), newTimes(), newTimes(), newTimes()}
}

// modelTable is a lobby. The first player is its owner; the last, if that is another, comes and goes.
type modelTable struct {
	room    string
	players []*member
	mode    int
	busy    bool // with a change of who is in it, or of its phase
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
		t, err := startProgram(placement{server: h.r.place.generator, generator: h.r.place.generator}, "",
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
	res := newResult("lobby", fmt.Sprintf("simulated game with %d players", n))
	begin := time.Now()
	s, err := h.newShare(0, n/shares)
	if s.callers != nil {
		defer s.e.close()
	}
	res.set("seated_per_s", float64(n/shares)/time.Since(begin).Seconds())
	if err == nil {
		err = s.measure(res, others)
	}
	return h.done(res, err)
}

// begins has the other shares begin to play, when all sit.
const begins = syscall.SIGUSR1

// measure leaves out the first seconds: no game has all its players sit down at once.
func (s *share) measure(res *Result, others []*target) error {
	for _, t := range others {
		_ = t.child.Signal(begins) // one that has ended says why
	}
	d := s.hall.r.duration(time.Minute)
	if _, err := s.run(d / 10); err != nil {
		return err
	}
	s.measures = newMeasures()
	before := cpuOf(others)
	c, err := s.run(d)
	c.generator += cpuOf(others) - before
	for _, t := range others {
		if said := t.lastLines(); strings.Contains(said, " | ") { // more than that it is ready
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

// Players is a process with one more share of the model's players. It says when they sit, and plays from the signal
// begins until ctx ends.
func Players(ctx context.Context, edges string, number, players int, out io.Writer) error {
	t := &target{path: "/v1/ws"}
	for addr := range strings.SplitSeq(edges, ",") {
		edge, err := netip.ParseAddrPort(addr)
		if err != nil {
			return err
		}
		t.edges = append(t.edges, edge)
	}
	t.addr, t.pid = t.edges[0], os.Getpid() // whose CPU nobody asks for
	debug.SetGCPercent(generatorGC)
	h := (&runner{ctx: ctx, opt: Options{Key: childKey}}).newHall(t)
	s, err := h.newShare(number, players)
	if err == nil {
		playing, stop := signal.NotifyContext(ctx, begins)
		defer stop()
		fmt.Fprintf(out, "ready listen=%v\n", t.edges[0])
		s.e.until(time.Hour, func() bool { return playing.Err() != nil })
	}
	for err == nil {
		_, err = s.run(time.Minute)
	}
	return err
}

// newShare has players sit in lobbies, but for one in a hundred, who want matches.
func (h *hall) newShare(number, players int) (s *share, err error) {
	solos := max(players/100, 4)
	s = &share{
		hall: h, number: number, players: players, solo: make(chan *sdk.Client, solos), shown: map[*member]int{},
		measures: newMeasures(),
	}
	h.users.Store(int64(number) * 2 * shareMost)
	if s.callers, err = h.newCallers(max(players-solos, 2*modes)); err != nil {
		return s, err
	}
	for i, left := 0, s.members; len(left) > 0; i++ {
		t := &modelTable{players: left[:min(lobbySize(i), len(left))], mode: i % modes}
		s.tables, left = append(s.tables, t), left[len(t.players):]
		s.seats = append(s.seats, slices.Repeat([]*modelTable{t}, len(t.players))...)
	}
	return s, errors.Join(h.each("connecting players", solos, func(int) error {
		c, err := h.dial(sdk.Options{}, nil)
		s.solo <- c
		return err
	}), s.sitDown(), s.openLists())
}

func (s *share) mode(i int) string { return fmt.Sprint(s.number, "-", i%modes) }

// sitDown makes and fills the lobbies, 64 at a time.
func (s *share) sitDown() error {
	left := s.tables
	var next func(int)
	var fill func(t *modelTable, who []*member)
	next = func(int) {
		if len(left) == 0 {
			return
		}
		t := left[0]
		left = left[1:]
		s.hall.r.bar.Show("seating players", float64(len(s.tables)-len(left)), float64(len(s.tables)))
		s.must(t.players[0], createCommand(game(max(len(t.players), 4), s.mode(t.mode))), func(r *wire.Reply) {
			t.room = r.GetRoomCreate().GetRoom()
			fill(t, t.players[1:])
		})
	}
	fill = func(t *modelTable, who []*member) {
		if len(who) == 0 {
			next(0)
			return
		}
		s.enter(t, who[0], func() { fill(t, who[1:]) })
	}
	return s.callers.run(64, 0, next, s.heed)
}

// heed ends what the engine does when the run has ended.
func (s *share) heed() {
	if s.hall.ctx.Err() != nil {
		s.fail(context.Cause(s.hall.ctx))
	}
}

// openLists has one player in twenty keep a list open. It is oldest just before the next page comes.
func (s *share) openLists() error {
	s.pushed = func(m *member, text []byte) {
		if bytes.HasPrefix(text, pageKey) {
			s.watched.add(s.changes[m.user%modes].age(s.shown[m]))
			s.shown[m] = latestIn(text)
		}
	}
	n := max(s.players/20, modes)
	return s.callers.run(n, time.Duration(n)*time.Millisecond, func(i int) {
		q := latestOf(s.mode(s.members[i].user), 20)
		q.Watch = "open"
		s.must(s.members[i], &wire.Command{Method: &wire.Command_LobbyList{LobbyList: q}}, ignore)
	}, s.heed)
}

var pageKey = []byte(`{"push":{"lobbies":`)

// run has the model's rates for 100,000 players, in proportion.
func (s *share) run(d time.Duration) (cost, error) {
	part := float64(s.players) / 100_000
	acts := []struct {
		perSecond float64
		do        func(i int)
	}{
		{130, s.rejoin}, {95, s.set}, {32, s.launch}, {500, s.list}, {520, s.setData}, {500, s.send}, {6000, s.cast},
	}
	const steps = 6000 // a second: in each, an act is done once at most
	return s.hall.r.measured(s.fleet, func() error {
		var duels errgroup.Group
		duels.Go(func() error {
			_, err := s.hall.flow("playing", d, stream{100 * part / 2, s.duel})
			return err
		})
		due := make([]float64, len(acts))
		err := s.callers.run(int(math.Ceil(steps*part*d.Seconds())), d, func(i int) {
			for n, act := range acts {
				due[n] -= act.perSecond / steps
				if due[n] < 0 {
					due[n]++
					act.do(i)
				}
			}
		}, s.heed)
		return cmp.Or(duels.Wait(), err)
	})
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
			s.matched.since(begin)
			if err != nil {
				return err
			}
			return l.Quit(ctx)
		})
	}
	return both.Wait()
}
