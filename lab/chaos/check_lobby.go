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

// seatBook is what is known of lobbies: what players did, and what they were shown.
type seatBook struct {
	mu     sync.Mutex
	ops    []seatOp
	blinks []blink
	states map[lobbyAt]uint64 // a checksum of what was shown at an offset
	owners map[lobbyAt]string // of a term
	lost   map[lobbyAt]absentEntry
	timers []timer

	alike, exact, owner, kept, single, list, broken, minority verdict
}

type lobbyAt struct {
	lobby string
	n     uint64
}

// blink is a short absence of a player, between two offsets of its lobby's log.
type blink struct {
	user, lobby string
	after, upTo uint64
	from, to    time.Duration
}

func newSeatBook() *seatBook {
	return &seatBook{
		states: map[lobbyAt]uint64{}, owners: map[lobbyAt]string{}, lost: map[lobbyAt]absentEntry{},
		alike:  verdict{Checker: "lobbies alike", Of: "states seen by several players"},
		exact:  verdict{Checker: "exact seats", Of: "states"},
		owner:  verdict{Checker: "one owner", Of: "states"},
		kept:   verdict{Checker: "kept seats", Of: "seat checks"},
		single: verdict{Checker: "one seat", Of: "second joins and final seats"},
		list:   verdict{Checker: "true list", Of: "rows"},
		broken: verdict{Checker: "invariants", Of: "counter readings"},

		minority: verdict{Checker: "silent minority", Of: "calls"},
	}
}

func (b *seatBook) note(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

var checksums = crc64.MakeTable(crc64.ISO)

// shown takes a lobby as somebody has it: by a snapshot, or by the entries after one.
func (b *seatBook) shown(to string, s *wire.RoomState) {
	text := append(s.Lobby.AppendJSON(nil), s.Document.GetPublic()...)
	at, sum := lobbyAt{s.Room, s.Head}, crc64.Checksum(text, checksums)
	b.mu.Lock()
	defer b.mu.Unlock()
	if known, ok := b.states[at]; ok {
		b.alike.Examined++
		if known == sum {
			return
		}
		b.alike.fail("%s at offset %d is %s for %s, but differs for another player", s.Room, s.Head, text, to)
	}
	b.states[at] = sum
	b.countSeats(s)
	b.countOwners(s)
}

// countSeats: whatever their state, there are no more than the lobby and each of its types has.
func (b *seatBook) countSeats(s *wire.RoomState) {
	b.exact.Examined++
	if n := len(s.Lobby.Seats); n > lobbySeats {
		b.exact.fail("%s has %d seats taken of %d at offset %d", s.Room, n, lobbySeats, s.Head)
	}
	teams := map[string]int{}
	for _, seat := range s.Lobby.Seats {
		teams[seat.Type]++
		if teams[seat.Type] == teamSeats+1 {
			b.exact.fail("%s has more than %d seats of type %q at offset %d", s.Room, teamSeats, seat.Type, s.Head)
		}
	}
}

// countOwners: a lobby in which somebody is connected has one, and a term has the same all along.
func (b *seatBook) countOwners(s *wire.RoomState) {
	b.owner.Examined++
	var owners []string
	for _, seat := range s.Lobby.Seats {
		if seat.Owner {
			owners = append(owners, seat.User)
		}
	}
	there := slices.ContainsFunc(s.Lobby.Seats, func(seat *wire.Seat) bool { return seat.State == "taken" })
	term := lobbyAt{s.Room, s.Lobby.Term}
	switch before := b.owners[term]; {
	case len(owners) > 1 || len(owners) == 0 && there:
		b.owner.fail("%s has owners %v at offset %d", s.Room, owners, s.Head)
	case len(owners) == 0:
	case before != "" && before != owners[0]:
		b.owner.fail("term %d of %s has two owners, %s and %s", term.n, s.Room, before, owners[0])
	default:
		b.owners[term] = owners[0]
	}
}

// told takes an entry of a lobby's log, and the lobby before it.
func (b *seatBook) told(at time.Duration, before *wire.RoomState, m *wire.RoomMessage) {
	e := absentEntry{at: at}
	for _, c := range m.GetMembers() {
		was := func(s *wire.Seat) bool { return s.User == c.User && s.State == "disconnected" }
		if c.Seat.GetState() == "disconnected" {
			e.away = append(e.away, c.User)
		} else if slices.ContainsFunc(before.Lobby.GetSeats(), was) {
			e.back = append(e.back, c.User)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, known := b.lost[lobbyAt{before.Room, m.GetOffset()}]; !known && len(e.away)+len(e.back) > 0 {
		b.lost[lobbyAt{before.Room, m.Offset}] = e
	}
}

// askedMinority takes what became of a lobby that a server was to make while it was cut off.
func (b *seatBook) askedMinority(server, lobby string, made bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.minority.Examined++
	if made {
		b.minority.fail("%s was cut off from the majority but created %s", server, lobby)
	}
}

// holds takes the number of the seat that a player has who was given one and has not left; 0: none.
func (b *seatBook) holds(user, lobby string, given, has uint64, why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kept.Examined++
	if has != given {
		b.kept.fail("%s did not leave %s but lost seat %d: %v", user, lobby, given, why)
	}
}

// sits takes the lobbies in which somebody says that a user has a seat.
func (b *seatBook) sits(user, says string, in, want []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.single.Examined++
	if !slices.Equal(in, want) {
		b.single.fail("%s is seated in %v according to %s, expected %v", user, in, says, want)
	}
}

// listing is what the list says of a lobby.
type listing struct {
	taken  int
	public string
}

// listed takes a whole list, which has all lobbies at any time. Those in want have stopped changing.
func (b *seatBook) listed(at time.Duration, rows map[string]listing, all []string, want map[string]listing) {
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

// counted takes a server's metrics.
func (b *seatBook) counted(server string, m map[string]float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, knows := m["muster_lobbies_made_total"]; knows {
		b.broken.Examined++
	}
	if n := metrics.Broken(m); n > 0 {
		b.broken.fail("%s reports %v violated invariants", server, n)
	}
}

// unshown is a loss of which nothing may be seen: the promised 2 s, less what the clocks may differ.
const unshown = 1900 * time.Millisecond

// unseenBlinks: nothing is seen of a short loss, unless a fault has had a part in it.
func (b *seatBook) unseenBlinks(faults []faultSpan) {
	calm := 0
	for _, k := range b.blinks {
		near := func(f faultSpan) bool { return f.From <= k.to && k.from <= f.Whole+aftermath }
		if k.to-k.from > unshown || slices.ContainsFunc(faults, near) {
			continue
		}
		calm++
		for n := k.after + 1; n <= k.upTo; n++ {
			if slices.Contains(b.lost[lobbyAt{k.lobby, n}].away, k.user) {
				b.kept.fail("%s was disconnected for only %v, but entry %d of %s shows it",
					k.user, k.to-k.from, n, k.lobby)
			}
		}
	}
	b.kept.Note = fmt.Sprintf("%d disconnects, %d of them short and unrelated to a fault", len(b.blinks), calm)
}

// verdicts judge in the end, all but linearSeats.
func (b *seatBook) verdicts(faults []faultSpan, fronts []string) []verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unseenBlinks(faults)
	return slices.Concat([]verdict{
		b.alike.done(), b.exact.done(), b.owner.done(), b.kept.done(), b.single.done(), b.list.done(), b.broken.done(),
		timersSurvive(b.timers, faults),
	}, b.quiet(faults, fronts), ifAny(b.minority))
}

// A lobby of the campaign has two teams, and one seat less than they would fill.
const (
	lobbySeats = 5
	teamSeats  = 3
)
