package chaos

import (
	"slices"
	"testing"
	"time"

	"muster/clients/wire"
)

// ranOut is a grace that nothing has disturbed.
func ranOut() graceTimer {
	r := timerReading{at: 2 * time.Second, term: 1, until: time.Unix(15, 0)}
	return graceTimer{lobby: "wait:1", first: r, last: r, gone: timerGrace}
}

func TestLobbyTimers(t *testing.T) {
	outage := []faultSpan{{Fault: blackout, From: 5 * time.Second, To: 45 * time.Second}}
	for gone, good := range map[time.Duration]bool{46 * time.Second: false, 55 * time.Second: true} {
		grace := ranOut()
		grace.gone, grace.last = gone, timerReading{term: 2, until: grace.first.until.Add(gone - timerGrace)}
		if v := checkTimers([]graceTimer{grace}, outage); (len(v.Violations) == 0) != good {
			t.Errorf("a grace of 15 s with an outage of 40 s ends after %v: %v", gone, v.Violations)
		}
	}
}

func TestLobbyQuiet(t *testing.T) {
	const s = time.Second
	at := func(f fault, from time.Duration, nodes ...string) faultSpan {
		return faultSpan{Fault: f, Nodes: nodes, From: from, To: from + s, Whole: from + 2*s}
	}
	const away, back = "disconnected", "taken"
	for name, test := range map[string]struct {
		faults []faultSpan
		states []string // of ann's seat, at 20 s
		drops  bool     // she has dropped out then
		red    bool
	}{
		"an edge dies":        {[]faultSpan{at(killEdge, 19*s, "e1")}, []string{away, back, back}, false, true},
		"a core dies":         {[]faultSpan{at(killCore, 19*s, "c1")}, []string{away}, false, true},
		"all are deployed":    {[]faultSpan{at(rolling, 19*s, "e1", "e2", "c1")}, []string{away}, false, true},
		"while ann drops out": {[]faultSpan{at(rolling, 19*s, "e1", "e2", "c1")}, []string{away}, true, false},
		"after a frozen edge": {[]faultSpan{at(pauseEdge, 9*s), at(killCore, 19*s)}, []string{away}, false, true},
		"by the next fault":   {[]faultSpan{at(killCore, s), at(partition, 19*s)}, []string{away}, false, true},
	} {
		b, lobby := newLobbyHistory(), lobbyOf(1, 1, "ann")
		for n, state := range test.states {
			change := &wire.MemberChange{User: "ann", Seat: &wire.Seat{State: state}}
			b.recordEntry(20*s, lobby, &wire.RoomMessage{Offset: uint64(2 + n), Members: []*wire.MemberChange{change}})
			lobby.Lobby.Seats[0].State = state
		}
		if test.drops {
			b.dropouts = []dropout{{user: "ann", from: 17 * s, to: 21 * s}}
		}
		if all := b.checkQuietLobbies(test.faults); len(all) != 1 ||
			(redOf(all) != nil) != test.red {
			t.Errorf("%s: %v", name, all)
		}
	}
}

func TestLobbyMeasures(t *testing.T) {
	const s = time.Second
	faults := []faultSpan{{Fault: partition, From: 10 * s, To: 70 * s, Whole: 72 * s}}
	var got []string
	for _, m := range lobbyMeasures(faults, []seatOp{
		{lobby: "a", kind: opJoin, call: 9 * s, ret: 76 * s}, {lobby: "a", kind: opRead, call: 20 * s, ret: 21 * s},
		{lobby: "b", kind: opRead, call: 80 * s, ret: 200 * s},
	}) {
		got = append(got, m.Longest.String()+" "+m.target())
	}
	if want := []string{"1m6s ", "6s 5s"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
