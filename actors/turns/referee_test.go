package turns_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/turns"
	"muster/clients/wire"
	"muster/clients/wire/rawjson"
	"muster/test/testkit/simtest"
)

// referee follows a game through its entries, as a client does, and checks the guarantees. It keeps its own clocks, in
// a time that stands still during outages.
type referee struct {
	t        *table
	settings *wire.LobbySettings
	turnMs   int64

	head    uint64
	game    *wire.Game // the last status
	state   string
	users   map[uint64]string // by seat
	moves   []*wire.RoomMessage
	public  map[string]bool // the cards that entries have shown
	erased  map[string]bool
	results int

	due      []uint64          // the seats that have no outcome in this turn yet
	accepted map[uint64]string // the bodies of acknowledged moves that no entry has yet, by seat
	notified map[string]bool   // in this turn

	began, ends int64 // of the turn
	kept        bool
	clocks      map[uint64]int64
}

func newReferee(t *table, settings *wire.LobbySettings) *referee {
	return &referee{
		t: t, settings: settings, turnMs: int64(*settings.TurnMs), users: map[uint64]string{},
		public: map[string]bool{}, erased: map[string]bool{}, accepted: map[uint64]string{},
		notified: map[string]bool{}, clocks: map[uint64]int64{},
	}
}

func (r *referee) running() bool { return r.game != nil && r.game.Cause == "" }

// uptime is the time without outages.
func (r *referee) uptime() int64 { return r.t.now - r.t.downtime }

func (r *referee) deadline(seat uint64) int64 {
	if r.settings.ClockMs == nil {
		return r.ends
	}
	return min(r.ends, r.began+r.clocks[seat])
}

func (r *referee) seatOf(user string) uint64 {
	for seat, holder := range r.users {
		if holder == user {
			return seat
		}
	}
	return 0
}

func (r *referee) check(in *kernel.Input, out *kernel.Output) {
	if m, _ := in.Message.(*schema.Message); m.GetErased() {
		r.erased[in.From] = true
	}
	r.checkAuthority(in, out)
	if m := in.Command.GetLobbyMove(); m != nil && !m.Resign && out.Reply.OK() && len(out.Writes) > 0 {
		r.acceptMove(r.seatOf(in.User), m)
	}
	r.checkSecrets(in, out)
	for _, m := range effects(out).Entries {
		r.follow(m)
	}
	for _, n := range effects(out).Notices {
		r.notified[n.To] = r.notified[n.To] || strings.Contains(n.Body, wire.LobbyYourTurn)
	}
	for _, e := range out.Events {
		if e.Type == "lobby.result" {
			r.results++
		}
	}
	if r.running() {
		r.checkRows()
	}
}

// checkAuthority requires that a command other than a move changes no game, and that only quitting costs a seat.
func (r *referee) checkAuthority(in *kernel.Input, out *kernel.Output) {
	for _, m := range effects(out).Entries {
		c := in.Command
		changes := m.Game != nil || m.Move != nil || m.Ended || m.RoomChange != nil || m.Edits != 0 && r.isMove(m.Edits)
		if r.running() && changes && c != nil && c.GetLobbyMove() == nil && c.GetRoomQuit() == nil {
			simtest.Fail("%s has interfered with the game by %s", in.User, c.Name())
		}
		if m.Move.GetMissed() == "left" && r.users[m.Move.Seat] != in.User+in.From {
			simtest.Fail("somebody has interfered with seat %d", m.Move.Seat)
		}
	}
}

func (r *referee) isMove(offset uint64) bool {
	return slices.ContainsFunc(r.moves, func(m *wire.RoomMessage) bool { return m.Offset == offset })
}

func (r *referee) acceptMove(seat uint64, m *wire.LobbyMove) {
	if !r.running() || m.Turn != r.game.Turn || !slices.Contains(r.due, seat) || r.accepted[seat] != "" {
		simtest.Fail("seat %d gets a second outcome in turn %d, or was not to move", seat, m.Turn)
	}
	if r.uptime() >= r.deadline(seat) {
		simtest.Fail("the move of seat %d is overdue", seat)
	}
	r.accepted[seat] = m.Body
	namesAnother := slices.ContainsFunc(r.game.Players, func(p *wire.GamePlayer) bool {
		return p.Seat != seat && p.Out == "" && slices.Contains(m.Next, p.Seat)
	})
	r.kept = !r.game.SealedTurn && slices.Contains(m.Next, seat) && !namesAnother
	if r.clocks[seat] -= r.uptime() - r.began; !r.kept {
		r.clocks[seat] += int64(r.settings.GetIncrementMs())
	}
}

