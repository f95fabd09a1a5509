package row

import "muster/actors/row/internal/codec"

// Reads makes this process accept record versions up to a future one, for tests of rolling upgrades. Call it before
// anything else runs.
func Reads(version uint8) { codec.Newest = version }

// Stamp sets the version byte of each value to the record version that is being written.
func Stamp(writes []Write, written uint8) {
	for _, w := range writes {
		if len(w.Value) > 0 {
			w.Value[0] = written
		}
	}
}

// Write is one change of a shard's rows. With End it deletes all keys in [Key, End). Without Value it deletes Key.
// Otherwise it sets Key.
type Write struct{ Key, End, Value []byte }

// Put returns a write that sets a row.
func Put(key, value []byte) Write { return Write{Key: key, Value: value} }

// Delete returns a write that removes a row.
func Delete(key []byte) Write { return Write{Key: key} }

// Delete removes a range.
func (r Range) Delete() Write { return Write{Key: r.From, End: r.To} }
