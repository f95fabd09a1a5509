package persistence

// HeapBytes returns how much of the Go heap the block cache and the memtables use. With cgo they are allocated outside
// the heap, and it returns 0.
func (s *Store) HeapBytes() int64 {
	if !buffersOnHeap {
		return 0
	}
	m := s.db.Metrics()
	return m.BlockCache.Size + int64(m.MemTable.Size+m.MemTable.ZombieSize)
}
