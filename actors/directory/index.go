package directory

import (
	"iter"
	"maps"
	"slices"

	"muster/actors/directory/query"
)

// A list is split by the values of the keys that filters want to be equal to something, such as a mode or a region.
// So a query looks at the lobbies that it could find, and not at those of all other modes.

const (
	maxIndexes = 8  // of one list; a query that has none looks at all lobbies
	indexBeats = 60 // for so many beats an index stays that nobody uses
)

// index has the entries of a list by their value of one key.
type index struct {
	valueOf func(*query.Lobby) any
	parts   map[any]map[*entry]bool
	unused  int // beats
}

func (x *index) add(e *entry) {
	v := x.valueOf(e.Lobby)
	if v == nil {
		return
	}
	if x.parts[v] == nil {
		x.parts[v] = map[*entry]bool{}
	}
	x.parts[v][e] = true
}

func (x *index) remove(e *entry) {
	v := x.valueOf(e.Lobby)
	delete(x.parts[v], e)
	if len(x.parts[v]) == 0 {
		delete(x.parts, v)
	}
}

// indexFor makes an index if there is room for it. visits is the number of entries that this took.
func (l *list) indexFor(eq query.Equality) (x *index, visits int) {
	if x = l.indexes[eq.Key]; x != nil || len(l.indexes) == maxIndexes {
		return x, 0
	}
	x = &index{valueOf: eq.ValueOf, parts: map[any]map[*entry]bool{}}
	for _, e := range l.entries {
		x.add(e)
	}
	l.indexes[eq.Key] = x
	return x, len(l.entries)
}

// candidates are lobbies, in no order, among which are all that match: those that are announced, and perhaps those
// that are planned. visits is the number of entries that it takes to go over them.
func (l *list) candidates(q *query.Query, planned bool) (_ iter.Seq[*query.Lobby], visits int) {
	entries, fewest := slices.Values(l.entries), len(l.entries)
	for _, eq := range q.Equalities() {
		x, n := l.indexFor(eq)
		visits += n
		if x == nil {
			continue
		}
		x.unused = 0
		if len(x.parts[eq.Value]) < fewest {
			entries, fewest = maps.Keys(x.parts[eq.Value]), len(x.parts[eq.Value])
		}
	}
	return func(yield func(*query.Lobby) bool) {
		for e := range entries {
			if (planned || e.planned.IsZero()) && !yield(e.Lobby) {
				return
			}
		}
	}, visits + fewest
}

// ageIndexes is due with each beat.
func (l *list) ageIndexes() {
	for key, x := range l.indexes {
		x.unused++
		if x.unused > indexBeats {
			delete(l.indexes, key)
		}
	}
}
