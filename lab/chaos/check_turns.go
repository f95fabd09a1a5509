package chaos

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

const (
	turnTime = 6 * time.Second
	// outageSlack is how much of an outage a turn may lose, because a new leader only knows roughly when it began.
	outageSlack = 3 * time.Second
	// secretPrefix starts every card and every move's body, so that they can be found in all that a client gets.
	secretPrefix = "secret-"
)

var secretPattern = regexp.MustCompile(secretPrefix + `[\w-]+`)

// gameRecord is what happened in one game with turns.
type gameRecord struct {
	room string
	log  []*wire.RoomMessage // as the backend read it after the game

	mu       sync.Mutex
	attempts []moveAttempt
	views    []gameView
}

// moveAttempt is a move that a device sent, and the server's final answer.
type moveAttempt struct {
	user       string
	turn, seat uint64
	body       string // unique in the game
	accepted   bool
}

// gameView is what a device knew at one offset.
type gameView struct {
	user    string
	head    uint64
	move    string   // of the entry at head, as JSON; empty if the device received none
	secrets []string // the cards and bodies in that entry and in the device's state
}

func (g *gameRecord) withLock(f func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	f()
}

// recordView records a device's state, and the entry that led to it. Either can be nil.
func (g *gameRecord) recordView(user string, head uint64, game *wire.Game, entry *wire.RoomMessage) {
	v := gameView{user: user, head: head}
	var text []byte
	if game != nil {
		text = game.AppendJSON(text)
	}
	if entry != nil {
		text, v.move = entry.AppendJSON(text), moveText(entry)
	}
	v.secrets = secretPattern.FindAllString(string(text), -1)
	g.withLock(func() { g.views = append(g.views, v) })
}

func moveText(entry *wire.RoomMessage) string {
	if entry.Move == nil {
		return ""
	}
	return string(entry.Move.AppendJSON(nil))
}

// checkGames checks finished games. The times of the faults count from start.
func checkGames(games []*gameRecord, faults []faultSpan, start time.Time) []verdict {
	outcome := verdict{Checker: "one outcome per turn", Of: "turns"}
	kept := verdict{Checker: "moves are final", Of: "received moves"}
	hidden := verdict{Checker: "hidden items", Of: "cards and sealed moves"}
	clock := verdict{Checker: "turn clocks", Of: "timeouts"}
	for _, g := range games {
		g.checkOutcomes(&outcome)
		g.checkAttempts(&outcome)
		g.checkMovesKept(&kept)
		g.checkSecrets(&hidden)
		g.checkTimeouts(&clock, faults, start)
	}
	return []verdict{outcome.finish(), kept.finish(), hidden.finish(), clock.finish()}
}

// checkOutcomes requires that turns are consecutive, and that each player who was to move has exactly one move or
// timeout in that turn.
func (g *gameRecord) checkOutcomes(v *verdict) {
	var turn uint64
	var due []uint64
	for _, e := range g.log {
		if m := e.Move; m != nil {
			i := slices.Index(due, m.Seat)
			if m.Turn != turn || i < 0 {
				v.fail("%s: seat %d has an outcome for turn %d at %d, but turn %d waits for %v",
					g.room, m.Seat, m.Turn, e.Offset, turn, due)
				continue
			}
			due = slices.Delete(due, i, i+1)
		}
		if next := e.Game; next != nil && (next.Turn != turn || next.Cause != "") {
			v.Examined++
			if len(due) > 0 || next.Turn != turn+1 && next.Cause == "" {
				v.fail("%s: turn %d follows turn %d, in which %v have no outcome", g.room, next.Turn, turn, due)
			}
			turn, due = next.Turn, slices.Clone(next.Waiting)
		}
	}
}

// checkAttempts requires that the log has exactly the moves that were accepted.
func (g *gameRecord) checkAttempts(v *verdict) {
	for _, a := range g.attempts {
		stored := slices.ContainsFunc(g.log, func(e *wire.RoomMessage) bool {
			return e.Move.GetBody() == a.body && e.Move.Turn == a.turn && e.Move.Seat == a.seat
		})
		if stored != a.accepted {
			v.fail("%s: the move %s was accepted: %v, and is in the log: %v", g.room, a.body, a.accepted, stored)
		}
	}
}

// checkMovesKept requires that the log still has each move as the players received it.
func (g *gameRecord) checkMovesKept(v *verdict) {
	stored := map[uint64]string{}
	for _, e := range g.log {
		stored[e.Offset] = moveText(e)
	}
	for _, view := range g.views {
		if view.move == "" {
			continue
		}
		v.Examined++
		if stored[view.head] != view.move {
			v.fail("%s: %s received %s at %d, but the log has %q", g.room, view.user, view.move, view.head,
				stored[view.head])
		}
	}
}

// checkSecrets requires that only one player knows a card or a move before an entry publishes it, namely the one who
// does so.
func (g *gameRecord) checkSecrets(v *verdict) {
	published, owners := map[string]uint64{}, map[string]string{}
	for _, e := range g.log {
		for _, secret := range secretPattern.FindAllString(moveText(e), -1) {
			if published[secret] != 0 {
				v.fail("%s: %s was played at %d and again at %d", g.room, secret, published[secret], e.Offset)
			}
			published[secret], owners[secret] = e.Offset, e.From
		}
	}
	for _, view := range g.views {
		for _, secret := range view.secrets {
			if at := published[secret]; at != 0 && at <= view.head {
				continue
			}
			v.Examined++
			if owner := owners[secret]; owner == "" {
				owners[secret] = view.user
			} else if owner != view.user {
				v.fail("%s: %s knew %s of %s at %d", g.room, view.user, secret, owner, view.head)
			}
		}
	}
}

// checkTimeouts requires that a player who timed out had their whole time, not counting total outages. It skips the
// turns in which a server's clock was wrong.
func (g *gameRecord) checkTimeouts(v *verdict, faults []faultSpan, start time.Time) {
	began := map[uint64]time.Duration{}
	for _, e := range g.log {
		at := time.UnixMilli(int64(e.At)).Sub(start)
		if _, ok := began[e.Game.GetTurn()]; !ok && e.Game != nil {
			began[e.Game.Turn] = at
		}
		if e.Move.GetMissed() != "timeout" {
			continue
		}
		from := began[e.Move.Turn]
		had, skewed := at-from, false
		for _, f := range faults {
			skewed = skewed || f.Fault == skewedClock && f.From-aftermath <= at && from <= f.Whole+aftermath
			if f.Fault == blackout {
				had -= max(0, min(at, f.To)-max(from, f.From)-outageSlack)
			}
		}
		if skewed {
			v.exempt("timeouts that cannot be timed, because a server's clock was wrong")
			continue
		}
		v.Examined++
		if had < at-from {
			v.exempt(fmt.Sprintf("turns that may lose %v to a total outage", outageSlack))
		}
		if had < turnTime-time.Millisecond {
			v.fail("%s: seat %d timed out in turn %d at %v, after only %v", g.room, e.Move.Seat, e.Move.Turn, at, had)
		}
	}
}
