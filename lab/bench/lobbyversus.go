//go:build linux

package bench

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	sdk "muster/clients/go"
)

const (
	comparedPlayers = 5000
	lobbySeats      = 4
)

// rival is a lobby server in the comparison with Colyseus.
type rival interface {
	// sit connects a new player, who joins a lobby or, with "", creates one. All that they receive goes to received.
	sit(ctx context.Context, lobby string, received func([]byte)) (id string, set textSetter, err error)
}

// textSetter sets a player's text, which all players of their lobby see.
type textSetter func(ctx context.Context, text string) error

// Indexes of a rivalTurn's samples.
const (
	usedJoining = iota
	usedIdle
	usedChanging
)

// rivalTurn is what one server showed in one round.
type rivalTurn struct {
	used    [3]sample
	latency *times // of a change, with the default settings
	instant *times // Colyseus only: the same while it sends each change at once
}

// colyseus has Muster and Colyseus seat the same players and deliver the same changes, in turns.
func (r *runner) colyseus() error {
	names := [2]string{"muster", "colyseus"}
	lobbies := r.scaled(comparedPlayers / lobbySeats)
	res := newResult("lobby", fmt.Sprintf("%d players in lobbies of 4, compared with Colyseus", lobbySeats*lobbies))
	var used [3]comparison
	var turns [2][]rivalTurn
	for _, side := range r.turnOrder() {
		turn, err := r.runRivalTurn(side == 1, lobbies)
		if err != nil {
			return r.done(res, fmt.Errorf("%s: %w", names[side], err))
		}
		turns[side] = append(turns[side], turn)
		for u := range used {
			used[u][side] = append(used[u][side], turn.used[u])
		}
	}
	for u, unit := range [...]string{usedJoining: "join", usedIdle: "idle_player_second", usedChanging: "change"} {
		for side, name := range names {
			res.set(name+"_cpu_per_"+unit+"_µs", used[u].total(side).microsEach())
		}
		used[u].putRatio(res, unit+"_muster_times_colyseus", 1)
	}
	res.Notes["latency"] = fmt.Sprintf("%d changes per second on a fixed schedule, from the send to the arrival at "+
		"each other player. colyseus has its default of one patch every 50 ms; colyseus_instant calls broadcastPatch "+
		"after each change and has no patch timer. Muster stores each change first, and its players run the Go "+
		"client.", r.scaled(changesPerSecond))
	return r.done(res, putChangeLatency(res, turns[0], turns[1]))
}

// putChangeLatency reports the latencies of all rounds together, and the median of the rounds' differences.
func putChangeLatency(res *Result, muster, colyseus []rivalTurn) error {
	names := [...]string{"muster", "colyseus", "colyseus_instant"}
	var medians [len(names)][]float64 // by round, in ms
	for i, name := range names {
		all := newTimes()
		for round := range muster {
			t := [...]*times{muster[round].latency, colyseus[round].latency, colyseus[round].instant}[i]
			all.all.Merge(t.all)
			medians[i] = append(medians[i], float64(t.all.ValueAtQuantile(50))/1e3)
		}
		if err := all.put(res, name+"_change"); err != nil {
			return err
		}
	}
	for i := 1; i < len(names); i++ {
		var beyond []float64
		for round, median := range medians[0] {
			beyond = append(beyond, median-medians[i][round])
		}
		slices.Sort(beyond)
		key, n := "change_p50_beyond_"+names[i]+"_ms", len(beyond)
		res.set(key, (beyond[(n-1)/2]+beyond[n/2])/2)
		res.atMost("lobby", key, 1.5, 4)
	}
	return nil
}

// runRivalTurn measures a new server. The CPU time of joins and changes includes what it uses anyway meanwhile.
func (r *runner) runRivalTurn(colyseus bool, lobbies int) (turn rivalTurn, err error) {
	start := func() (*target, error) { return r.server() }
	if colyseus {
		start = r.startColyseus
	}
	t, err := start()
	if err != nil {
		return turn, err
	}
	defer t.stop()
	g := &rivalGame{hall: r.newHall(t), players: make([]textSetter, lobbySeats*lobbies)}
	defer g.close()
	var server rival = musterRival{g.hall}
	if colyseus {
		c := newColyseusRival(g.hall)
		defer c.http.CloseIdleConnections()
		server = c
	}
	d := r.duration(4 * time.Second)
	if turn.used[usedJoining], err = g.seatPlayers(server, d); err != nil {
		return turn, err
	}
	idle, err := g.flow("idle", d/2)
	if err != nil {
		return turn, err
	}
	turn.used[usedIdle] = sample{idle, float64(len(g.players)) * idle.wall.Seconds()}
	if turn.used[usedChanging], turn.latency, err = g.sendChanges(d); err != nil || !colyseus {
		return turn, err
	}
	if err := t.child.Signal(colyseusSendAtOnce); err != nil {
		return turn, err
	}
	g.sleep(200 * time.Millisecond) // while it replaces its timers
	_, turn.instant, err = g.sendChanges(d)
	return turn, err
}

// rivalGame is the players of one turn. Player i sits in lobby i / lobbySeats.
type rivalGame struct {
	*hall
	players []textSetter
	sent    int // changes in earlier batches
	batch   atomic.Pointer[changeBatch]
}

// changeBatch is the changes of one measurement.
type changeBatch struct {
	first      int
	begin      time.Time
	sentAt     []atomic.Int64  // since begin
	arrived    []atomic.Uint32 // for each change, a bit for each seat
	deliveries atomic.Int64
	latency    *times
}

