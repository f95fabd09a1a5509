package persistence

import (
	"bytes"
	"slices"

	"muster/persistence/packed"
)

// journalMark is the point in a group's history at which a backup captured it.
type journalMark struct {
	LogPosition
	At      int64  `json:"at"`      // the shard time
	Replica uint64 `json:"replica"` // that was read
}

func markOf(s *State) journalMark {
	return journalMark{LogPosition: LogPosition{s.Generation, s.Applied}, At: s.At, Replica: s.Replica}
}

// journalRecord holds the keys that the entries (from, to] of a group wrote.
type journalRecord struct {
	generation   uint64
	from, to     uint64
	fromAt, toAt int64
	keys         []byte
}

// readJournal returns the records of each group that are newer than its mark, oldest first.
func (s *Store) readJournal(marks map[uint32]journalMark) map[uint32][]journalRecord {
	records := map[uint32][]journalRecord{}
	for _, name := range []string{oldJournalFile, journalFile} {
		file, _ := readWhole(s.fs, s.path(name)) // the records then have a gap
		for frame := range eachFrame(file) {
			for d := (packed.Reader{Rest: frame.records}); len(d.Rest) > 0; {
				group := uint32(d.Uvarint())
				r := journalRecord{
					generation: d.Uvarint(), from: d.Uvarint(), fromAt: int64(d.Uvarint()),
					to: d.Uvarint(), toAt: int64(d.Uvarint()), keys: d.Bytes(),
				}
				if mark := marks[group]; !d.Bad && r.generation == mark.Generation && r.to > mark.Applied {
					records[group] = append(records[group], r)
				}
			}
		}
	}
	return records
}

// continues reports whether the record's entries directly follow a backup. The times and the replica reveal a disk that
// was rolled back, and then reached the same indexes with other entries.
func (r *journalRecord) continues(base journalMark, replica uint64) bool {
	if r.from == base.Applied {
		return r.fromAt == base.At
	}
	// Only another replica can have been between the entries that this one applied together.
	return replica != base.Replica && r.from < base.Applied && r.fromAt <= base.At && base.At <= r.toAt
}

// writtenKeys is a superset of the keys that were written to a group since a backup.
type writtenKeys struct {
	keys   [][]byte // sorted
	ranges []Op
}

// keysBetween returns the keys written between two marks, or nil if the records don't cover all of those entries.
func keysBetween(base, now journalMark, records []journalRecord) *writtenKeys {
	if base.Generation != now.Generation || len(records) == 0 || !records[0].continues(base, now.Replica) {
		return nil
	}
	written := &writtenKeys{}
	covered := base.Applied
	for _, r := range records {
		if covered >= now.Applied || r.from > covered {
			break
		}
		covered = max(covered, r.to) // entries are applied again after a crash
		written.add(r.keys)
	}
	if covered < now.Applied {
		return nil
	}
	slices.SortFunc(written.keys, bytes.Compare)
	return written
}

func (w *writtenKeys) add(encoded []byte) {
	for d := (packed.Reader{Rest: encoded}); len(d.Rest) > 0; {
		key := d.Bytes()
		if end := d.Bytes(); len(end) > 0 {
			w.ranges = append(w.ranges, Op{Key: key, End: end})
		} else {
			w.keys = append(w.keys, key)
		}
	}
}

// filter returns those of the keys that are in [first, last].
func (w *writtenKeys) filter(first, last []byte) (f keyFilter) {
	i, _ := slices.BinarySearchFunc(w.keys, first, bytes.Compare)
	for ; i < len(w.keys) && bytes.Compare(w.keys[i], last) <= 0; i++ {
		f.add(w.keys[i])
	}
	for _, r := range w.ranges {
		if bytes.Compare(r.Key, last) <= 0 && bytes.Compare(r.End, first) > 0 {
			f.addRange(string(r.Key), string(r.End))
		}
	}
	return f
}
