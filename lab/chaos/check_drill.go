package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// The limits of a drill.
const (
	senderLimit    = 8 * time.Second  // until a sender or listener on a dead node is served again
	normalLimit    = 20 * time.Second // until everybody is served normally, while the node stays sick
	outageLimit    = 45 * time.Second // likewise after the end of a total outage, in which clients have backed off
	operatorLimit  = 30 * time.Second // until the operator is shown the node
	departureLimit = 75 * time.Second // from the service's return until users who have left are shown as gone
	signOutLimit   = 8 * time.Second  // from a bye until the user is shown as gone
)

// never is the time until something that did not happen.
const never time.Duration = -1

// Outcome holds the measurements of a drill. A duration is 0 if it does not apply, and -1 if the event never happened.
type Outcome struct {
	Nodes []string `json:"nodes"`
	Users int      `json:"users"`

	FalseOffline  int `json:"false_offline"` // users
	FalseLeaves   int `json:"false_leaves"`  // users
	LostSeats     int `json:"lost_seats"`
	ChangedOwners int `json:"changed_owners"`
	LostTickets   int `json:"lost_tickets"`
	LostGames     int `json:"lost_games"`
	Quarantines   int `json:"false_quarantines"`
	Reconnects    int `json:"reconnects"`

	Sender   time.Duration `json:"sender"`          // the longest wait for a message's acknowledgement
	Listener time.Duration `json:"listener"`        // the longest time between two updates that a listener got
	Newcomer time.Duration `json:"newcomer"`        // the longest wait to connect, enter a room and send
	Normal   time.Duration `json:"normal"`          // until the last slow request ended
	Moved    time.Duration `json:"moved"`           // until the last user had reconnected for the first time
	Operator time.Duration `json:"operator"`        // until all healthy core nodes had shown the node
	Cause    string        `json:"cause,omitempty"` // that they showed
	Gone     time.Duration `json:"gone"`            // from the service's return until the last departure was shown

	Avoided time.Duration `json:"avoided,omitempty"` // until a slow node had neither shards nor users
	Even    time.Duration `json:"even,omitempty"`    // from a node's return until the sockets were spread evenly

	Stall time.Duration `json:"stall"` // the longest time that the clients waited for a processor
}

func (o *Outcome) String() string {
	more := ""
	if o.Avoided != 0 {
		more += " avoided=" + seconds(o.Avoided)
	}
	if o.Even != 0 {
		more += " even=" + seconds(o.Even)
	}
	return fmt.Sprintf("%s users=%d | offline=%d leave=%d seat=%d owner=%d ticket=%d game=%d quarantine=%d | "+
		"sender=%s listener=%s newcomer=%s normal=%s moved=%s operator=%s gone=%s%s | reconnects=%d stall=%s",
		strings.Join(o.Nodes, ","), o.Users, o.FalseOffline, o.FalseLeaves, o.LostSeats, o.ChangedOwners,
		o.LostTickets, o.LostGames, o.Quarantines, seconds(o.Sender), seconds(o.Listener), seconds(o.Newcomer),
		seconds(o.Normal), seconds(o.Moved), strings.TrimSuffix(seconds(o.Operator)+"/"+o.Cause, "/"),
		seconds(o.Gone), more, o.Reconnects, seconds(o.Stall))
}

func seconds(d time.Duration) string {
	if d == never {
		return "never"
	}
	return fmt.Sprintf("%.1fs", d.Seconds())
}

// holdings is what the users of one group can lose. Seat numbers, owner terms and ticket IDs are never reused, so
// two readings reveal any loss between them.
type holdings struct {
	lobby, game *wire.RoomState
	mine        *wire.LobbyMineReply // of the user with a ticket
}

// drillFacts is what the checkers of a drill need besides its history.
type drillFacts struct {
	fault         faultSpan
	before, after []holdings
	quarantines   verdict // with the readings of the servers' counters
	slack         time.Duration
}

