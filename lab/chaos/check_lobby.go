package chaos

import (
	"fmt"
	"hash/crc64"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
	"muster/lab/metrics"
)

// lobbyHistory records what players did in lobbies and what they observed, and holds the lobby checkers' verdicts.
type lobbyHistory struct {
	mu             sync.Mutex
	ops            []seatOp
	dropouts       []dropout
	connections    []connectionEvent  // in order of time
	states         map[lobbyAt]uint64 // checksum of the state that players saw at each offset
	owners         map[lobbyAt]string // the owner in each term
	absenceEntries map[lobbyAt]absenceEntry
	timers         []graceTimer

	sameState  verdict // all clients see the same lobby at the same offset
	capacity   verdict // no lobby or team exceeds its capacity
	owner      verdict // a lobby with a connected member has an owner, and each term has at most one
	kept       verdict // players keep their seats; a disconnect of under 2 s is not shown, except near a fault
	oneSeat    verdict // a second join is rejected, a switch frees the old seat, and lobby.mine agrees at the end
	list       verdict // every list has all lobbies, with correct seats and documents at the end
	invariants verdict // the servers' counters of broken lobbies stay 0
	minority   verdict // an edge node that is cut off from the majority creates no lobby
}

// lobbyAt identifies an offset or a term of a lobby.
type lobbyAt struct {
	lobby string
	n     uint64
}

// dropout is a player's short disconnect, between two offsets of their lobby's log.
type dropout struct {
	user, lobby string
	after, upTo uint64
	from, to    time.Duration
}

func newLobbyHistory() *lobbyHistory {
	return &lobbyHistory{
		states: map[lobbyAt]uint64{}, owners: map[lobbyAt]string{}, absenceEntries: map[lobbyAt]absenceEntry{},
		sameState:  verdict{Checker: "lobbies alike", Of: "states seen by several players"},
		capacity:   verdict{Checker: "exact seats", Of: "states"},
		owner:      verdict{Checker: "one owner", Of: "states"},
		kept:       verdict{Checker: "kept seats", Of: "seat checks"},
		oneSeat:    verdict{Checker: "one seat", Of: "second joins and final seats"},
		list:       verdict{Checker: "true list", Of: "rows"},
		invariants: verdict{Checker: "invariants", Of: "counter readings"},

		minority: verdict{Checker: "silent minority", Of: "calls"},
	}
}

