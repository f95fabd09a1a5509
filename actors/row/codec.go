package row

import "muster/actors/row/internal/codec"

// Version is the newest record version that this build writes. It reads all earlier ones too.
const Version = codec.Latest

// Oldest is the oldest that this build can write: that of the minor version before.
const Oldest = 1

// Reads makes this process read versions up to one that no build has yet, as if it were that build: for tests of rolling
// upgrades, before anything else runs.
func Reads(version uint8) { codec.Newest = version }

// Stamp says in the values that they are of a version that this process writes.
func Stamp(writes []Write, written uint8) {
	if written == codec.Base {
		return
	}
	for _, w := range writes {
		if len(w.Value) > 0 {
			w.Value[0] = written
		}
	}
}

// Write is one change of a shard's rows. End not nil: delete all keys in [Key, End); Value nil: delete Key; else put.
type Write struct{ Key, End, Value []byte }

// Put returns a write that sets a row.
func Put(key, value []byte) Write { return Write{Key: key, Value: value} }

// Delete returns a write that removes a row.
func Delete(key []byte) Write { return Write{Key: key} }

// Delete removes a range.
func (r Range) Delete() Write { return Write{Key: r.From, End: r.To} }
