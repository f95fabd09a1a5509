package presence

import (
	"math/bits"
	"slices"
)

// watch is one watcher's subscription to a user on one edge node. It takes 8 bytes.
type watch struct {
	watcher uint32 // an ID from Names; 0 marks an empty slot
	edge    uint16 // the edge node's slot
	mask    Mask
	bits    uint8 // the watcher's hidden fields, and watchMarked
}

// watchMarked marks a watch that the current announcement has confirmed.
const watchMarked = 1 << 7

func (w *watch) hidden() Mask { return Mask(w.bits &^ watchMarked) }

// watchTable is a hash table of watches with linear probing. It hashes only the watcher, so all watches of a watcher
// are in one probe sequence. A table of up to 8 slots may be completely full.
type watchTable struct {
	slots []watch // the length is a power of two
	n     int
}

func (t *watchTable) home(watcher uint32) int {
	return int(watcher * 2654435769 >> (32 - bits.TrailingZeros(uint(len(t.slots)))))
}

// find returns the watch, or nil if there is none. The pointer is valid until the table next changes.
func (t *watchTable) find(watcher uint32, edge uint16) *watch {
	var found *watch
	t.eachOf(watcher, func(i int) bool {
		if t.slots[i].edge == edge {
			found = &t.slots[i]
		}
		return found == nil
	})
	return found
}

// eachOf calls visit with the slot index of each of a watcher's watches, until visit returns false.
func (t *watchTable) eachOf(watcher uint32, visit func(i int) bool) {
	if len(t.slots) == 0 {
		return
	}
	last := len(t.slots) - 1
	for i, k := t.home(watcher), 0; k <= last; i, k = (i+1)&last, k+1 {
		w := t.slots[i].watcher
		if w == 0 || w == watcher && !visit(i) {
			return
		}
	}
}

// add inserts a watch, which must not exist yet.
func (t *watchTable) add(w watch) {
	if size := len(t.slots); t.n == size || size > 8 && t.n >= size*3/4 {
		t.resize(max(1, 2*size))
	}
	t.place(w)
	t.n++
}

func (t *watchTable) place(w watch) {
	last := len(t.slots) - 1
	i := t.home(w.watcher)
	for t.slots[i].watcher != 0 {
		i = (i + 1) & last
	}
	t.slots[i] = w
}

func (t *watchTable) resize(size int) {
	old := t.slots
	t.slots = make([]watch, size)
	for _, w := range old {
		if w.watcher != 0 {
			t.place(w)
		}
	}
}

// remove deletes a watch if it exists.
func (t *watchTable) remove(watcher uint32, edge uint16) {
	hole := -1
	t.eachOf(watcher, func(i int) bool {
		if t.slots[i].edge == edge {
			hole = i
		}
		return hole < 0
	})
	if hole < 0 {
		return
	}
	last := len(t.slots) - 1
	for j := (hole + 1) & last; j != hole && t.slots[j].watcher != 0; j = (j + 1) & last {
		// A watch may move into the hole unless its home slot comes after the hole.
		if home := t.home(t.slots[j].watcher); (j-home)&last >= (j-hole)&last {
			t.slots[hole] = t.slots[j]
			hole = j
		}
	}
	t.slots[hole] = watch{}
	t.n--
	if t.n == 0 {
		t.slots = nil
	} else if len(t.slots) > 8 && t.n < len(t.slots)/4 {
		t.resize(len(t.slots) / 2)
	}
}

// each visits all watches in no particular order.
func (t *watchTable) each(visit func(*watch)) {
	for i := range t.slots {
		if t.slots[i].watcher != 0 {
			visit(&t.slots[i])
		}
	}
}

// maskCount is the number of a user's watches with one edge node and mask. Publishing a change iterates over these
// counts, so its cost does not depend on the number of watches.
type maskCount struct {
	edge uint16
	mask Mask
	n    uint32
}

func compareMaskCounts(t maskCount, u maskCount) int {
	if t.edge != u.edge {
		return int(t.edge) - int(u.edge)
	}
	return int(t.mask) - int(u.mask)
}

// addMaskCount adds d to the number of watches with the given edge node and mask.
func (u *watchedUser) addMaskCount(edge uint16, mask Mask, d int) {
	t := maskCount{edge: edge, mask: mask}
	i, found := slices.BinarySearchFunc(u.maskCounts, t, compareMaskCounts)
	if !found {
		u.maskCounts = slices.Insert(slices.Grow(u.maskCounts, 1), i, t)
	}
	u.maskCounts[i].n = uint32(int(u.maskCounts[i].n) + d)
	if u.maskCounts[i].n == 0 {
		u.maskCounts = slices.Delete(u.maskCounts, i, i+1)
	}
}
