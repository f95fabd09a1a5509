package chaos

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
)

// drillStory builds the history of a drill. Its times are seconds since the start of the fault.
type drillStory struct {
	*drillHistory
	facts drillFacts
	clock time.Duration
}

func afterFault(s float64) time.Duration { return time.Duration((100 + s) * float64(time.Second)) }

func (d *drillStory) sees(at float64, watcher, user string, where place, present bool) {
	d.clock = afterFault(at)
	d.recordSighting(viewKey{watcher, user, where}, present, "")
}

func (d *drillStory) waits(from, to float64, visit bool) {
	d.recordRequest(request{visit: visit, call: afterFault(from), ret: afterFault(to), served: true})
}

func (d *drillStory) blames(at float64, asked, node string) {
	d.recordReading(clusterReading{asked: asked, at: afterFault(at), blamed: map[string]string{node: "disk"}})
}

// hears gives ann a new status of the speaker at each of the times.
func (d *drillStory) hears(times ...float64) {
	for _, at := range times {
		d.clock = afterFault(at)
		d.recordStatus("ann", speaker, fmt.Sprint(at))
	}
}

func (d *drillStory) moves(at float64, user, from, to string) {
	d.clock = afterFault(at)
	d.residents[user].node = from
	d.recordConnection(user, true, to, "")
}

// slowNodeLeads makes b1 slow, and sets how many shards it leads after 15, 30 and 45 s.
func (d *drillStory) slowNodeLeads(shards ...int) {
	d.facts.fault.Fault = delayedNode
	for i, n := range shards {
		at := afterFault(float64(15 * (i + 1)))
		d.recordReading(clusterReading{asked: "b2", at: at, led: map[string]int{"b1": n}})
	}
}

func TestEvenSpread(t *testing.T) {
	for want, sockets := range []map[string]float64{{"a": 11, "b": 11, "c": 8}, {"a": 12, "b": 11, "c": 7}} {
		if v := checkEven(sockets); len(v.Violations) != want {
			t.Errorf("%v: %q, want %d violations", sockets, v.Violations, want)
		}
	}
}

func holdingsInTurn(turn uint64) []holdings {
	return []holdings{{
		lobby: &wire.RoomState{Lobby: &wire.Lobby{Term: 1, Seats: []*wire.Seat{{Number: 1}}}},
		game:  &wire.RoomState{Game: &wire.Game{Turn: turn}},
		mine:  &wire.LobbyMineReply{Tickets: []*wire.Ticket{{Id: 1, State: "waiting"}}},
	}}
}

// harmlessPowerLoss is a power loss of b1, in which ann and bob stay and cat leaves.
func harmlessPowerLoss() *drillStory {
	d := &drillStory{facts: drillFacts{
		fault:  faultSpan{Fault: powerLoss, Nodes: []string{"b1"}, From: afterFault(0), To: afterFault(65)},
		before: holdingsInTurn(1), after: holdingsInTurn(9), quarantines: verdict{Checker: "false quarantine"},
	}}
	d.drillHistory = newDrillHistory(func() time.Duration { return d.clock })
	for _, user := range []string{"ann", "bob", "cat"} {
		d.addResident(user)
		d.sees(0, "ann", user, inPresence, true)
		d.sees(0, "ann", user, inRoom, true)
	}
	d.startJudging()
	d.recordDeparture("cat")
	d.sees(64, "ann", "cat", inPresence, false)
	d.sees(64, "ann", "cat", inRoom, false)
	d.waits(0, 4, false)
	d.blames(6, "b2", "b1")
	return d
}