func (b *lobbyHistory) withLock(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

var checksums = crc64.MakeTable(crc64.ISO)

// checkState checks a lobby state that a player received as a snapshot, or built from later entries. All players must
// see the same state at the same offset.
func (b *lobbyHistory) checkState(to string, s *wire.RoomState) {
	text := append(s.Lobby.AppendJSON(nil), s.Document.GetPublic()...)
	at, sum := lobbyAt{s.Room, s.Head}, crc64.Checksum(text, checksums)
	b.mu.Lock()
	defer b.mu.Unlock()
	if known, ok := b.states[at]; ok {
		b.sameState.Examined++
		if known == sum {
			return
		}
		b.sameState.fail("%s at offset %d is %s for %s, but differs for another player", s.Room, s.Head, text, to)
	}
	b.states[at] = sum
	b.checkCapacity(s)
	b.checkOwner(s)
}

// checkCapacity requires that the seats, in any state, exceed neither the lobby's capacity nor a seat type's.
func (b *lobbyHistory) checkCapacity(s *wire.RoomState) {
	b.capacity.Examined++
	if n := len(s.Lobby.Seats); n > lobbySeats {
		b.capacity.fail("%s has %d seats taken of %d at offset %d", s.Room, n, lobbySeats, s.Head)
	}
	teams := map[string]int{}
	for _, seat := range s.Lobby.Seats {
		teams[seat.Type]++
		if teams[seat.Type] == teamSeats+1 {
			b.capacity.fail("%s has more than %d seats of type %q at offset %d", s.Room, teamSeats, seat.Type, s.Head)
		}
	}
}

// checkOwner requires that a lobby with a connected player has exactly one owner, and that the owner does not change
// within a term.
func (b *lobbyHistory) checkOwner(s *wire.RoomState) {
	b.owner.Examined++
	var owners []string
	for _, seat := range s.Lobby.Seats {
		if seat.Owner {
			owners = append(owners, seat.User)
		}
	}
	connected := slices.ContainsFunc(s.Lobby.Seats, func(seat *wire.Seat) bool { return seat.State == "taken" })
	term := lobbyAt{s.Room, s.Lobby.Term}
	switch before := b.owners[term]; {
	case len(owners) > 1 || len(owners) == 0 && connected:
		b.owner.fail("%s has owners %v at offset %d", s.Room, owners, s.Head)
	case len(owners) == 0:
	case before != "" && before != owners[0]:
		b.owner.fail("term %d of %s has two owners, %s and %s", term.n, s.Room, before, owners[0])
	default:
		b.owners[term] = owners[0]
	}
}

// recordEntry records which members a log entry shows as disconnected. before is the lobby's previous state.
func (b *lobbyHistory) recordEntry(at time.Duration, before *wire.RoomState, m *wire.RoomMessage) {
	e := absenceEntry{at: at}
	for _, c := range m.GetMembers() {
		if c.Seat.GetState() == "disconnected" {
			e.away = append(e.away, c.User)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, known := b.absenceEntries[lobbyAt{before.Room, m.GetOffset()}]; !known && len(e.away) > 0 {
		b.absenceEntries[lobbyAt{before.Room, m.Offset}] = e
	}
}

// checkMinorityCreate requires that a server which was cut off from the majority did not create a lobby.
func (b *lobbyHistory) checkMinorityCreate(server, lobby string, created bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.minority.Examined++
	if created {
		b.minority.fail("%s was cut off from the majority but created %s", server, lobby)
	}
}

// checkSeatKept requires that a player who has not left still has the seat number that they were given. has is 0 if
// they have no seat.
func (b *lobbyHistory) checkSeatKept(user, lobby string, given, has uint64, why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kept.Examined++
	if has != given {
		b.kept.fail("%s did not leave %s but lost seat %d: %v", user, lobby, given, why)
	}
}

// checkSeatedIn compares the lobbies in which a user is seated, according to source, with the expected ones.
func (b *lobbyHistory) checkSeatedIn(user, source string, in, want []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.oneSeat.Examined++
	if !slices.Equal(in, want) {
		b.oneSeat.fail("%s is seated in %v according to %s, expected %v", user, in, source, want)
	}
}

// listing is a lobby's row in the lobby list.
type listing struct {
	taken  int
	public string
}

// checkList requires that the lobby list contains all lobbies. The lobbies in want have stopped changing, so their rows
// must also match.
func (b *lobbyHistory) checkList(at time.Duration, rows map[string]listing, all []string, want map[string]listing) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.list.Examined += len(rows)
	if len(rows) > len(all) {
		b.list.fail("%v: the list has %d lobbies, expected %d", at, len(rows), len(all))
	}
	for _, id := range all {
		row, ok := rows[id]
		if is, known := want[id]; !ok {
			b.list.fail("%v: %s is not in the list", at, id)
		} else if known && is != row {
			b.list.fail("%v: the list shows %s as %v, expected %v", at, id, row, is)
		}
	}
}

// checkInvariants requires that a server's metrics report no violated invariant.
func (b *lobbyHistory) checkInvariants(server string, m map[string]float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, knows := m["muster_lobbies_made_total"]; knows {
		b.invariants.Examined++
	}
	if n := metrics.Broken(m); n > 0 {
		b.invariants.fail("%s reports %v violated invariants", server, n)
	}
}

// hiddenDropout is the longest disconnect that other players must not see: the guaranteed 2 s, minus a margin for clock
// differences.
const hiddenDropout = 1900 * time.Millisecond

// checkDropouts requires that no log entry shows a short disconnect, unless it overlapped a fault.
func (b *lobbyHistory) checkDropouts(faults []faultSpan) {
	calm := 0
	for _, k := range b.dropouts {
		near := func(f faultSpan) bool { return f.From <= k.to && k.from <= f.Whole+aftermath }
		if k.to-k.from > hiddenDropout {
			continue
		}
		if slices.ContainsFunc(faults, near) {
			b.kept.exempt("real disconnects of under 2 s near a fault, which may be shown")
			continue
		}
		calm++
		for n := k.after + 1; n <= k.upTo; n++ {
			if slices.Contains(b.absenceEntries[lobbyAt{k.lobby, n}].away, k.user) {
				b.kept.fail("%s was disconnected for only %v, but entry %d of %s shows it",
					k.user, k.to-k.from, n, k.lobby)
			}
		}
	}
	b.kept.Note = fmt.Sprintf("%d disconnects, %d of them short and unrelated to a fault", len(b.dropouts), calm)
}

// verdicts returns the final verdicts of all lobby checkers except checkLinearSeats.
func (b *lobbyHistory) verdicts(faults []faultSpan) []verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.checkDropouts(faults)
	return slices.Concat([]verdict{
		b.sameState.finish(), b.capacity.finish(), b.owner.finish(), b.kept.finish(), b.oneSeat.finish(),
		b.list.finish(), b.invariants.finish(),
		checkTimers(b.timers, faults),
	}, b.checkQuietLobbies(faults), ifExamined(b.minority))
}

// A test lobby has two teams, and one seat fewer than two full teams would need.
const (
	lobbySeats = 5
	teamSeats  = 3
)

var teams = [2]string{"red", "blue"}
