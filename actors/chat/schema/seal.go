package schema

// UpdateSeal records that the room's indexes have seen all changes of the log. The seal changes with every entry that
// is appended, trimmed or emptied, and each of those also stores the head.
func (h *Head) UpdateSeal() { h.Seal = h.Offset*0x9E3779B97F4A7C15 + h.Bytes }

// CheckSeal marks all indexes for rebuilding if a release without them has changed the log. Such a release preserves
// the indexes and the seal, but updates neither. Call it on a head that has just been read.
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
