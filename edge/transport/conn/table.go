package conn

import (
	"sync"
	"sync/atomic"
)

// IndexBits is the width of [Socket.Index]. Watches and timers refer to a socket by its index, which is half the size
// of a pointer and which the garbage collector need not follow.
const IndexBits = 21

const (
	maxSockets = 1 << IndexBits
	chunkBits  = 10
	chunkSize  = 1 << chunkBits
)

// Table finds a socket by its index or ID without taking a lock.
type Table struct {
	mu     sync.Mutex
	chunks [maxSockets / chunkSize]atomic.Pointer[[chunkSize]atomic.Pointer[Socket]]
	free   []uint32
	next   uint32
	serial uint64
	count  atomic.Int64
}

// At returns the socket with an index, or nil.
func (t *Table) At(index uint32) *Socket {
	c := t.chunks[index>>chunkBits].Load()
	if c == nil {
		return nil
	}
	return c[index&(chunkSize-1)].Load()
}

// ByID returns the socket with an ID, or nil.
func (t *Table) ByID(id uint64) *Socket {
	if s := t.At(uint32(id) % maxSockets); s != nil && s.ID == id {
		return s
	}
	return nil
}

// OfUser returns the socket with an ID if it belongs to the user, and otherwise nil.
func (t *Table) OfUser(id uint64, user UserKey) *Socket {
	if s := t.ByID(id); s != nil && s.Phase() != Fresh && s.User.Key == user {
		return s
	}
	return nil
}

// Len returns the number of sockets.
func (t *Table) Len() int64 { return t.count.Load() }

// Each calls f for every socket.
func (t *Table) Each(f func(*Socket)) {
	for i := range t.chunks {
		c := t.chunks[i].Load()
		if c == nil {
			return
		}
		for j := range c {
			if s := c[j].Load(); s != nil {
				f(s)
			}
		}
	}
}

// reserve counts one more socket, unless that would exceed the limit.
func (t *Table) reserve(limit int) bool {
	if t.count.Add(1) > int64(min(limit, maxSockets-1)) {
		t.count.Add(-1)
		return false
	}
	return true
}

// assignIndex gives a reserved socket its index and ID.
func (t *Table) assignIndex(s *Socket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var i uint32
	if n := len(t.free); n > 0 {
		i, t.free = t.free[n-1], t.free[:n-1]
	} else {
		i = t.next
		t.next++
	}
	c := &t.chunks[i>>chunkBits]
	if c.Load() == nil {
		c.Store(new([chunkSize]atomic.Pointer[Socket]))
	}
	t.serial++
	s.Index, s.ID = i, t.serial*maxSockets+uint64(i)
}

// publish makes a socket visible to lookups.
func (t *Table) publish(s *Socket) {
	t.chunks[s.Index>>chunkBits].Load()[s.Index&(chunkSize-1)].Store(s)
}

func (t *Table) remove(s *Socket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.chunks[s.Index>>chunkBits].Load()[s.Index&(chunkSize-1)].Store(nil)
	t.free = append(t.free, s.Index)
	t.count.Add(-1)
}
