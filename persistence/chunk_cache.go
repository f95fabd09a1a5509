package persistence

import (
	"bytes"
	"slices"
	"sort"
	"sync"

	"muster/persistence/packed"
)

// maxJournalBytes limits the keys that one running backup records. Beyond it, the next backup reads more.
const maxJournalBytes = 64 << 20

// chunkHash identifies a chunk by its rows: the first half of their SHA-256.
type chunkHash [16]byte

// chunkIndex lists the chunks that a backup found in a group. Chunk i holds the keys from the end of chunk i-1 up to,
// but not including, its own end. The last chunk has no end, and may be empty. Only written changes once the index is
// built.
type chunkIndex struct {
	hashes  []chunkHash
	keys    []byte      // the ends, concatenated
	limits  []int       // where each end stops in keys
	written []keyFilter // the keys in each chunk's range that were written since the backup
}

// add appends a chunk. end is nil for the last one.
func (x *chunkIndex) add(end []byte, hash chunkHash) {
	x.hashes = append(x.hashes, hash)
	x.written = append(x.written, keyFilter{})
	if end != nil {
		x.keys = append(x.keys, end...)
		x.limits = append(x.limits, len(x.keys))
	}
}

// describes reports whether a backup has the index's chunks. It lacks the last one if that is empty.
func (x *chunkIndex) describes(hashes []chunkHash) bool {
	return slices.Equal(x.hashes, hashes) || len(x.hashes) > 0 && slices.Equal(x.hashes[:len(x.limits)], hashes)
}

// canSkip reports whether chunk i is unchanged, starts at start and is not the last.
func (x *chunkIndex) canSkip(i int, start []byte) bool {
	return i < len(x.limits) && x.written[i] == keyFilter{} && bytes.Equal(x.end(i-1), start)
}

// end returns the key at which chunk i ends and chunk i+1 starts. For -1, that is the empty key.
func (x *chunkIndex) end(i int) []byte {
	switch i {
	case -1:
		return nil
	case 0:
		return x.keys[:x.limits[0]]
	}
	return x.keys[x.limits[i-1]:x.limits[i]]
}

// find returns the chunk whose range holds key.
func (x *chunkIndex) find(key []byte) int {
	return sort.Search(len(x.limits), func(i int) bool { return bytes.Compare(x.end(i), key) > 0 })
}

// markDirty records a write of key or, if end is not empty, of the range [key, end).
func (x *chunkIndex) markDirty(key, end []byte) {
	if len(end) == 0 {
		x.written[x.find(key)].add(key)
		return
	}
	from, to := string(key), string(end)
	for i := x.find(key); ; i++ {
		x.written[i].addRange(from, to)
		if i == len(x.limits) || bytes.Compare(x.end(i), end) >= 0 {
			return
		}
	}
}

// chunkCache lets an incremental backup skip rows that have not changed. It is in memory only. Without it, the
// next backup reads every row, and learns from the journal which have changed.
//
// Invariant: a chunk has the same rows as the store, except for its written keys. Everything that changes rows must
// therefore call noteWrites with Store.mu held, or run inside beginReplace.
type chunkCache struct {
	mu        sync.Mutex
	indexes   map[uint32]*chunkIndex
	sessions  []*chunkSession
	replacing []uint32 // groups that are ingesting a snapshot
}

// chunkSession is one running backup's use of the cache.
type chunkSession struct {
	cache    *chunkCache
	previous map[uint32]*chunkIndex // the indexes at the moment of the backup

	// journals holds the keys written since that moment, for each group whose new index is still being built. A group
	// without an entry gets no new index. Both fields are guarded by cache.mu.
	journals map[uint32][]byte
	size     int
}

// noteWrites invalidates the chunks that the updates change.
func (c *chunkCache) noteWrites(updates []Update) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range updates {
		u := &updates[i]
		if u.Destroy != 0 {
			c.dropLocked(u.Group)
		}
		if index := c.indexes[u.Group]; index != nil {
			for _, op := range u.Ops {
				index.markDirty(op.Key, op.End)
			}
		}
		for _, session := range c.sessions {
			session.recordLocked(u)
		}
	}
}

// beginReplace keeps a group out of the cache until done is called.
func (c *chunkCache) beginReplace(group uint32) (done func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.dropLocked(group)
	c.replacing = append(c.replacing, group)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		i := slices.Index(c.replacing, group)
		c.replacing = slices.Delete(c.replacing, i, i+1)
	}
}

func (c *chunkCache) dropLocked(group uint32) {
	delete(c.indexes, group)
	for _, session := range c.sessions {
		session.takeJournalLocked(group)
	}
}

// openSession starts a backup of groups. The caller holds Store.mu, and creates its iterator before releasing it.
func (c *chunkCache) openSession(groups []uint32) *chunkSession {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &chunkSession{cache: c, previous: map[uint32]*chunkIndex{}, journals: map[uint32][]byte{}}
	for _, group := range groups {
		if index := c.indexes[group]; index != nil {
			frozen := *index
			frozen.written = slices.Clone(index.written)
			s.previous[group] = &frozen
		}
		if !slices.Contains(c.replacing, group) {
			s.journals[group] = nil
		}
	}
	c.sessions = append(c.sessions, s)
	return s
}

// takePrevious returns the index that a group had at the moment of the backup, which may be empty.
func (s *chunkSession) takePrevious(group uint32) *chunkIndex {
	s.cache.mu.Lock()
	defer s.cache.mu.Unlock()
	index := s.previous[group]
	delete(s.previous, group)
	// An ingestion does not hold Store.mu, so it may have come between openSession and the iterator.
	if _, tracked := s.journals[group]; index == nil || !tracked {
		return &chunkIndex{}
	}
	return index
}

func (s *chunkSession) recordLocked(u *Update) {
	journal, ok := s.journals[u.Group]
	if !ok {
		return
	}
	s.size -= len(journal)
	for _, op := range u.Ops {
		journal = appendBytes(appendBytes(journal, op.Key), op.End)
	}
	s.journals[u.Group] = journal
	s.size += len(journal)
	if s.size > maxJournalBytes {
		s.takeJournalLocked(u.Group)
	}
}

func (s *chunkSession) takeJournalLocked(group uint32) (journal []byte, ok bool) {
	journal, ok = s.journals[group]
	delete(s.journals, group)
	s.size -= len(journal)
	return journal, ok
}

// install caches the index that the backup built for a group, and applies the writes made in the meantime.
func (s *chunkSession) install(group uint32, index *chunkIndex) {
	c := s.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	journal, ok := s.takeJournalLocked(group)
	if !ok {
		return
	}
	for d := (packed.Reader{Rest: journal}); len(d.Rest) > 0; {
		index.markDirty(d.Bytes(), d.Bytes())
	}
	if c.indexes == nil {
		c.indexes = map[uint32]*chunkIndex{}
	}
	c.indexes[group] = index
}

func (s *chunkSession) close() {
	c := s.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sessions = slices.DeleteFunc(c.sessions, func(other *chunkSession) bool { return other == s })
}
