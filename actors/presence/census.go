package presence

import (
	"slices"
	"time"
)

// CensusRow is a shard's summary of one user, which a census compares with the sockets on the edge nodes.
type CensusRow struct {
	Key
	Shown   bool   // the user is not shown as offline
	Live    int    // sessions with a connection
	InGrace bool   // a session is in grace, and has not exceeded the longest possible grace period
	Unsure  bool   // a change is in flight, or an edge node is unreachable or still announcing
	Stamp   uint64 // changes with each input
}

// Census returns the users that match the filter and have an activation or are not offline, in no particular order.
func (s *Shard) Census(now time.Time, of func(Key) bool) (all []CensusRow) {
	c := s.cfg
	longest := max(c.MaxGrace, c.MaxGraceInactive, c.GraceDrain, c.GraceInactive) + c.GraceNodeLost
	silent := func(h holder) bool { return !s.edges[h.edge].up || s.edges[h.edge].announcing != nil }
	for k, u := range s.users {
		if !u.active && u.state() == Offline || !of(k) {
			continue
		}
		all = append(all, CensusRow{
			Key: k, Shown: u.state() != Offline, Live: int(u.live),
			InGrace: u.detached > 0 && now.UnixMilli() < max(u.lostAt, s.opened)+longest.Milliseconds(),
			Unsure:  u.routed != u.handled || u.presumed || s.pending(u) || slices.ContainsFunc(u.holders, silent),
			Stamp:   u.version<<32 + uint64(u.routed),
		})
	}
	return all
}
