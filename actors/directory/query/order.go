package query

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"iter"
	"slices"

	"muster/clients/wire"
)

const (
	usualPage = 50
	pageBytes = 256 << 10 // of public documents, about
)

type sortKey struct {
	path
	falling bool
}

// position is the place of a lobby in the order of a query. As a cursor it needs no lobby to be there any more.
type position struct {
	Values    []any  `json:"v"`
	CreatedAt uint64 `json:"t"`
	Room      string `json:"r"`
}

// place finds that of a lobby, with its values in the array of others.
func (q *Query) place(l *Lobby, reuse []any) position {
	p := position{reuse[:0], l.CreatedAt, l.Room}
	q.Comparisons += len(q.sort)
	for _, key := range q.sort {
		v := key.path(l)
		if typeOf(v) == none {
			v = nil
		}
		p.Values = append(p.Values, v)
	}
	return p
}

// order has those without a value last in either direction, and of equals the oldest first.
func (q *Query) order(a, b position) int {
	for i, key := range q.sort {
		c := compare(a.Values[i], b.Values[i])
		if key.falling && a.Values[i] != nil && b.Values[i] != nil {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	if a.CreatedAt != b.CreatedAt {
		return cmp.Compare(a.CreatedAt, b.CreatedAt)
	}
	return cmp.Compare(a.Room, b.Room)
}

func (p position) cursor() string {
	text, _ := json.Marshal(p) // its values came as JSON
	return base64.RawURLEncoding.EncodeToString(text)
}

func parseCursor(cursor string, values int) (p *position, _ error) {
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || json.Unmarshal(text, &p) != nil || p == nil || len(p.Values) != values {
		return nil, errors.New("after: must be the next value from a page with the same sort")
	}
	return p, nil
}

type placed struct {
	position
	*Lobby
}

// top are the first n that match behind the cursor. total counts all that match, and left those behind the cursor.
func (q *Query) top(n int, all iter.Seq[*Lobby]) (top []placed, total, left int) {
	var p position
	for l := range all {
		if !q.Matches(l) {
			continue
		}
		total++
		if p = q.place(l, p.Values); q.after != nil && q.order(p, *q.after) <= 0 {
			continue
		}
		left++
		if len(top) == n && q.order(p, top[n-1].position) > 0 {
			continue
		}
		i, _ := slices.BinarySearchFunc(top, p, func(a placed, b position) int { return q.order(a.position, b) })
		top = slices.Insert(top[:min(len(top), n-1)], i, placed{p, l})
		p.Values = nil
	}
	return top, total, left
}

// First is the best of some lobbies that match and are wanted; nil if there is none.
func (q *Query) First(all iter.Seq[*Lobby], wanted func(*Lobby) bool) *Lobby {
	var best placed
	var p position
	for l := range all {
		p = q.place(l, p.Values)
		if (best.Lobby == nil || q.order(p, best.position) < 0) && q.Matches(l) && wanted(l) {
			best, p = placed{p, l}, best.position
		}
	}
	return best.Lobby
}

// Page answers the query.
func (q *Query) Page(all iter.Seq[*Lobby]) *wire.LobbyPage {
	top, total, left := q.top(int(cmp.Or(q.asked.Limit, usualPage)), all)
	page, bytes := &wire.LobbyPage{Total: uint32(total)}, 0
	for _, l := range top {
		page.Lobbies = append(page.Lobbies, l.ListedLobby)
		bytes += len(l.Public)
		if bytes >= pageBytes {
			break
		}
	}
	if n := len(page.Lobbies); n < left {
		page.Next = top[n-1].cursor()
	}
	return page
}
