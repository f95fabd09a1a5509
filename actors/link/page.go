package link

import (
	"cmp"
	"sort"
)

// Page returns up to limit occupants whose IDs are greater than after, from a list sorted by user. A limit of 0 means
// no limit. A core node returns the whole list if it fits into one page, because the count that a viewer sees depends
// on all occupants. The edge node then applies Page.
func Page(all []*Occupant, after string, limit uint32) (page []*Occupant, more bool) {
	page = all[sort.Search(len(all), func(i int) bool { return all[i].User > after }):]
	if limit > 0 && int64(limit) < int64(len(page)) {
		return page[:limit], true
	}
	return page, false
}

// CompareIDs orders IDs as an IDPage does.
func CompareIDs(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
