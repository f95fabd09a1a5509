package cataloghost

import (
	"iter"
	"slices"
	"strings"

	"muster/actors/chat"
	"muster/actors/row"
	"muster/clients/wire"
)

// seek returns the ID of an app's first room that has a given length and is not less than from, or else the first ID of
// the next greater length. It returns "" if there is neither. The room may have ended.
func (h *host) seek(app string, length int, from string) string {
	owner, _ := h.shard.Storage.FirstOwner(row.DurableFrom(chat.RoomKind, app, length, from))
	return owner.ID
}

// storedRooms yields the IDs that have a prefix and are not less than from, in order. Keys are ordered by the length of
// the ID first, so it merges one run for each length. That costs two seeks per run and one per room.
func (h *host) storedRooms(app, prefix, from string) iter.Seq[string] {
	return func(yield func(string) bool) {
		var heads []string // the next ID of each run, sorted
		push := func(id string) {
			if strings.HasPrefix(id, prefix) {
				i, _ := slices.BinarySearch(heads, id)
				heads = slices.Insert(heads, i, id)
			}
		}
		for length := max(len(prefix), 1); length <= wire.MaxID; {
			id := h.seek(app, length, from)
			if id == "" {
				break
			}
			length = len(id)
			if id >= from {
				push(id)
				length++
			}
		}
		for len(heads) > 0 && yield(heads[0]) {
			id := heads[0]
			heads = heads[1:]
			if next := h.seek(app, len(id), id+"\x00"); len(next) == len(id) {
				push(next)
			}
		}
	}
}
