package presence

import (
	"cmp"
	"slices"
)

// listedWatches is the maximum length of Watchers.Some.
const listedWatches = 100

// Watchers summarizes who is watching a user.
type Watchers struct {
	Count int        `json:"count"` // a watcher counts once per edge node
	Some  []Watching `json:"some"`
}

// Watching is one watcher on one edge node.
type Watching struct {
	User string `json:"user"`
	Edge string `json:"edge"`
}

// Watchers counts a user's watches and lists up to 100 of them.
func (s *Shard) Watchers(k Key) Watchers {
	x, u := Watchers{Some: []Watching{}}, s.users[k]
	if u == nil {
		return x
	}
	x.Count = u.watches.n
	u.watches.each(func(w *watch) {
		if len(x.Some) < listedWatches {
			x.Some = append(x.Some, Watching{s.names.Name(w.watcher), s.edges[w.edge].edge.Name})
		}
	})
	slices.SortFunc(x.Some, func(a, b Watching) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Edge, b.Edge))
	})
	return x
}