// judge runs the checkers of a drill.
func (h *drillHistory) judge(facts drillFacts) (*Outcome, []verdict) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := facts.fault
	o := &Outcome{Nodes: f.Nodes, Users: len(h.residents)}
	offline := h.checkStayed("false offline", f, inPresence)
	leaves := h.checkStayed("false leave", f, inRoom, inLobby)
	quarantines := h.checkBlame(facts.quarantines, f)
	o.FalseOffline = offline.violationCount()
	o.FalseLeaves = leaves.violationCount()
	o.Quarantines = quarantines.violationCount()
	all := []verdict{offline, leaves}
	if len(facts.before) > 0 {
		all = append(all, checkHoldings(facts.before, facts.after, o)...)
	}
	all = append(all, h.checkDepartures(f, o), h.checkService(f, facts.slack, o), quarantines)
	if len(f.Nodes) > 0 && f.Fault != split && f.Fault != failovers { // those two leave no healthy node to ask
		all = append(all, h.checkOperator(f, operatorLimit+facts.slack, o))
	}
	if f.Fault == delayedNode {
		all = append(all, h.checkAvoided(f, avoidLimit+facts.slack, o))
	}
	return o, all
}

// checkStayed requires that nobody who did not leave was ever shown as gone. It reports each user once.
func (h *drillHistory) checkStayed(checker string, f faultSpan, places ...place) verdict {
	v := verdict{Checker: checker, Of: "views"}
	for k := range h.shown {
		if slices.Contains(places, k.place) {
			v.Examined++
		}
	}
	reported := map[string]bool{}
	for _, s := range h.wrong {
		if slices.Contains(places, s.place) && !reported[s.user] {
			reported[s.user] = true
			v.fail("after %s, %v", seconds(s.at-f.From), s)
		}
	}
	return v.finish()
}

// checkHoldings requires that all seats, owners and tickets are unchanged, and that all games have gone on.
func checkHoldings(before, after []holdings, o *Outcome) []verdict {
	seats := verdict{Checker: "lost seat", Of: "seats"}
	owners := verdict{Checker: "changed owner", Of: "lobbies", Examined: len(before)}
	tickets := verdict{Checker: "lost ticket", Of: "tickets"}
	games := verdict{Checker: "game lost on time", Of: "games", Examined: len(before)}
	for i, was := range before {
		is := after[i]
		seats.checkSameSeats(was.lobby, is.lobby)
		seats.checkSameSeats(was.game, is.game)
		if was.lobby.Lobby.GetTerm() != is.lobby.Lobby.GetTerm() {
			owners.fail("%s has changed its owner", was.lobby.Room)
		}
		for _, t := range was.mine.Tickets {
			tickets.Examined++
			waits := func(now *wire.Ticket) bool { return now.Id == t.Id && now.State == "waiting" && now.Paused == "" }
			if !slices.ContainsFunc(is.mine.Tickets, waits) {
				tickets.fail("the ticket of %v has ended or is still paused: %s", t.Users, is.mine.AppendJSON(nil))
			}
		}
		if cause := is.game.Game.GetCause(); cause != "" {
			games.fail("%s has ended in turn %d: %s", was.game.Room, is.game.Game.Turn, cause)
		} else if is.game.Game.GetTurn() <= was.game.Game.GetTurn() {
			games.fail("nobody has moved in %s", was.game.Room)
		}
	}
	o.LostSeats = seats.violationCount()
	o.ChangedOwners = owners.violationCount()
	o.LostTickets = tickets.violationCount()
	o.LostGames = games.violationCount()
	return []verdict{seats.finish(), owners.finish(), tickets.finish(), games.finish()}
}

func (v *verdict) checkSameSeats(before, after *wire.RoomState) {
	for _, seat := range before.Lobby.GetSeats() {
		v.Examined++
		if !slices.ContainsFunc(after.Lobby.GetSeats(), func(s *wire.Seat) bool { return s.Number == seat.Number }) {
			v.fail("%s has lost their seat in %s", seat.User, before.Room)
		}
	}
}

// serviceReturn returns when the cluster served again: after an outage, at the first acknowledgement, and otherwise at
// the start of the fault, because two nodes in three keep serving.
func (h *drillHistory) serviceReturn(f faultSpan) time.Duration {
	if !drillRules[f.Fault].outage {
		return f.From
	}
	first := f.To + outageLimit
	for _, r := range h.requests {
		if r.served && !r.listen && r.ret > f.To {
			first = min(first, r.ret)
		}
	}
	return first
}

// departures returns how the backend and the remaining residents last saw the users who have left.
func (h *drillHistory) departures() (list []sighting) {
	for k, s := range h.shown {
		stayed := h.residents[k.watcher] != nil && !h.hasLeft(k.watcher)
		if h.hasLeft(k.user) && (stayed || k.watcher == webhook) {
			list = append(list, s)
		}
	}
	return list
}

