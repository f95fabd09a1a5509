//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// callers are sessions on the engine that give commands and read their replies.
type callers struct {
	*fleet
	calls  map[uint64]rawCall
	lastID uint64
	later  []rawCall
	heard  time.Time // the last outcome
	pushed func(m *member, text []byte)
}

type rawCall struct {
	m    *member
	cmd  *wire.Command
	then func(*wire.Reply)
	due  time.Time // when it is sent again
}

// newCallers connects n sessions.
func (h *hall) newCallers(n int) (*callers, error) {
	f, err := newFleet(h.t, h.r.opt)
	if err != nil {
		return nil, err
	}
	c := &callers{fleet: f, calls: map[uint64]rawCall{}, lastID: 1, pushed: func(*member, []byte) {}}
	for range n {
		m, err := f.add(int(h.users.Add(1)), "d1")
		if err != nil {
			return c, err
		}
		m.line = c.line
	}
	return c, f.connect(f.members, 128, lobbyPatience, nil)
}

// call gives a command until its outcome is known.
func (c *callers) call(m *member, cmd *wire.Command, then func(*wire.Reply)) {
	c.lastID++
	cmd.Id, c.calls[c.lastID] = c.lastID, rawCall{m: m, cmd: cmd, then: then}
	c.e.send(&m.client, appendFrame(nil, opText, cmd.AppendJSON(nil)))
}

// must is call for one that may not be refused.
func (c *callers) must(m *member, cmd *wire.Command, then func(*wire.Reply)) {
	c.call(m, cmd, func(r *wire.Reply) {
		if r.GetError() != nil {
			c.fail(fmt.Errorf("%s: %v", cmd.AppendJSON(nil), r.GetError()))
		}
		then(r)
	})
}

func (c *callers) line(from *client, text []byte) {
	var r wire.Reply
	switch m := from.owner; {
	case !m.ready:
		line(from, text)
	case bytes.HasPrefix(text, pushPrefix):
		c.pushed(m, text)
	case wire.Decode(text, &r) != nil || c.calls[r.Id].m != m:
		c.fail(fmt.Errorf("u%d: %.300s", m.user, text))
	default:
		call := c.calls[r.Id]
		delete(c.calls, r.Id)
		if !r.GetError().GetRetryable() {
			c.heard = time.Now()
			call.then(&r)
			return
		}
		call.due = time.Now().Add(time.Duration(max(r.GetError().RetryAfterMs, 100)) * time.Millisecond)
		c.later = append(c.later, call)
	}
}

// playersTurn is how long frames gather before players read them. That counts as the servers' time, but a generator
// that is woken for each frame takes more of the processors that they have.
const playersTurn = 2 * time.Millisecond

// run does n things evenly over a time, and goes on until all calls are answered. between is called all along.
func (c *callers) run(n int, d time.Duration, do func(i int), between func()) error {
	begin := time.Now()
	for i := 0; i < n || len(c.calls)+len(c.later) > 0; c.e.gather(playersTurn) {
		for ; i < n && time.Since(begin) >= d*time.Duration(i)/time.Duration(n); i++ {
			do(i)
		}
		for len(c.later) > 0 && time.Now().After(c.later[0].due) {
			c.call(c.later[0].m, c.later[0].cmd, c.later[0].then)
			c.later = c.later[1:]
		}
		if between != nil {
			between()
		}
		if err := c.err(); err != nil {
			return err
		}
		if time.Since(begin) > d+lobbyPatience && time.Since(c.heard) > lobbyPatience {
			return fmt.Errorf("%d calls were not answered", len(c.calls)+len(c.later))
		}
	}
	return c.err()
}

func ignore(*wire.Reply) {}

func createCommand(m *sdk.NewLobby) *wire.Command {
	m.ClientId = clientID()
	return &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: m}}
}

// storm: 5,000 joins a second on one code.
func (h *hall) storm() error {
	n := h.r.scaled(5000)
	c, err := h.newCallers(1 + n)
	if c != nil {
		defer c.e.close()
	}
	for _, seats := range []int{4, 100, 1000} {
		if err != nil || seats > n {
			break
		}
		res := newResult("lobby", fmt.Sprintf("%d joins in one second for %d seats", n, seats))
		err = h.done(res, c.storm(res, seats))
	}
	return err
}

// storm has all but the first session ask for a seat in its lobby, while that one goes on changing its data.
func (c *callers) storm(res *Result, seats int) error {
	owner, others := c.members[0], c.members[1:]
	var lobby *wire.RoomState
	m := game(seats, "storm")
	m.Kind, m.Settings.Lobby.Code = "storm", new(true)
	if err := c.run(1, 0, func(int) {
		c.must(owner, createCommand(m), func(r *wire.Reply) { lobby = r.GetRoomCreate() })
	}, nil); err != nil {
		return err
	}
	joins, own, told, answered := newTimes(), newTimes(), map[string]bool{userName(owner.user): true}, 0
	next := time.Now()
	err := c.run(len(others), time.Second, func(i int) {
		begin, m := time.Now(), &wire.RoomJoin{Code: lobby.Lobby.Code, ClientId: clientID()}
		c.call(others[i], &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}}, func(r *wire.Reply) {
			joins.since(begin)
			answered++
			if r.GetError() == nil {
				told[userName(others[i].user)] = true
			} else if wire.Code(r.GetError().Code) != wire.CodeFull {
				c.fail(fmt.Errorf("a join failed with %v", r.GetError()))
			}
		})
	}, func() {
		if begin := time.Now(); begin.After(next) && answered < len(others) {
			next = begin.Add(20 * time.Millisecond)
			m := &wire.LobbySeat{Room: lobby.Room, Data: &wire.MemberData{Self: fmt.Sprintf(`{"n":%d}`, answered)}}
			c.must(owner, &wire.Command{Method: &wire.Command_LobbySeat{LobbySeat: m}},
				func(*wire.Reply) { own.since(begin) })
		}
	})
	err = errors.Join(err, joins.put(res, "join"), own.put(res, "member's_call"))
	res.atMost("lobby storm", "member's_call_p99_ms", 100, 1000)
	return errors.Join(err, c.run(1, 0, func(int) {
		get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: lobby.Room}}}
		c.must(owner, get, func(r *wire.Reply) {
			if err := exact(r.GetRoomGet().GetLobby().GetSeats(), told, seats); err != nil {
				c.fail(err)
			}
		})
	}, nil))
}

