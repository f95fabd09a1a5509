package changes

import (
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/feature/chat"
	"muster/edge/feature/profiles"
	"muster/edge/transport/conn"
)

// snapshot is what a client should have, at the start of a sync.
type snapshot struct {
	chat.List
	user     conn.UserKey
	profiles profiles.Found
	// acks means that the user's acks are recorded. A token then assumes that the client has acknowledged its rows, so
	// that doing so changes none of them, and one whose ack was lost is sent again.
	acks bool
}

// row is a conversation with its place in a sketch.
type row struct {
	*wire.Conversation
	hash   uint64 // of the room ID
	digest uint32 // of all that the client stores for it
	shard  uint32
	rank   rank
	size   int // in JSON, with its profiles
}

// namedBy returns the users whose names a conversation needs. Each can be empty.
func namedBy(c *wire.Conversation) [2]string { return [2]string{c.User, c.Last.GetFrom()} }

// rows completes the conversations with their segments, and hashes them.
func (s *snapshot) rows(seed uint32) []*row {
	all, rows := make([]row, 0, len(s.ByRoom)), make([]*row, 0, len(s.ByRoom))
	hasher := xxhash.New()
	sum := func(b []byte) uint64 {
		hasher.ResetWithSeed(uint64(seed))
		_, _ = hasher.Write(b) // it cannot fail
		return hasher.Sum64()
	}
	var text []byte
	for _, c := range s.ByRoom {
		r := row{Conversation: c, shard: link.ShardOf(s.user.App, link.KindRoom, c.Room)}
		c.Segment = strconv.Itoa(int(r.shard))
		text = append(text[:0], c.Room...)
		r.hash = sum(text)
		text = s.appendContent(text[:0], c)
		r.digest, r.size = uint32(sum(text)), len(text)
		r.rank = rank{class: ordinary, at: c.At, hash: uint32(r.hash >> 32)}
		if c.Settings.GetHidden() {
			r.rank.class = hidden
		} else if c.Settings.GetPinnedAt() != 0 {
			r.rank.class = pinned
		}
		all = append(all, r)
		rows = append(rows, &all[len(all)-1])
	}
	return rows
}

// appendContent appends what a conversation's digest covers.
func (s *snapshot) appendContent(b []byte, c *wire.Conversation) []byte {
	acked := c.Acked
	c.Acked = 0
	b = c.AppendJSON(b)
	c.Acked = acked
	for _, user := range namedBy(c) {
		if p := s.profiles[user]; p != nil {
			b = p.AppendJSON(b)
		}
	}
	return b
}

// awaitsAck reports whether the client has yet to acknowledge a conversation.
func (s *snapshot) awaitsAck(c *wire.Conversation) bool {
	return s.acks && c.Ticks != nil && c.Acked < c.Head
}

// diff holds the rows that a client lacks.
type diff struct {
	token  *token // describes the whole snapshot
	due    []*row // by rank
	owed   []int  // for each of the token's cells, how many of due have it
	resets []string
}

// compare finds the rows that differ from a client's token, which is nil if it has none, or that it has named.
func (s *snapshot) compare(old *token, named []string) *diff {
	isReset := old == nil
	if isReset {
		old = newToken(rand.Uint32(), 0)
	}
	rows := s.rows(old.seed)
	d := &diff{token: newToken(old.seed, len(rows))}
	current := &token{cells: make([]uint32, len(old.cells))} // in the old token's layout
	for _, r := range rows {
		current.add(r)
		d.token.add(r)
	}
	differs := make([]bool, len(old.cells))
	for i := range differs {
		differs[i] = current.cells[i] != old.cells[i]
	}
	resent := s.changedSegments(old, d.token, rows)
	for n, is := range resent {
		if is && !isReset {
			d.resets = append(d.resets, strconv.Itoa(n))
		}
	}
	isNamed := make(map[string]bool, len(named))
	for _, room := range named {
		isNamed[room] = true
	}
	for _, r := range rows {
		cells := old.cellsOf(r.hash)
		isOwed := old.owed != nil && r.rank.compare(old.next) >= 0 && allSet(old.owed, cells)
		needsAck := old.owed == nil && s.awaitsAck(r.Conversation) // an unfinished sync must not start again
		if isReset || resent[r.shard] || isNamed[r.Room] || isOwed || needsAck || allSet(differs, cells) {
			d.due = append(d.due, r)
		}
	}
	slices.SortFunc(d.due, func(a, b *row) int { return a.rank.compare(b.rank) })
	d.owed = make([]int, len(d.token.cells))
	for _, r := range d.due {
		d.count(r, 1)
	}
	return d
}

// changedSegments returns the segments from which a room may have gone. Missing ones keep their old sums.
func (s *snapshot) changedSegments(old, next *token, rows []*row) (changed [link.Shards]bool) {
	for n := range changed {
		if s.Missing&(1<<n) != 0 {
			next.segments[n] = old.segments[n]
		}
		changed[n] = old.segments[n] != 0 && old.segments[n] != next.segments[n]
	}
	for _, r := range rows {
		if next.segments[r.shard]-old.segments[r.shard] == r.rank.hash { // this room is the only difference
			changed[r.shard] = false
		}
	}
	return changed
}

func allSet(flags []bool, cells [tables]int) bool {
	return !slices.ContainsFunc(cells[:], func(i int) bool { return !flags[i] })
}

func (d *diff) count(r *row, n int) {
	for _, i := range d.token.cellsOf(r.hash) {
		d.owed[i] += n
	}
}

// takePage removes and returns the next rows: at least one, if there is any, and about a number of bytes. Afterwards
// the token describes a client that has received them.
func (d *diff) takePage(bytes int) (page []*wire.Conversation) {
	for len(d.due) > 0 && (page == nil || d.due[0].size <= bytes) {
		r := d.due[0]
		page, bytes = append(page, r.Conversation), bytes-r.size
		d.due = d.due[1:]
		d.count(r, -1)
	}
	d.token.owed = nil
	if len(d.due) > 0 {
		d.token.next = d.due[0].rank
		for _, n := range d.owed {
			d.token.owed = append(d.token.owed, n > 0)
		}
	}
	return page
}

// gone returns a row for each of the named rooms that is known not to be in the list.
func (s *snapshot) gone(named []string) (rows []*wire.Conversation) {
	for _, room := range named {
		if s.ByRoom[room] == nil && s.Missing&(1<<link.ShardOf(s.user.App, link.KindRoom, room)) == 0 {
			rows = append(rows, &wire.Conversation{Room: room, Gone: true})
		}
	}
	return rows
}

// unread returns the number of unread messages in the conversations that are neither hidden nor muted at a Unix ms.
func (s *snapshot) unread(now uint64) (total uint64) {
	for _, c := range s.ByRoom {
		if !c.Settings.GetHidden() && c.Settings.GetMutedUntil() <= now {
			total += c.UnreadVisible
		}
	}
	return total
}
