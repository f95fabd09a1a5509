package schema

// UpdateSeal records that the room's indexes have seen all changes of the log. The seal changes with every entry that
// is appended, trimmed or emptied, and each of those also stores the head.
func (h *Head) UpdateSeal() { h.Seal = h.Offset*0x9E3779B97F4A7C15 + h.Bytes }

// CheckSeal marks all indexes for rebuilding if release 0.2, which updates neither them nor the seal, was the last to
// change the log. A room is migrated only when it is used, so any later data directory can still have such rooms. Call
// it on a head that has just been read.
func (h *Head) CheckSeal() {
	stored := h.Seal
	h.UpdateSeal()
	if h.Seal == stored {
		return
	}
	h.IndexedFrom, h.ReactorsChecked = 0, 0
	if h.Search != nil {
		h.Search.Format = 0
	}
}
