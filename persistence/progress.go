package persistence

import (
	"sync"
	"time"
)

// storedBytesTTL is how long StoredBytes reuses an estimate. It is called ten times a second while shards move.
const storedBytesTTL = 5 * time.Second

// transferSizes holds the sizes from which the progress of a snapshot transfer is derived.
type transferSizes struct {
	stored sync.Map // group → sizeEstimate
	staged sync.Map // group → *Staged, from the start of Receive until Discard
}

type sizeEstimate struct {
	bytes uint64
	at    time.Time
}

// StoredBytes estimates the disk space of a group's rows. It returns 0 if the store cannot tell.
func (s *Store) StoredBytes(group uint32) uint64 {
	if cached, ok := s.sizes.stored.Load(group); ok && time.Since(cached.(sizeEstimate).at) < storedBytesTTL {
		return cached.(sizeEstimate).bytes
	}
	_, end := groupSpan(group)
	bytes, err := s.db.EstimateDiskUsage(rowKey(group, nil), end)
	if err != nil {
		return 0
	}
	s.sizes.stored.Store(group, sizeEstimate{bytes, time.Now()})
	return bytes
}

// StagedBytes returns the disk space of the snapshot that the store is receiving for a group, or 0 if there is none.
// It approaches the sender's StoredBytes.
func (s *Store) StagedBytes(group uint32) uint64 {
	if staged, ok := s.sizes.staged.Load(group); ok {
		return staged.(*Staged).size.Load()
	}
	return 0
}