// seatPlayers fills the lobbies evenly over a time, or as fast as the server can if that takes longer. Without the
// limit on joins in flight, a slow Colyseus overflows its listen queue and lets seat reservations expire.
func (g *rivalGame) seatPlayers(server rival, d time.Duration) (sample, error) {
	lobbies := len(g.players) / lobbySeats
	c, err := g.r.measured(&fleet{t: g.t}, func() error {
		begin := time.Now()
		return g.each("joins", lobbies, func(lobby int) error {
			g.sleep(d*time.Duration(lobby)/time.Duration(lobbies) - time.Since(begin))
			g.try(func(ctx context.Context) (err error) {
				for player, id := lobby*lobbySeats, ""; player < (lobby+1)*lobbySeats && err == nil; player++ {
					scanner := &changeScanner{found: func(change int) { g.recordArrival(player, change) }}
					id, g.players[player], err = server.sit(ctx, id, scanner.scan)
				}
				return err
			})
			return nil
		})
	})
	if err == nil {
		err = context.Cause(g.ctx)
	}
	return sample{c, float64(len(g.players))}, err
}

const changesPerSecond = 1000

// sendChanges sends changes on a fixed schedule, and waits until all players of their lobbies have them. The changes
// of one player are five seconds apart, so that Colyseus does not merge them.
func (g *rivalGame) sendChanges(d time.Duration) (sample, *times, error) {
	n := max(1, int(float64(g.r.scaled(changesPerSecond))*d.Seconds()))
	b := &changeBatch{first: g.sent, begin: time.Now(), sentAt: make([]atomic.Int64, n), latency: newTimes()}
	b.arrived = make([]atomic.Uint32, n)
	g.batch.Store(b)
	g.sent += n
	want := int64(n * lobbySeats)
	c, err := g.r.measured(&fleet{t: g.t}, func() error {
		_, err := g.flow("changes", d, evenly(n, d, func(ctx context.Context, i int) error {
			set := g.players[changingPlayer(b.first+i, len(g.players)/lobbySeats)]
			b.sentAt[i].Store(int64(time.Since(b.begin)))
			return set(ctx, changeText(b.first+i))
		}))
		for b.deliveries.Load() < want && time.Since(b.begin) < d+lobbyPatience && g.sleep(time.Millisecond) {
		}
		return err
	})
	if got := b.deliveries.Load(); err == nil && got != want {
		err = fmt.Errorf("%d changes produced %d deliveries", n, got)
	}
	return sample{c, float64(n)}, b.latency, err
}

// recordArrival counts only the first arrival of a change at a player. On a slow host, the Go client may repeat a
// change or fetch it again, so it can arrive twice.
func (g *rivalGame) recordArrival(player, change int) {
	b := g.batch.Load()
	sender := changingPlayer(change, len(g.players)/lobbySeats)
	if b == nil || change >= b.first+len(b.sentAt) || player/lobbySeats != sender/lobbySeats {
		g.fail(fmt.Errorf("player %d received change %d, which nobody in their lobby has sent", player, change))
		return
	}
	seat := uint32(1) << (player % lobbySeats)
	if change < b.first || b.arrived[change-b.first].Or(seat)&seat != 0 {
		return
	}
	if player != sender {
		b.latency.add(time.Since(b.begin) - time.Duration(b.sentAt[change-b.first].Load()))
	}
	b.deliveries.Add(1)
}

// changingPlayer returns who makes a change. Consecutive changes are in different lobbies.
func changingPlayer(change, lobbies int) int {
	return change%lobbies*lobbySeats + change/lobbies%lobbySeats
}

// changeMark begins the text of a change. Its number and a period follow.
var changeMark = []byte("changed to ")

func changeText(change int) string { return fmt.Sprintf("%s%d.", changeMark, change) }

func memberData(text string) *sdk.MemberData {
	return &sdk.MemberData{Public: fmt.Sprintf(`{"data":%q}`, text)}
}

// changeScanner finds the texts of changes in a stream of bytes, even if a text spans two reads.
type changeScanner struct {
	found func(change int)
	tail  []byte // the end of the stream, which may hold the beginning of a text
}

func (s *changeScanner) scan(b []byte) {
	const maxText = 31
	s.tail = append(s.tail, b...)
	unread := s.tail
	for {
		_, digits, _ := bytes.Cut(unread, changeMark)
		_, rest, complete := bytes.Cut(digits, []byte("."))
		if !complete {
			break
		}
		s.found(int(number(digits)))
		unread = rest
	}
	s.tail = append(s.tail[:0], unread[max(0, len(unread)-maxText):]...)
}

// tapped passes what is read from a connection to a function.
type tapped struct {
	net.Conn
	received func([]byte)
}

func (c tapped) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received(b[:n])
	return n, err
}

type musterRival struct{ *hall }

func (m musterRival) sit(ctx context.Context, id string, received func([]byte)) (string, textSetter, error) {
	c, err := m.dial(sdk.Options{}, func(conn net.Conn) net.Conn { return tapped{conn, received} })
	if err != nil {
		return "", nil, err
	}
	var l *sdk.Lobby
	if id == "" {
		l, err = c.CreateLobby(ctx, newPlainLobby())
	} else {
		l, err = c.JoinLobby(ctx, &sdk.Join{Room: id})
	}
	if err != nil {
		return "", nil, err
	}
	return l.ID(), func(ctx context.Context, text string) error { return l.SetData(ctx, memberData(text)) }, nil
}
