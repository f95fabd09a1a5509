package shard

import (
	"muster/actors/link"
	"muster/actors/row"
)

// takenRows summarizes the rows that record the transfers which a shard has applied, by source shard.
type takenRows [link.Shards]struct {
	highest row.Floor // of all rows that were stored or proposed
	added   int       // since the last cleanup
	skipped int       // cleanups
}

// A cleanup costs every replica a scan and a write, however few rows it deletes. It therefore waits for this many
// rows, or this many minutes.
const (
	cleanupRows    = 16
	cleanupMinutes = 10
)

func (t *takenRows) load(st *Storage) {
	st.MustScan(row.AllTaken(), func(key, value []byte) bool {
		t.add(&row.Write{Key: key, Value: value})
		return true
	})
}

// add records that a write of any kind is proposed.
func (t *takenRows) add(w *row.Write) {
	source, position, ok := row.ParseTaken(w.Key)
	if !ok || w.Value == nil || source >= link.Shards {
		return
	}
	t[source].added++
	if isHigher(position, t[source].highest) {
		t[source].highest = position
	}
}

// outcome returns the committed outcome of a transfer, if there is one. Most transfers arrive once and in order, and
// those need no read.
func (t *takenRows) outcome(st *Storage, source uint32, position row.Floor) (_ link.Code, known bool) {
	if isHigher(position, t[source].highest) {
		return link.Code_OK, false
	}
	value, known, err := st.GetCommitted(row.TakenKey(source, position.Generation, position.Seq))
	st.shard.Must(err)
	return link.Code(row.DecodeTaken(value)), known
}

// startCleanup reports whether this minute's cleanup should include a source.
func (t *takenRows) startCleanup(source uint32) bool {
	of := &t[source]
	of.skipped++
	if of.added < cleanupRows && of.skipped < cleanupMinutes {
		return false
	}
	of.added = 0
	of.skipped = 0
	return true
}
