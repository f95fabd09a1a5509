package chaos

import (
	"errors"
	"slices"
	"testing"
	"time"

	"muster/clients/wire"
)

const lobbyOne = "play:1"

// lobbyOf has a seat for each user, the first of whom is the owner.
func lobbyOf(head, term uint64, users ...string) *wire.RoomState {
	s := &wire.RoomState{Room: lobbyOne, Head: head, Lobby: &wire.Lobby{Term: term}}
	for i, user := range users {
		s.Lobby.Seats = append(s.Lobby.Seats, &wire.Seat{User: user, State: "taken", Type: teams[i%2], Owner: i == 0})
	}
	return s
}

var (
	oneLobby = []string{lobbyOne}
	twoSit   = map[string]listing{lobbyOne: {taken: 2}}
	annLost  = &wire.RoomMessage{Offset: 3, Members: []*wire.MemberChange{
		{User: "ann", Seat: &wire.Seat{State: "disconnected"}},
	}}
)

// played is the book of a good lobby, in which ann was shown as lost after three seconds.
func played() *lobbyHistory {
	b := newLobbyHistory()
	b.checkState("ann", lobbyOf(2, 1, "ann", "bob"))
	b.checkState("bob", lobbyOf(2, 1, "ann", "bob"))
	b.checkSeatKept("ann", lobbyOne, 1, 1, nil)
	b.recordEntry(2*time.Second, lobbyOf(2, 1, "ann", "bob"), annLost)
	b.timers = []graceTimer{ranOut()}
	b.checkMinorityCreate("e1", "cut:1", false)
	b.dropouts = []dropout{{user: "ann", lobby: lobbyOne, after: 2, upTo: 4, to: 3 * time.Second}}
	b.checkSeatedIn("ann", "a join", oneLobby, oneLobby)
	b.checkList(0, twoSit, oneLobby, twoSit)
	b.checkInvariants("c1", map[string]float64{"muster_lobbies_made_total": 1})
	return b
}

func redOf(all []verdict) (names []string) {
	for _, v := range all {
		if len(v.Violations) > 0 {
			names = append(names, v.Checker)
		}
	}
	return names
}

func TestLobbyCheckers(t *testing.T) {
	if red := redOf(played().verdicts(nil)); red != nil {
		t.Errorf("a good lobby fails %v", red)
	}
	if all := newLobbyHistory().verdicts(nil); len(redOf(all)) != len(all) {
		t.Errorf("with nothing to see only %v fail", redOf(all))
	}
	shows := func(change func([]*wire.Seat), users ...string) func(*lobbyHistory) {
		return func(b *lobbyHistory) {
			s := lobbyOf(5, 1, users...)
			change(s.Lobby.Seats)
			b.checkState("ann", s)
		}
	}
	asIs := func([]*wire.Seat) {}
	for i, test := range []struct {
		checker string
		defect  func(*lobbyHistory)
	}{
		{"lobbies alike", func(b *lobbyHistory) { b.checkState("cat", lobbyOf(2, 1, "ann", "cat")) }},
		{"exact seats", shows(asIs, "ann", "b", "c", "d", "e", "f")},
		{"exact seats", shows(func(s []*wire.Seat) { s[1].Type = teams[0] }, "ann", "b", "c", "d", "e")},
		{"one owner", shows(func(s []*wire.Seat) { s[1].Owner = true }, "ann", "bob")},
		{"one owner", shows(func(s []*wire.Seat) { s[0].Owner = false }, "ann", "bob")},
		{"one owner", shows(asIs, "bob", "ann")},
		{"kept seats", func(b *lobbyHistory) { b.checkSeatKept("bob", lobbyOne, 2, 0, errors.New("timeout")) }},
		{"kept seats", func(b *lobbyHistory) { b.dropouts[0].to = time.Second }},
		{"one seat", func(b *lobbyHistory) {
			b.checkSeatedIn("bob", "a join", []string{lobbyOne, "play:2"}, oneLobby)
		}},
		{"true list", func(b *lobbyHistory) { b.checkList(0, nil, oneLobby, nil) }},
		{"true list", func(b *lobbyHistory) { b.checkList(0, twoSit, nil, nil) }},
		{"true list", func(b *lobbyHistory) {
			b.checkList(0, map[string]listing{lobbyOne: {taken: 1}}, oneLobby, twoSit)
		}},
		{"silent minority", func(b *lobbyHistory) { b.checkMinorityCreate("e1", "cut:2", true) }},
		{"timers", func(b *lobbyHistory) { b.timers[0].gone = 0 }},
		{"timers", func(b *lobbyHistory) { b.timers[0].gone = timerGrace / 2 }},
		{"timers", func(b *lobbyHistory) { b.timers[0].last.term++ }},
		{"invariants", func(b *lobbyHistory) {
			b.checkInvariants("c1", map[string]float64{"muster_core_listed_without_lobby_total": 1})
		}},
		{"invariants", func(b *lobbyHistory) {
			b.checkInvariants("c1", map[string]float64{"muster_lobby_broken_total": 1})
		}},
	} {
		b := played()
		test.defect(b)
		if red := redOf(b.verdicts(nil)); !slices.Equal(red, []string{test.checker}) {
			t.Errorf("defect %d: %v fail, want %s", i, red, test.checker)
		}
	}
}

func TestLinearSeats(t *testing.T) {
	const ann, bob playerSet = 1, 2
	at := func(s time.Duration, verb seatOpKind, who playerSet, r lobbyValue) seatOp {
		at := s * time.Second
		return seatOp{lobby: lobbyOne, kind: verb, who: who, lobbyValue: r, call: at, ret: at + time.Second}
	}
	begun := []seatOp{at(0, opJoin, ann, lobbyValue{}), at(10, opWrite, ann, lobbyValue{text: "a"})}
	for name, test := range map[string]struct {
		good bool
		ops  []seatOp
	}{
		"a seat is passed on": {true, []seatOp{
			at(20, opFull, bob, lobbyValue{}), at(30, opQuit, ann, lobbyValue{}), at(40, opJoin, bob, lobbyValue{}),
			at(40, opSnapshot, bob, lobbyValue{bob, "a"}),
		}},
		"a read is a little behind": {true, []seatOp{at(12, opRead, ann, lobbyValue{ann, ""})}},
		"a pending seat counts": {true, []seatOp{
			at(20, opQuit, ann, lobbyValue{}), at(30, opElsewhere, ann, lobbyValue{}),
			at(30, opFull, bob, lobbyValue{}),
		}},
		"two get one seat": {false, []seatOp{at(20, opJoin, bob, lobbyValue{})}},
		"an outage says FULL": {false,
			[]seatOp{at(20, opQuit, ann, lobbyValue{}), at(30, opFull, bob, lobbyValue{})}},
		"a join is lost":        {false, []seatOp{at(20, opRead, ann, lobbyValue{0, "a"})}},
		"a write is lost":       {false, []seatOp{at(20, opRead, ann, lobbyValue{ann, ""})}},
		"a snapshot is behind":  {false, []seatOp{at(12, opSnapshot, ann, lobbyValue{ann, ""})}},
		"a stranger can write":  {false, []seatOp{at(20, opWrite, bob, lobbyValue{text: "b"})}},
		"a stranger has a seat": {false, []seatOp{at(20, opQuit, bob, lobbyValue{})}},
	} {
		v := checkLinearSeats(slices.Concat(begun, test.ops), 1, 2500*time.Millisecond, nil)
		if good := len(v.Violations) == 0; good != test.good {
			t.Errorf("%s: %v", name, v.Violations)
		}
	}
}
