package profileshost

import (
	"slices"
	"time"

	"muster/actors/link"
	"muster/actors/shard"
	"muster/clients/wire"
)

// queryShown answers which of some users a viewer can see in any of some rooms. Only an occupant's own shard knows
// whether a block hides them, so those who have a sight are listed separately.
func (h *Host) queryShown(q *shard.Query, m *link.ShownUsers, now time.Time) {
	users := slices.Sorted(slices.Values(m.GetUsers()))
	for _, id := range m.GetRooms() {
		k, admitted := q.Key(id), true // anyone may list the occupants of an ephemeral room
		if !q.Holds(k, link.KindRoom) {
			return
		}
		var shown []string
		if wire.ValidRoom(id) {
			shown, admitted = h.chat.Shown(k, m.Viewer, users, now)
		}
		if room := h.occupancy.Room(k); room != nil && admitted {
			for _, user := range users {
				if o, visible := room.Occupant(user); visible && o.Sight == 0 {
					shown = append(shown, user)
				} else if visible && !slices.Contains(q.Answer.ShownUnlessBlocked, user) {
					q.Answer.ShownUnlessBlocked = append(q.Answer.ShownUnlessBlocked, user)
				}
			}
		}
		q.Answer.Shown = append(q.Answer.Shown, shown...)
		if users = slices.DeleteFunc(users, func(u string) bool { return slices.Contains(shown, u) }); len(users) == 0 {
			return
		}
	}
}
