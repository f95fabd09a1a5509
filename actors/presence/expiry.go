package presence

import "muster/actors/core"

// expiryHeap are the users without activation that show what ends by itself, the earliest
// end first.
type expiryHeap = core.Heap[*watchedUser]

func (u *watchedUser) Place() *int32 { return &u.heapIndex }
func (u *watchedUser) Before(v *watchedUser) bool {
	return u.until < v.until || u.until == v.until && u.key.Compare(v.key) < 0
}

// setExpiry says when what a user without activation shows ends by itself; Unix ms, 0: never.
func (s *Shard) setExpiry(u *watchedUser, until int64) {
	s.expiries.Remove(u)
	u.until = until
	if until != 0 && !u.active {
		s.expiries.Put(u)
	}
}

// wakeExpired activates the users whose time has come.
func (s *Shard) wakeExpired(now int64, out *Effects) {
	for len(s.expiries) > 0 && s.expiries[0].until <= now {
		u := s.expiries[0]
		s.send(u, Wake{}, out)
		u.until = 0 // until it says more
	}
}