func TestDrillCheckers(t *testing.T) {
	for name, test := range map[string]struct {
		fails  string
		change func(*drillStory)
	}{
		"nothing is wrong": {"", func(*drillStory) {}},
		"offline for an instant": {"false offline", func(d *drillStory) {
			d.sees(20, "ann", "bob", inPresence, false)
			d.sees(20, "ann", "bob", inPresence, true)
		}},
		"not in snapshot":  {"false leave", func(d *drillStory) { d.sees(3, "visitor", "bob", inRoom, false) }},
		"an away seat":     {"false leave", func(d *drillStory) { d.sees(3, webhook, "bob", inLobby, false) }},
		"a new seat":       {"lost seat", func(d *drillStory) { d.facts.after[0].lobby.Lobby.Seats[0].Number++ }},
		"a new owner":      {"changed owner", func(d *drillStory) { d.facts.after[0].lobby.Lobby.Term++ }},
		"no ticket":        {"lost ticket", func(d *drillStory) { d.facts.after[0].mine.Tickets = nil }},
		"a forfeit":        {"game lost on time", func(d *drillStory) { d.facts.after[0].game.Game.Cause = "forfeit" }},
		"a ghost":          {"offline in time", func(d *drillStory) { d.sees(70, "ann", "cat", inRoom, true) }},
		"gone too late":    {"offline in time", func(d *drillStory) { d.sees(76, webhook, "cat", inRoom, false) }},
		"a stuck sender":   {"liveness", func(d *drillStory) { d.waits(0, 9, false) }},
		"a slow send":      {"liveness", func(d *drillStory) { d.waits(30, 31.5, false) }},
		"a slow visit":     {"liveness", func(d *drillStory) { d.waits(30, 34, true) }},
		"a proxy timeout":  {"", func(d *drillStory) { d.waits(30, 32.1, true) }},
		"never served":     {"liveness", func(d *drillStory) { d.recordRequest(request{}) }},
		"a late verdict":   {"operator", func(d *drillStory) { d.blames(31, "b3", "b1") }},
		"no verdict":       {"operator", func(d *drillStory) { d.readings[0].blamed = nil }},
		"the wrong node":   {"false quarantine", func(d *drillStory) { d.blames(9, "b2", "b3") }},
		"an early verdict": {"false quarantine", func(d *drillStory) { d.blames(-1, "b2", "b1") }},
		"a counted quarantine": {"false quarantine", func(d *drillStory) {
			d.facts.quarantines.checkQuarantineCount("b2", map[string]float64{"muster_quarantines_total": 1})
		}},
		"a listener who hears again": {"", func(d *drillStory) { d.hears(-0.4, 7.5) }},
		"a stuck listener":           {"liveness", func(d *drillStory) { d.hears(-0.4, 8.5) }},
		"a listener with a late gap": {"liveness", func(d *drillStory) { d.hears(30, 32) }},
		"a listener who never hears again": {"liveness", func(d *drillStory) {
			d.hears(-0.4)
			d.clock = afterFault(75)
			d.endListening()
		}},
		"a repeated status is not news": {"liveness", func(d *drillStory) {
			d.hears(0)
			d.clock = afterFault(5)
			d.recordStatus("ann", speaker, "0")
			d.hears(10)
		}},
		"a ghost after a bye": {"offline in time", func(d *drillStory) { d.facts.fault.Fault = reloads }},
		"a wait after the third failover": {"", func(d *drillStory) {
			d.facts.fault.Fault = failovers
			d.facts.fault.To = afterFault(77)
			d.waits(66, 70, false)
		}},
		"a wait between failovers": {"liveness", func(d *drillStory) {
			d.facts.fault.Fault = failovers
			d.waits(56, 60, false)
		}},
		"a slow node is avoided":  {"", func(d *drillStory) { d.slowNodeLeads(3, 0, 0) }},
		"a slow node leads again": {"slow node avoided", func(d *drillStory) { d.slowNodeLeads(0, 0, 3) }},
		"a slow node yields late": {"slow node avoided", func(d *drillStory) { d.slowNodeLeads(3, 3, 0) }},
		"a slow node keeps a user": {"slow node avoided", func(d *drillStory) {
			d.slowNodeLeads(0, 0, 0)
			d.residents["bob"].node = "b1"
		}},
		"a user leaves a slow node late": {"slow node avoided", func(d *drillStory) {
			d.slowNodeLeads(0, 0, 0)
			d.moves(31, "bob", "b1", "b2")
		}},
		"a user returns to a slow node": {"slow node avoided", func(d *drillStory) {
			d.slowNodeLeads(0, 0, 0)
			d.moves(9, "bob", "b1", "b2")
			d.moves(20, "bob", "b2", "b1")
			d.moves(31, "bob", "b1", "b2")
		}},
		"healthy nodes rebalance beside a slow one": {"", func(d *drillStory) {
			d.slowNodeLeads(0, 0, 0)
			d.moves(9, "ann", "b1", "b2")
			d.moves(78, "bob", "b2", "b3")
		}},
		"a wait during a split": {"", func(d *drillStory) {
			d.facts.fault.Fault = split
			d.waits(0, 70, false)
		}},
		"a wait long after a split": {"liveness", func(d *drillStory) {
			d.facts.fault.Fault = split
			d.waits(0, 111, false)
		}},
	} {
		d := harmlessPowerLoss()
		test.change(d)
		_, verdicts := d.judge(d.facts)
		if got := strings.Join(redOf(verdicts), ", "); got != test.fails {
			t.Errorf("%s: %q fail, want %q", name, got, test.fails)
		}
	}
}

func TestReportPrintsMeasuresAndExemptions(t *testing.T) {
	d := harmlessPowerLoss()
	d.blames(9, "b1", "b2")
	outcome, verdicts := d.judge(d.facts)
	var out strings.Builder
	Report{Results: []Result{{Outcome: outcome, Verdicts: verdicts}}}.writeTable(&out)
	for _, want := range []string{"sender=4.0s", "operator=6.0s/disk", "gone=64.0s", "1 exempt: the faulty node"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &out)
		}
	}
}

func TestShippedProxyFilesCanBeLocalized(t *testing.T) {
	two := []nodeSpec{{ip: "127.0.0.1", ports: fixedPorts}, {ip: "127.0.0.2", ports: fixedPorts}}
	for name, program := range proxyPrograms {
		shipped, err := os.ReadFile("../../deploy/" + name)
		if err != nil {
			t.Fatal(err)
		}
		text, err := program.localize(string(shipped), two)
		if err != nil || strings.Contains(text, "10.0.0.") || !strings.Contains(text, "127.0.0.2:8000") {
			t.Errorf("%s: %v\n%s", name, err, text)
		}
		if _, err := program.localize(text, two); err == nil {
			t.Errorf("%s: a file with other addresses was accepted", name)
		}
	}
}
