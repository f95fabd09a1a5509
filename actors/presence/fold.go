package presence

import "slices"

// Fold adds records to those of one user and drops what they replace or end: what is
// left restores the same state. What is about rows that may be elsewhere, or of the shard,
// is kept in its order. The result may share memory with records.
func Fold(records []Record, more ...Record) []Record {
	for _, r := range more {
		to := r.Row()
		records = slices.DeleteFunc(records, func(old Record) bool { return replaces(r, &to, old.Row()) })
		if to.Gone && !Lazy(r) { // a lazy one says so of a row on the disk
			continue
		}
		if d, ok := r.(EntriesDropped); ok && len(records) > 0 {
			if last, ok := records[len(records)-1].(EntriesDropped); ok && last.Reason == d.Reason && last.To+1 == d.From {
				records[len(records)-1] = EntriesDropped{last.From, d.To, d.Reason}
				continue
			}
		}
		records = append(records, r)
	}
	return records
}

// replaces reports that after r, which is about one row, a record about an older one says nothing.
func replaces(r Record, to *RecordRow, old RecordRow) bool {
	if old.Kind == 0 {
		return false
	}
	switch r := r.(type) {
	case Erased, Vacated:
		return old.Kind != ofDedupe
	case EntriesDropped:
		return old.Kind == OfEntry && old.Offset >= r.From && old.Offset <= r.To
	case DeviceGone:
		if old.Kind == OfCursor && old.ID == r.Device {
			return true
		}
	}
	return old.Kind == to.Kind && old.ID == to.ID && old.Client == to.Client && old.Offset == to.Offset
}
