package presence

import "slices"

// Fold appends more to one user's records, and drops the records that they replace or delete. The result restores the
// same state. Records that belong to the shard, or that may affect rows outside the list, keep their order. The result
// may share memory with records.
func Fold(records []Record, more ...Record) []Record {
	for _, r := range more {
		to := r.Row()
		records = slices.DeleteFunc(records, func(old Record) bool { return replaces(r, &to, old.Row()) })
		if to.Gone && !Lazy(r) { // a lazy deletion is kept, because its row may still be on disk
			continue
		}
		if d, ok := r.(EntriesDropped); ok && len(records) > 0 {
			last, ok := records[len(records)-1].(EntriesDropped)
			if ok && last.Reason == d.Reason && last.To+1 == d.From {
				records[len(records)-1] = EntriesDropped{last.From, d.To, d.Reason}
				continue
			}
		}
		records = append(records, r)
	}
	return records
}

// replaces reports whether r, whose row is to, makes an earlier record for the row old obsolete.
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
