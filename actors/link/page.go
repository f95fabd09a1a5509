package link

import "sort"

// Page is the part of a list of occupants, by user, that lies after a user: at most limit, unless that is 0. A core
// does not cut the list of a room that fits into one page, as the count that somebody is told follows from all of it.
func Page(all []*Occupant, after string, limit uint32) (page []*Occupant, more bool) {
	page = all[sort.Search(len(all), func(i int) bool { return all[i].User > after }):]
	if limit > 0 && int64(limit) < int64(len(page)) {
		return page[:limit], true
	}
	return page, false
}
