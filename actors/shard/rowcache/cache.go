// Package rowcache keeps the committed rows that a shard has recently read.
//
// A read from the store searches a memtable and several levels. One chat message reads the same few rows of each member
// many times: for their ack, for the room's report, for the push decision and for its review.
//
// The unit of the cache is a row.Family. It leaves out logs and large families.
package rowcache

import (
	"bytes"
	"maps"

	"muster/actors/row"
)

// Reader reads a shard's committed rows.
type Reader interface {
	// GetCommitted reads a row. The caller must not modify the value.
	GetCommitted(key []byte) (value []byte, ok bool, err error)
	// Scan visits rows in key order until visit returns false. The arguments are valid only until it returns.
	Scan(span row.Range, visit func(key, value []byte) bool) error
}

const (
	generationBytes = 256 << 10
	familyOverhead  = 80 // bytes in the map
)

// Cache is a Reader in front of the store. Its owner reports each proposal to Proposed and then to Committed, in order.
// Between the two calls, a read may or may not see a write, as with the store itself. It is not safe for concurrent
// use.
type Cache struct {
	store Reader
	// A family moves to recent when it is used. When that is full, it replaces older.
	recent, older map[string]family
	recentBytes   int
	// deleting is the last uncommitted proposal that deletes a range of rows, or 0. Nothing is added meanwhile, so that
	// the rows of that range are read from the store, where they all disappear at once.
	deleting uint64
}

// New returns an empty cache.
func New(store Reader) *Cache { return &Cache{store: store} }

// Age drops the families that have not been used since the previous call.
func (c *Cache) Age() {
	c.older = c.recent
	c.recent = nil
	c.recentBytes = 0
}

// GetCommitted implements Reader.
func (c *Cache) GetCommitted(key []byte) (value []byte, ok bool, err error) {
	prefix := row.FamilyOf(key)
	if !isCacheable(prefix) {
		return c.store.GetCommitted(key)
	}
	f := c.use(prefix)
	id := key[len(prefix):]
	if value, known := f.get(id); known {
		return value, len(value) > 0, nil
	}
	value, ok, err = c.store.GetCommitted(key)
	if err == nil && c.deleting == 0 && f.coverage == partial {
		c.put(prefix, f.with(id, value))
	}
	return value, ok, err
}

// Scan implements Reader. A scan that starts at the beginning of a family loads all of it.
func (c *Cache) Scan(span row.Range, visit func(key, value []byte) bool) error {
	prefix := span.Family()
	if !isCacheable(prefix) {
		return c.store.Scan(span, visit)
	}
	f := c.use(prefix)
	if f.coverage == partial && c.deleting == 0 && len(span.From) <= len(prefix)+1 {
		var err error
		if f, err = loadFamily(c.store, prefix); err != nil {
			return err
		}
		c.put(prefix, f)
	}
	if f.coverage != complete {
		return c.store.Scan(span, visit)
	}
	key := bytes.Clone(prefix)
	for id, value := range f.all {
		key = append(key[:len(prefix)], id...)
		if bytes.Compare(key, span.From) < 0 {
			continue
		}
		if bytes.Compare(key, span.To) >= 0 || !visit(key, value) {
			break
		}
	}
	return nil
}

// Proposed drops the families in which a proposal deletes a range.
func (c *Cache) Proposed(seq uint64, writes []row.Write) {
	for _, w := range writes {
		if w.End != nil && c.dropRange(row.Range{From: w.Key, To: w.End}) {
			c.deleting = seq
		}
	}
}

// dropRange reports whether the range can contain cacheable rows.
func (c *Cache) dropRange(span row.Range) bool {
	if prefix := span.Family(); prefix != nil {
		delete(c.recent, string(prefix))
		delete(c.older, string(prefix))
		return isCacheable(prefix)
	}
	if !span.HasFamilies() {
		return false
	}
	first := row.FamilyOf(span.From)
	overlaps := func(prefix string, _ family) bool {
		return prefix == string(first) || string(span.From) <= prefix && prefix < string(span.To)
	}
	maps.DeleteFunc(c.recent, overlaps)
	maps.DeleteFunc(c.older, overlaps)
	return true
}

// Committed applies a proposal's writes to the families in the cache.
func (c *Cache) Committed(seq uint64, writes []row.Write) {
	for _, w := range writes {
		prefix := row.FamilyOf(w.Key)
		if w.End != nil || !isCacheable(prefix) {
			continue
		}
		f := c.use(prefix)
		id := w.Key[len(prefix):]
		if _, known := f.get(id); known {
			c.put(prefix, f.with(id, w.Value))
		}
	}
	if seq >= c.deleting {
		c.deleting = 0
	}
}

func isCacheable(prefix row.Family) bool { return prefix != nil && !prefix.Numbered() }

// use returns what is known of a family, and keeps it from aging.
func (c *Cache) use(prefix row.Family) family {
	f, ok := c.recent[string(prefix)]
	if ok {
		return f
	}
	if f, ok = c.older[string(prefix)]; ok {
		delete(c.older, string(prefix))
		c.put(prefix, f)
	}
	return f
}

func (c *Cache) put(prefix row.Family, f family) {
	if c.recent == nil {
		c.recent = map[string]family{}
	}
	old, replaces := c.recent[string(prefix)]
	if !replaces {
		c.recentBytes += familyOverhead + len(prefix)
	}
	c.recentBytes += len(f.rows) - len(old.rows)
	c.recent[string(prefix)] = f
	if c.recentBytes > generationBytes {
		c.Age()
	}
}
