package persistence

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// region is the key range from start to the start of the next region.
type region struct {
	start   []byte
	size    int64 // its share of the tables that overlap it
	garbage garbage
}

// regions divides the key space at the first key of each table. The first region starts at the empty key.
type regions []region

func newRegions(levels [][]pebble.SSTableInfo) regions {
	tables := slices.Concat(levels...)
	rs := regions{{}}
	for _, t := range tables {
		rs = append(rs, region{start: t.Smallest.UserKey})
	}
	slices.SortFunc(rs, func(a, b region) int { return bytes.Compare(a.start, b.start) })
	rs = slices.CompactFunc(rs, func(a, b region) bool { return bytes.Equal(a.start, b.start) })
	for _, t := range tables {
		first, last := rs.find(t.Smallest.UserKey), rs.find(t.Largest.UserKey)
		for i := first; i <= last; i++ {
			rs[i].size += int64(t.Size) / int64(last-first+1)
		}
	}
	return rs
}

// find returns the index of the region that contains key.
func (rs regions) find(key []byte) int {
	i, found := slices.BinarySearchFunc(rs, key, func(r region, k []byte) int { return bytes.Compare(r.start, k) })
	if found {
		return i
	}
	return i - 1
}

func (rs regions) size() (sum int64) {
	for _, r := range rs {
		sum += r.size
	}
	return sum
}

// add spreads g over the regions that it overlaps, in proportion to their sizes.
func (rs regions) add(g garbage) {
	first, last := rs.find(g.from), rs.find(g.to)
	if last > first && bytes.Equal(rs[last].start, g.to) {
		last-- // or garbage would creep into the next region each time it is added
	}
	size := rs[first : last+1].size()
	for i := first; i <= last && size > 0; i++ {
		part := g
		part.bytes = int64(float64(g.bytes) * float64(rs[i].size) / float64(size))
		if i > first {
			part.from = rs[i].start
		}
		if i < last {
			part.to = rs[i+1].start
		}
		rs[i].garbage.merge(part)
	}
}

func (g *garbage) merge(other garbage) {
	if other.bytes == 0 {
		return
	}
	if g.bytes == 0 || bytes.Compare(other.from, g.from) < 0 {
		g.from = other.from
	}
	if g.bytes == 0 || bytes.Compare(other.to, g.to) > 0 {
		g.to = other.to
	}
	g.bytes += other.bytes
}

// reclaimPolicy decides which compactions are worth their cost.
type reclaimPolicy struct {
	minGarbage int64 // the minimum that a compaction must free
	maxSize    int64 // the maximum size of a compaction that covers several regions
	overhead   int64 // what a compaction rewrites besides its regions, on its way through the levels
	maxCost    int64 // bytes read for each byte freed
}

// choose returns the run of regions [from, to) whose compaction gains the most. The run is empty if none is worth it.
func (p reclaimPolicy) choose(rs regions) (from, to int) {
	var best int64
	all := rs.size()
	for i := range rs {
		var size, estimate int64
		for j := i; rs[i].garbage.bytes > 0 && j < len(rs); j++ {
			size += rs[j].size
			if size > p.maxSize && j > i {
				break
			}
			estimate += rs[j].garbage.bytes
			freed := min(estimate, size) // samples are measured before compression
			if gain := freed - min(all, size+p.overhead)/p.maxCost; gain > best && freed >= p.minGarbage {
				best, from, to = gain, i, j+1
			}
		}
	}
	return from, to
}