// awaitsDepartures reports whether a user who has left is still shown, and it is worth waiting to measure for how long.
func (h *drillHistory) awaitsDepartures(f faultSpan) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	shown := slices.ContainsFunc(h.departures(), func(s sighting) bool { return s.present })
	return shown && h.now() < h.serviceReturn(f)+departureLimit+normalLimit
}

// checkDepartures requires that users who have left are offline and out of their rooms in time, and stay so.
func (h *drillHistory) checkDepartures(f faultSpan, o *Outcome) verdict {
	v := verdict{Checker: "offline in time", Of: "views of users who left"}
	returned := h.serviceReturn(f)
	limit := departureLimit
	if f.Fault == reloads {
		limit = signOutLimit
	}
	stillShown := false
	for _, s := range h.departures() {
		v.Examined++
		since := returned
		if !drillRules[f.Fault].dead || f.Fault == reloads { // their node served them until they left
			since = max(returned, h.residents[s.user].left)
		}
		o.Gone = max(o.Gone, s.at-since)
		if s.present {
			stillShown = true
			v.fail("%s still sees %s in the %s", s.watcher, s.user, s.place)
		} else if s.at-since > limit {
			v.fail("only %s after the service's return, %v", seconds(s.at-since), s)
		}
	}
	if stillShown {
		o.Gone = never
	}
	v.Note = fmt.Sprintf("%s; allowed %s", seconds(o.Gone), seconds(limit))
	return v.finish()
}

// checkService bounds the time without service. No request may wait longer than its limit, and none may be slow once
// the cluster has had time to adapt to the fault. After an outage, times count from its end.
func (h *drillHistory) checkService(f faultSpan, slack time.Duration, o *Outcome) verdict {
	v := verdict{Checker: "liveness", Of: "messages, updates and visits", Examined: len(h.requests)}
	from, until := f.From, f.To
	limit := normalLimit + slack
	if drillRules[f.Fault].outage {
		from, until = f.To, f.Whole
		limit = outageLimit + slack
	}
	sendLimit := limit
	if drillRules[f.Fault].dead {
		sendLimit = senderLimit + slack
	}
	for _, r := range h.requests {
		began := max(r.call, from)
		wait := r.ret - began
		normal, allowed := noticeableDelay, sendLimit
		switch {
		case r.visit:
			normal, allowed = noticeableDelay+2*proxyTimeout, limit // a proxy may try two dead nodes first
			o.Newcomer = max(o.Newcomer, wait)
		case r.listen:
			normal += updateEvery
			o.Listener = max(o.Listener, wait)
		default:
			o.Sender = max(o.Sender, wait)
		}
		sinceFault := r.ret - from
		if f.Fault == failovers {
			sinceFault -= min(sinceFault/failoverEvery, failoverCount-1) * failoverEvery
		}
		slow := wait > normal && began+normal < until
		if slow {
			o.Normal = max(o.Normal, sinceFault)
		}
		late := sinceFault > limit
		switch {
		case !r.served:
			v.fail("%s was never served: %v", r.user, r.firstError)
		case wait > allowed || (slow && late):
			v.fail("%s waited from %s to %s", r.user, seconds(began-from), seconds(r.ret-from))
		case late && wait > normal:
			v.exempt("slow requests while the repaired node returns")
		case late && r.visit && wait > noticeableDelay:
			v.exempt("newcomers delayed by up to two connect timeouts of the proxy")
		}
	}
	if until-from <= limit && !drillRules[f.Fault].outage {
		v.exempt("faults that were repaired before the limit")
	}
	h.measureMoves(from, o)
	v.Note = fmt.Sprintf("longest send %s, allowed %s; normal after %s, allowed %s",
		seconds(o.Sender), seconds(sendLimit), seconds(o.Normal), seconds(limit))
	return v.finish()
}

// measureMoves measures the reconnects. checkService bounds the waits that they cause.
func (h *drillHistory) measureMoves(from time.Duration, o *Outcome) {
	for _, r := range h.residents {
		o.Reconnects += len(r.reconnects)
		i, _ := slices.BinarySearch(r.reconnects, from)
		if i < len(r.reconnects) {
			o.Moved = max(o.Moved, r.reconnects[i]-from)
		}
	}
}
