package edge

import (
	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

// contactsChanged tells a user's devices which relations are others now.
func (h *hub) contactsChanged(m *link.ContactsChanged) {
	key := presence.Key{App: m.App, User: m.User}
	u := h.edge.users.get(userShard(key), key)
	if u == nil {
		return
	}
	defer h.refollow(u, m.Rows)
	for rows := request.ContactRows(m.Rows); len(rows) > 0; {
		n := request.Fitting(rows)
		all := newBroadcast(&wire.Push{Contact: rows[:n]})
		rows = rows[n:]
		for _, s := range u.conns() {
			if s.has(isAttached) {
				h.post(s, all.frame())
			}
		}
	}
}