func (r *referee) follow(m *wire.RoomMessage) {
	r.head = m.Offset
	for _, c := range m.Members {
		if c.Seat != nil && r.game == nil {
			r.users[c.Seat.Number] = c.User
		}
	}
	if m.Move != nil {
		r.followMove(m)
	}
	if m.Game != nil {
		r.followStatus(m.Game)
	}
}

func (r *referee) followMove(entry *wire.RoomMessage) {
	m := entry.Move
	dropsOut := m.Missed == "left" || m.Missed == "resigned"
	switch {
	case m.Turn != r.game.Turn || !slices.Contains(r.due, m.Seat) && !dropsOut:
		simtest.Fail("seat %d gets a second outcome in turn %d, or was not to move", m.Seat, m.Turn)
	case !dropsOut && (m.Body != r.accepted[m.Seat] || m.Missed == "" && entry.From != r.users[m.Seat]):
		simtest.Fail("the outcome for seat %d is %v, but %q was acknowledged", m.Seat, entry, r.accepted[m.Seat])
	case m.Missed == "timeout" && r.uptime() < r.deadline(m.Seat):
		simtest.Fail("seat %d has lost %d ms of clock time", m.Seat, r.deadline(m.Seat)-r.uptime())
	}
	if m.Missed != "" && slices.Contains(r.due, m.Seat) && r.accepted[m.Seat] == "" {
		r.clocks[m.Seat] = max(r.clocks[m.Seat]-(r.uptime()-r.began), 0)
	}
	r.due = slices.DeleteFunc(r.due, func(seat uint64) bool { return seat == m.Seat })
	delete(r.accepted, m.Seat)
	r.state, _ = rawjson.MergePatch(r.state, m.State)
	r.moves = append(r.moves, proto.CloneOf(entry))
}

func (r *referee) followStatus(game *wire.Game) {
	if r.game == nil {
		for _, p := range game.Players {
			r.clocks[p.Seat] = int64(r.settings.GetClockMs())
		}
	}
	if game.Turn != r.game.GetTurn() {
		if len(r.due) > 0 || game.Turn != r.game.GetTurn()+1 {
			simtest.Fail("turn %d follows %d, in which %v have no outcome", game.Turn, r.game.GetTurn(), r.due)
		}
		if r.began = r.uptime(); !r.kept {
			r.ends = r.began + r.turnMs
		}
		r.due, r.kept = slices.Clone(game.Waiting), false
		clear(r.notified)
	}
	r.game = game
	for _, p := range game.Players {
		if r.running() && r.settings.ClockMs != nil && int64(p.ClockMs) != r.clocks[p.Seat] {
			simtest.Fail("seat %d has %d ms of clock time, want %d", p.Seat, p.ClockMs, r.clocks[p.Seat])
		}
	}
}

// checkRows compares the rows of a running game with what its entries have said.
func (r *referee) checkRows() {
	stored, playing := r.t.stored(""), map[string]bool{}
	if stored == nil || stored.State != r.state {
		simtest.Fail("snapshot and entries differ: %v, state %s", stored, r.state)
	}
	stored.State = ""
	for _, p := range stored.Players {
		if r.erased[r.users[p.Seat]] && p.User != "" {
			simtest.Fail("what is left names %s", p.User)
		}
		if p.Out == "" {
			playing[p.User] = true
		}
		p.User = ""
	}
	if !proto.Equal(stored, r.game) {
		simtest.Fail("snapshot and entries differ:\n%v\n%v", stored, r.game)
	}
	if !maps.Equal(playing, r.t.playing) {
		simtest.Fail("the list of games has %v, want %v", r.t.playing, playing)
	}
	for _, seat := range r.game.Waiting {
		user := r.users[seat]
		if r.uptime() > r.deadline(seat) {
			simtest.Fail("the timeout of seat %d is overdue", seat)
		}
		if !r.notified[user] && r.uptime() >= r.began+60_000 {
			simtest.Fail("%s has not been notified", user)
		}
		own := turns.Summarize(r.t.rows, user, r.t.downtime)
		if !own.YourTurn || int64(own.Until) != r.deadline(seat)+r.t.downtime {
			simtest.Fail("%s is shown the wrong clock time: %v", user, own)
		}
	}
	for _, m := range r.moves {
		if _, ok := r.t.rows[schema.EntryRow(m.Offset)]; !ok {
			simtest.Fail("the move at %d is gone from the log", m.Offset)
		}
	}
}

