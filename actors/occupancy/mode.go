package occupancy

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"
)

// Mode is how much subscribers are told, and how often.
type Mode uint8

const (
	Small   Mode = iota // as Full, of a room that refuses who would outgrow that
	Full                // every change; a list is the room as it is now
	Merged              // the changes of a second; a list is a page of the room as it was last told
	Counted             // the count every two seconds; lists as in Merged
)

// String is the protocol's word; a small room has none.
func (m Mode) String() string { return [...]string{"", "full", "merged", "counted"}[m] }

const (
	maxPlaces = 200_000   // of a room that grows
	pageBytes = 256 << 10 // of a page or a merged change, about
)

// tick is the least time between two changes.
func (r *Room) tick() time.Duration {
	return [...]time.Duration{r.cfg.Coalesce, r.cfg.Coalesce, time.Second, 2 * time.Second}[r.mode]
}

// needs is the first mode whose borders, at so many percent, hold the room. Sessions count, too, as each costs a frame
// a tick; and so do those who are not seen alike, as edges remember each of them for each subscriber.
func (r *Room) needs(percent int) Mode {
	within := func(n, most int) bool { return 100*n <= percent*most }
	switch c := &r.cfg; {
	case !c.Grows:
		return Small
	case within(r.visible, c.Occupants) && within(len(r.places), c.Places):
		return Full
	case within(r.visible, c.Names) && within(r.unlike, c.Occupants) && within(len(r.places), 5*c.Places):
		return Merged
	}
	return Counted
}

// nextMode is that of the next change. A room goes back only well below a border, so that it does not flap there.
func (r *Room) nextMode() Mode { return max(r.needs(100), min(r.mode, r.needs(80))) }

// large reports that the room is, or is about to be, too large to be listed at once.
func (r *Room) large() bool { return r.mode > Full || r.needs(100) > Full }

// fitting is how many of n occupants go into one message of at most so many.
func fitting(n, most int, at func(int) *Occupant) int {
	n = min(n, most)
	for i, bytes := 0, 0; i < n; i++ {
		if bytes += 64 + len(at(i).User) + len(at(i).Info); bytes > pageBytes {
			return i
		}
	}
	return n
}

// page is the part of the roll that is asked for.
func (r *Room) page(in List) (page []Occupant, more bool) {
	rest := r.roll[sort.Search(len(r.roll), func(i int) bool { return r.roll[i].shown.User > in.After }):]
	most := min(cmp.Or(in.Limit, r.cfg.Page), r.cfg.Page)
	page = make([]Occupant, fitting(len(rest), most, func(i int) *Occupant { return &rest[i].shown }))
	for i := range page {
		page[i] = rest[i].shown
	}
	return page, len(page) < len(rest)
}

// roll is those whom subscribers were told of, by user.
type roll []*member

func byUser(a, b *member) int { return strings.Compare(a.now.User, b.now.User) }

// with merges in those who are new, which are in order.
func (l roll) with(added []*member) roll {
	rest := len(l)
	l = append(l, added...)
	for n, m := range slices.Backward(added) {
		i, _ := slices.BinarySearchFunc(l[:rest], m, byUser)
		copy(l[i+n+1:], l[i:rest])
		l[i+n], rest = m, i
	}
	return l
}

// unlike are those of them whom not all see alike.
func (l roll) unlike() (all []Occupant) {
	for _, m := range l {
		if m.shown.Sight != 0 {
			all = append(all, m.shown)
		}
	}
	return all
}
