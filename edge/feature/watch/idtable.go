package watch

import "hash/maphash"

// idTable finds the positions of targets by their IDs. It is a hash table with linear probing that stores no keys,
// because the targets have them: a map would add 40 bytes to each target. All calls must pass the same targets.
type idTable struct {
	slots []uint32 // a position plus one, or 0 if empty; the length is 0 or a power of two
	len   int
}

var idSeed = maphash.MakeSeed()

func (x *idTable) wrap(slot int) int  { return slot & (len(x.slots) - 1) }
func (x *idTable) home(id string) int { return x.wrap(int(maphash.String(idSeed, id))) }

// probe returns the slot that has an ID, or else the empty one where it belongs.
func (x *idTable) probe(targets []Target, id string) int {
	slot := x.home(id)
	for x.slots[slot] != 0 && targets[x.slots[slot]-1].id != id {
		slot = x.wrap(slot + 1)
	}
	return slot
}

func (x *idTable) find(targets []Target, id string) (position uint32, ok bool) {
	if x.len == 0 {
		return 0, false
	}
	n := x.slots[x.probe(targets, id)]
	return n - 1, n != 0
}

// add inserts a target whose ID is not in the table. It keeps the table at most half full, since each collision has to
// read a target.
func (x *idTable) add(targets []Target, position uint32) {
	x.len++
	if 2*x.len > len(x.slots) {
		old := x.slots
		x.slots = make([]uint32, max(2*len(old), 8))
		for _, n := range old {
			if n != 0 {
				x.slots[x.probe(targets, targets[n-1].id)] = n
			}
		}
	}
	x.slots[x.probe(targets, targets[position].id)] = position + 1
}

// remove deletes an ID that is in the table. Later entries move into the hole, unless that is before their home.
func (x *idTable) remove(targets []Target, id string) {
	hole := x.probe(targets, id)
	for slot := x.wrap(hole + 1); x.slots[slot] != 0; slot = x.wrap(slot + 1) {
		if home := x.home(targets[x.slots[slot]-1].id); x.wrap(slot-home) >= x.wrap(slot-hole) {
			x.slots[hole], hole = x.slots[slot], slot
		}
	}
	x.slots[hole] = 0
	x.len--
}
