package occupancy

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"
)

// Mode determines how much detail subscribers receive, and how often.
type Mode uint8

const (
	Small   Mode = iota // like Full, for a room that rejects occupants beyond its limits
	Full                // every change; a list is the room as it is now
	Merged              // the changes of a second; a list is a page of the room as it was last published
	Counted             // the count every two seconds; lists as in Merged
)

// String returns the mode's name in the protocol, which is empty for Small.
func (m Mode) String() string { return [...]string{"", "full", "merged", "counted"}[m] }

const (
	maxPlaces = 200_000   // with Config.Grows
	pageBytes = 256 << 10 // approximate size of a page or a merged change
)

// Cursors need shorter ticks, which a room can afford up to a size. The cost of a tick grows with its square.
const (
	hurriedTick      = 40 * time.Millisecond
	maxHurriedPlaces = 100
)

// tickInterval returns the minimum time between two published changes.
func (r *Room) tickInterval() time.Duration {
	if r.hurried && r.mode <= Full && len(r.places) <= maxHurriedPlaces {
		return min(r.cfg.Coalesce, hurriedTick)
	}
	return [...]time.Duration{r.cfg.Coalesce, r.cfg.Coalesce, time.Second, 2 * time.Second}[r.mode]
}

// requiredMode returns the first mode whose thresholds, scaled to percent, fit the room. Sessions count because each
// costs a frame per tick. Occupants with restricted visibility count because edge nodes track each of them for each
// subscriber.
func (r *Room) requiredMode(percent int) Mode {
	within := func(n, most int) bool { return 100*n <= percent*most }
	switch c := &r.cfg; {
	case !c.Grows:
		return Small
	case within(r.visible, c.Occupants) && within(len(r.places), c.Places):
		return Full
	case within(r.visible, c.Names) && within(r.restricted, c.Occupants) && within(len(r.places), 5*c.Places):
		return Merged
	}
	return Counted
}

// nextMode returns the mode of the next change. A room steps down only well below a threshold, so that it does not
// flap.
func (r *Room) nextMode() Mode { return max(r.requiredMode(100), min(r.mode, r.requiredMode(80))) }

// isLarge reports whether the room is, or is about to be, too large to list in one message.
func (r *Room) isLarge() bool { return r.mode > Full || r.requiredMode(100) > Full }

// countFitting returns how many of n occupants fit into one message, up to most.
func countFitting(n, most int, at func(int) *Occupant) int {
	n = min(n, most)
	for i, bytes := 0, 0; i < n; i++ {
		bytes += 64 + len(at(i).User) + len(at(i).Info)
		if bytes > pageBytes {
			return i
		}
	}
	return n
}

// listPage returns the requested page of the roster.
func (r *Room) listPage(in List) (page []Occupant, more bool) {
	rest := r.roster[sort.Search(len(r.roster), func(i int) bool { return r.roster[i].shown.User > in.After }):]
	most := min(cmp.Or(in.Limit, r.cfg.Page), r.cfg.Page)
	page = make([]Occupant, countFitting(len(rest), most, func(i int) *Occupant { return &rest[i].shown }))
	for i := range page {
		page[i] = rest[i].shown
	}
	return page, len(page) < len(rest)
}

// roster lists the occupants that subscribers know about, sorted by user.
type roster []*member

func byUser(a, b *member) int { return strings.Compare(a.now.User, b.now.User) }

// with merges added, which must be sorted, into the roster.
func (l roster) with(added []*member) roster {
	rest := len(l)
	l = append(l, added...)
	for n, m := range slices.Backward(added) {
		i, _ := slices.BinarySearchFunc(l[:rest], m, byUser)
		copy(l[i+n+1:], l[i:rest])
		l[i+n], rest = m, i
	}
	return l
}

// restricted returns the occupants whom not every subscriber sees alike.
func (l roster) restricted() (all []Occupant) {
	for _, m := range l {
		if m.shown.Sight != 0 {
			all = append(all, m.shown)
		}
	}
	return all
}