var secretWord = regexp.MustCompile(`card\d\d|move\d\d\d`)

// checkSecrets searches all that a step sends for cards and moves that the recipient must not know.
func (r *referee) checkSecrets(in *kernel.Input, out *kernel.Output) {
	secrets, seen := core.Read[turns.Secrets](r.t.rows, core.Row{Kind: turns.OfSecrets}), map[string]int{}
	complete := !r.running() || r.closesTurn(out)
	for _, m := range effects(out).Entries {
		for _, item := range slices.Concat(m.Move.GetShow(), m.Move.GetDrawn()) {
			r.public[item.Item] = true
		}
		if complete && m.Move != nil {
			r.public[strings.Trim(m.Move.Body, `"`)] = true
		}
	}
	for _, hand := range secrets.Hands {
		for _, item := range hand.Items {
			seen[item.Item]++
		}
	}
	for n := 0; n < deckSize && len(secrets.Piles) > 0; n++ {
		if r.public[card(n)] || slices.Contains(secrets.Piles[0].Items, card(n)) {
			seen[card(n)]++
		}
		if seen[card(n)] != 1 || r.public[card(n)] && slices.Contains(secrets.Piles[0].Items, card(n)) {
			simtest.Fail("%s is not in exactly one place", card(n))
		}
	}
	var pushed []byte
	for _, p := range out.Publishes {
		if p.Push != nil {
			pushed = p.Push.AppendJSON(pushed)
		}
	}
	r.checkText("everyone", fmt.Sprint(string(pushed), effects(out).Notices, out.Events, out.Messages), "")
	reply, own := out.Reply.Message+out.Reply.Data, ""
	if out.Reply.Body != nil {
		reply += pileSetting.ReplaceAllString(string(out.Reply.Body.AppendJSON(nil)), "")
	}
	if i := slices.IndexFunc(r.game.GetPlayers(), func(p *wire.GamePlayer) bool {
		return r.users[p.Seat] == in.User && !r.erased[in.User]
	}); i >= 0 && i < len(secrets.Hands) {
		own = fmt.Sprint(secrets.Hands[i], r.accepted[r.game.Players[i].Seat],
			core.Read[wire.GameMove](r.t.rows, core.Row{Kind: turns.OfSealed, Offset: r.game.Players[i].Seat}))
	}
	if r.game != nil { // the reply that starts the game precedes what the referee knows
		r.checkText(in.User, reply, own)
	}
}

// pileSetting matches the public list of a pile's items.
var pileSetting = regexp.MustCompile(`"items":\[[^\]]*\]`)

// closesTurn reports whether every player of the turn has an outcome after a step.
func (r *referee) closesTurn(out *kernel.Output) bool {
	return !slices.ContainsFunc(r.due, func(seat uint64) bool {
		isOutcome := func(m *wire.RoomMessage) bool { return m.Move.GetSeat() == seat }
		return !slices.ContainsFunc(effects(out).Entries, isOutcome)
	})
}

func (r *referee) checkText(to, text, own string) {
	for _, word := range secretWord.FindAllString(text, -1) {
		if !r.public[word] && !strings.Contains(own, word) {
			simtest.Fail("the secret %s reaches %s in %s", word, to, text)
		}
	}
}

// checkHistory compares the stored moves with the published ones.
func (r *referee) checkHistory(out *kernel.Output) {
	for _, m := range out.Reply.Body.GetHistory().GetMessages() {
		i := slices.IndexFunc(r.moves, func(published *wire.RoomMessage) bool { return published.Offset == m.Offset })
		switch {
		case i < 0:
		case r.erased[r.moves[i].From] && m.From != "":
			simtest.Fail("what is left names %s", m.From)
		case !proto.Equal(m.Move, r.moves[i].Move) && !(r.erased[r.moves[i].From] && m.Move.Deleted):
			simtest.Fail("somebody has interfered with the move at %d: %v", m.Offset, m)
		}
	}
}

// checkEnded runs long after everybody has left.
func (r *referee) checkEnded() {
	if r.results != 1 {
		simtest.Fail("the backend has got %d results", r.results)
	}
	if len(r.t.playing) > 0 {
		simtest.Fail("the list of games has %v after the end", r.t.playing)
	}
	if len(r.t.rows) > 0 {
		simtest.Fail("what is left: %d rows", len(r.t.rows))
	}
}
