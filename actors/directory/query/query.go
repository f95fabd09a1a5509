// Package query says which lobbies somebody looks for, and in which order. Edges check a query with it, directories
// answer it, and a lobby asks whether it still is what was looked for. It is pure.
package query

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/clients/wire"
)

// Lobby is a row of the list, made ready to be searched.
type Lobby struct {
	*wire.ListedLobby
	public any
}

// NewLobby reads a row, which must not change afterwards.
func NewLobby(row *wire.ListedLobby) *Lobby {
	l := &Lobby{ListedLobby: row}
	_ = json.Unmarshal([]byte(row.Public), &l.public) // there may be none
	return l
}

// path leads to a value of a lobby, as encoding/json has them; nil if the lobby has no such value.
type path func(*Lobby) any

var fields = map[string]path{
	"room":       func(l *Lobby) any { return l.Room },
	"created_at": func(l *Lobby) any { return float64(l.CreatedAt) },
	"capacity":   func(l *Lobby) any { return float64(l.Capacity) },
	"taken":      func(l *Lobby) any { return float64(l.Taken) },
	"free":       func(l *Lobby) any { return float64(l.Free) },
	"phase":      func(l *Lobby) any { return l.Phase },
	"build":      func(l *Lobby) any { return l.Build },
}

func parsePath(key string) (path, error) {
	switch first, rest, _ := strings.Cut(key, "."); {
	case len(key) > wire.MaxID:
	case fields[key] != nil:
		return fields[key], nil
	case first == "free" && rest != "":
		return freeOf(rest), nil
	case first == "public" && rest != "":
		return inPublic(strings.Split(rest, ".")), nil
	}
	names := strings.Join(slices.Sorted(maps.Keys(fields)), ", ")
	return nil, fmt.Errorf("must be %s, free.<type> or public.<name>", names)
}

func freeOf(seatType string) path {
	return func(l *Lobby) any {
		for _, t := range l.Types {
			if t.Type == seatType {
				return float64(t.Free)
			}
		}
		return nil
	}
}

func inPublic(names []string) path {
	return func(l *Lobby) any {
		v := l.public
		for _, name := range names {
			object, ok := v.(map[string]any)
			if !ok {
				return nil
			}
			v = object[name]
		}
		return v
	}
}

// Query is a request for lobbies that was found sound.
type Query struct {
	asked   *wire.LobbyList
	filters []filter
	sort    []sortKey
	after   *position

	Comparisons int // made so far; with the number of lobbies visited, it measures the query's cost
}

// Parse reads a request. The error begins with the field that is wrong.
func Parse(m *wire.LobbyList) (q *Query, err error) {
	switch {
	case !wire.ValidRoom(m.Kind + ":x"):
		return nil, errors.New("kind: must be a room kind, such as game")
	case len(m.Filters) > wire.MaxFilters:
		return nil, fmt.Errorf("filters: at most %d filters are allowed", wire.MaxFilters)
	case len(m.Sort) > wire.MaxSortKeys:
		return nil, fmt.Errorf("sort: at most %d keys are allowed", wire.MaxSortKeys)
	case m.Limit > wire.MaxLobbyPage:
		return nil, fmt.Errorf("limit: must be at most %d", wire.MaxLobbyPage)
	}
	q = &Query{asked: m, filters: make([]filter, len(m.Filters)), sort: make([]sortKey, len(m.Sort))}
	for i, f := range m.Filters {
		if q.filters[i], err = parseFilter(f); err != nil {
			return nil, fmt.Errorf("filters[%d].%w", i, err)
		}
	}
	for i, key := range m.Sort {
		key, q.sort[i].falling = strings.CutPrefix(key, "-")
		if q.sort[i].path, err = parsePath(key); err != nil {
			return nil, fmt.Errorf("sort[%d]: %w", i, err)
		}
	}
	if m.After != "" {
		q.after, err = parseCursor(m.After, len(q.sort))
	}
	return q, err
}

// ParseQuick reads what a quick-join looks for. Whether there is a seat depends on its type, and is not asked here.
func ParseQuick(m *wire.QuickJoin) (*Query, error) {
	return Parse(&wire.LobbyList{Kind: m.GetKind(), Filters: m.GetFilters(), Sort: m.GetSort(), Full: true})
}

// Equality is a filter that wants a key to have one value.
type Equality struct {
	Key   string
	Value any
	path  path
}

// ValueOf is what a lobby has under the key; nil if nothing can be equal to that.
func (e Equality) ValueOf(l *Lobby) any {
	if v := e.path(l); typeOf(v) != none {
		return v
	}
	return nil
}

// Equalities are those among the filters.
func (q *Query) Equalities() (all []Equality) {
	for i, m := range q.asked.Filters {
		if m.Op == "" || m.Op == "=" {
			all = append(all, Equality{m.Key, q.filters[i].value, q.filters[i].path})
		}
	}
	return all
}

// Matches reports that a lobby is one of those that are looked for.
func (q *Query) Matches(l *Lobby) bool {
	if l.Free == 0 && !q.asked.Full || l.Locked && !q.asked.Locked || l.Running && !q.asked.Running {
		return false
	}
	for _, f := range q.filters {
		have := f.path(l)
		q.Comparisons++
		if f.scans {
			items, _ := have.([]any)
			q.Comparisons += len(items)
		}
		if !f.holds(have, f.value) {
			return false
		}
	}
	return true
}
