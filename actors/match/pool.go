package match

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// Pool is the rules by which tickets are matched.
type Pool struct {
	Kind    string   // of the lobbies of its matches
	Group   string   // of that kind, in which a user has one ticket; else the pool is a group of its own
	Max     int      // players
	Min     Span     // players, falling
	Teams   []string // types of seats, of equal size
	Equal   []string // attributes
	Near    []Near
	Client  []string // attributes that a client may give itself
	Regions []string
	Ping    Span  // ms
	WidenMs int64 // in which each Span goes from its first value to its last
	Outside bool  // only a matcher outside makes matches

	lobby *wire.LobbySettings // of the kind
}

// Near is an attribute whose values in a match are at most some distance apart.
type Near struct {
	Name   string
	Within Span
}

// Span is a limit that changes while a ticket waits.
type Span struct{ First, Last float64 }

// at is the limit after a part of the time, from 0 to 1.
func (s Span) at(part float64) float64 { return s.First + (s.Last-s.First)*part }

// Bounds of a pool.
const (
	maxPlayers = 200
	maxWiden   = 3_600_000
)

// Pools reads the setting of that name: pool:rule=value. kinds are the settings that rooms are made with.
func Pools(list []string, kinds map[string]*wire.RoomSettings) (map[string]*Pool, error) {
	pools := map[string]*Pool{}
	for _, line := range list {
		name, pair, _ := strings.Cut(strings.TrimSpace(line), ":")
		rule, value, _ := strings.Cut(pair, "=")
		if !wire.ValidPool(name) || value == "" {
			return nil, fmt.Errorf("pools: %q must be pool:rule=value, such as duel:max=2", line)
		}
		if pools[name] == nil {
			pools[name] = &Pool{Kind: name, Max: 2, Ping: Span{50, 150}, WidenMs: 30_000}
		}
		if err := pools[name].set(rule, value); err != nil {
			return nil, fmt.Errorf("pools: %q: %w", line, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(pools)) {
		p := pools[name]
		p.Min = cmp.Or(p.Min, Span{float64(p.Max), float64(p.Max)})
		p.lobby = kinds[p.Kind].GetLobby()
		p.Group = cmp.Or(p.lobby.GetGroup(), ":"+name)
		if err := p.check(); err != nil {
			return nil, fmt.Errorf("pools: %s: %w", name, err)
		}
	}
	return pools, nil
}

func (p *Pool) set(rule, value string) (err error) {
	switch rule {
	case "kind":
		p.Kind = value
	case "max":
		p.Max, err = whole(value, maxPlayers)
	case "min":
		p.Min, err = span(value)
	case "team":
		err = add(&p.Teams, value)
	case "equal":
		err = add(&p.Equal, value)
	case "client":
		err = add(&p.Client, value)
	case "region":
		err = add(&p.Regions, value)
	case "near":
		name, limits, _ := strings.Cut(value, ":")
		within, bad := span(limits)
		if p.Near = append(p.Near, Near{name, within}); bad != nil || !wire.ValidID(name) {
			err = errors.New("must be an attribute and its distance, such as rating:50..400")
		}
	case "ping":
		p.Ping, err = span(value)
	case "widen_ms":
		var ms int
		ms, err = whole(value, maxWiden)
		p.WidenMs = int64(ms)
	case "matcher":
		if p.Outside = value == "outside"; !p.Outside && value != "builtin" {
			err = errors.New("must be builtin or outside")
		}
	default:
		err = errors.New("unknown rule; valid rules: " +
			"kind, max, min, team, equal, near, client, region, ping, widen_ms, matcher")
	}
	return err
}

func whole(text string, most int) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > most {
		return 0, fmt.Errorf("must be between 1 and %d", most)
	}
	return n, nil
}

func span(text string) (Span, error) {
	first, last, changes := strings.Cut(text, "..")
	if !changes {
		last = first
	}
	a, badFirst := strconv.ParseFloat(first, 64)
	b, badLast := strconv.ParseFloat(last, 64)
	if badFirst != nil || badLast != nil || !(min(a, b) > 0) || math.IsInf(a+b, 0) {
		return Span{}, errors.New("must be a number above 0, or a range such as 50..400")
	}
	return Span{a, b}, nil
}

func add(names *[]string, name string) error {
	if !wire.ValidID(name) || slices.Contains(*names, name) {
		return errors.New("must be a unique name with characters from A-Z a-z 0-9 . _ @ + = -")
	}
	*names = append(*names, name)
	return nil
}

// check says which rules contradict each other, or those of the kind.
func (p *Pool) check() error {
	switch {
	case p.lobby == nil:
		return fmt.Errorf("rooms of the kind %s are not lobbies: add %[1]s:lobby.capacity=%d to room-defaults",
			p.Kind, p.Max)
	case p.Min.First > float64(p.Max) || p.Min.Last > p.Min.First:
		return fmt.Errorf("min: must be at most max (%d), and a range must not increase", p.Max)
	case p.Max%p.teams() != 0:
		return fmt.Errorf("max: %d players cannot be split into %d equal teams", p.Max, p.teams())
	}
	for _, name := range p.Client {
		if !slices.Contains(p.attributes(), name) && !p.Outside {
			return fmt.Errorf("client: no rule uses the attribute %s", name)
		}
	}
	full := make([]*seating.Player, p.Max)
	for i := range full {
		full[i] = &seating.Player{User: strconv.Itoa(i), Type: p.team(i % p.teams())}
	}
	if r := p.seats(full); !r.OK() {
		return fmt.Errorf("a lobby of the kind %s cannot seat a full match: %s", p.Kind, r.Message)
	}
	return nil
}

// seats says why a new lobby of the kind has no seats for some players.
func (p *Pool) seats(players []*seating.Player) kernel.Reply { return seating.Fits(p.lobby, players) }

// attributes are those that a ticket must have.
func (p *Pool) attributes() []string {
	names := slices.Clone(p.Equal)
	for _, n := range p.Near {
		names = append(names, n.Name)
	}
	return names
}

// teams is how many there are. Without any, all are one.
func (p *Pool) teams() int { return max(1, len(p.Teams)) }

func (p *Pool) teamSize() int { return p.Max / p.teams() }

func (p *Pool) team(i int) string {
	if len(p.Teams) == 0 {
		return ""
	}
	return p.Teams[i]
}