// exact: the lobby is full of those who were told that they have a seat.
func exact(seats []*wire.Seat, told map[string]bool, capacity int) error {
	for _, s := range seats {
		if !told[s.User] {
			return fmt.Errorf("%s received FULL but has a seat", s.User)
		}
	}
	if len(told) != capacity || len(seats) != capacity {
		return fmt.Errorf("the lobby has %d seats and %d are taken, but %d joins succeeded",
			capacity, len(seats), len(told))
	}
	return nil
}

const listsEach = 8 // that a session may have open

// openLists are the lists of some sessions: list i shows the mode i % modes.
type openLists struct {
	*callers
	changes [modes]changeLog
	shown   []int // the latest change in each
	pushes  []int
	behind  *times // how old each was when the next push came
	fresh   *times // and after it
}

// lists: 20,000 open lists while lobbies change 1,000 times a second.
func (h *hall) lists() error {
	rate, d := h.r.scaled(1000), h.r.duration(20*time.Second)
	c, err := h.newCallers(max(h.r.scaled(20_000/listsEach), modes))
	if c != nil {
		defer c.e.close()
	}
	if err != nil {
		return err
	}
	n := listsEach * len(c.members)
	l := &openLists{callers: c, shown: make([]int, n), pushes: make([]int, n), behind: newTimes(), fresh: newTimes()}
	res := newResult("lobby", fmt.Sprintf("%d open lists, %d changes per second", n, rate))
	rooms, err := l.open()
	if err != nil {
		return h.done(res, err)
	}
	c.pushed = l.pushed
	used, err := h.r.measured(c.fleet, func() error {
		return errors.Join(c.run(max(1, int(float64(rate)*d.Seconds())), d, func(i int) {
			i %= len(rooms)
			n := l.changes[i%modes].begin()
			m := &wire.RoomSet{Room: rooms[i], Document: &wire.RoomDocument{Public: fmt.Sprintf(`{"n":%d}`, n)}}
			c.must(c.members[i], &wire.Command{Method: &wire.Command_RoomSet{RoomSet: m}},
				func(*wire.Reply) { l.changes[i%modes].end(n) })
		}, nil), l.settle())
	})
	err = errors.Join(err, l.fresh.put(res, "age_when_pushed"), l.behind.put(res, "age_before_the_next"))
	res.set("most_pushes_a_second", float64(slices.Max(l.pushes)-1)/used.wall.Seconds())
	used.put(res)
	res.atMost("lobby lists", "most_pushes_a_second", 1, 1.1)
	res.atMost("lobby lists", "age_when_pushed_p99_ms", 1000, 2000)
	return h.done(res, err)
}

// open has each session make a lobby, and open its lists.
func (l *openLists) open() (rooms []string, _ error) {
	rooms = make([]string, len(l.members))
	if err := l.run(len(rooms), time.Duration(len(rooms))*time.Millisecond, func(i int) {
		l.must(l.members[i], createCommand(game(4, fmt.Sprint(i%modes))),
			func(r *wire.Reply) { rooms[i] = r.GetRoomCreate().GetRoom() })
	}, nil); err != nil {
		return nil, err
	}
	return rooms, l.run(len(l.shown), time.Duration(len(l.shown))*time.Millisecond/4, func(i int) {
		q := latestOf(fmt.Sprint(i%modes), 10)
		q.Watch = fmt.Sprint(i)
		watch := &wire.Command{Method: &wire.Command_LobbyList{LobbyList: q}}
		l.must(l.members[i/listsEach], watch, ignore)
	}, nil)
}

func (l *openLists) pushed(_ *member, text []byte) {
	if watch := stringField(text, "watch"); watch != "" {
		i := int(number([]byte(watch)))
		l.behind.add(l.changes[i%modes].age(l.shown[i]))
		l.shown[i] = latestIn(text)
		l.fresh.add(l.changes[i%modes].age(l.shown[i]))
		l.pushes[i]++
	}
}

// settle waits until all lists show the last change.
func (l *openLists) settle() error {
	stale := 0
	if !l.e.until(lobbyPatience, func() bool {
		for stale < len(l.shown) && l.shown[stale] == len(l.changes[stale%modes].acked) {
			stale++
		}
		return stale == len(l.shown)
	}) {
		return fmt.Errorf("list %d is stuck at change %d", stale, l.shown[stale])
	}
	return nil
}
