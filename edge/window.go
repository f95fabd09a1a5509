package edge

import (
	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

// listing asks the hub of a room's shard for a page of who is there.
type listing struct {
	s           *socket
	id          uint64
	room, after string
	limit       uint32
}

func (h *hub) commandWindow(s *socket, c *wire.Command) *request.Fault {
	m := c.GetRoomWindow()
	h.pass(h.roomHub(s, m.Room), &listing{s, c.Id, m.Room, m.After, m.Limit})
	return nil
}

func (h *hub) listHere(m *listing) {
	key := presence.Key{App: m.s.user.key.App, User: m.room}
	n := roomShard(key)
	call := h.expect(n, long, func(d *link.Down) {
		if err := roomError(d); err != nil {
			m.s.send(&wire.Reply{Id: m.id, Body: &wire.Reply_Error{Error: err}})
			return
		}
		r := h.shards[n].rooms[key]
		if r == nil || d.GetRoom().Mode != wire.ModeMerged {
			r = &roomHere{} // no push builds on the page, so it waits for none
		}
		h.listTo(m.s, r, d, func(found sights) { h.showPage(m, h.seatOf(r, m.s.conn), d, found) })
	})
	up := &link.Up{Body: &link.Up_Room{Room: &link.RoomCommand{
		Call: call, App: key.App, Room: m.room, User: m.s.user.key.User, Conn: m.s.conn,
		What: &link.RoomCommand_List{List: true}, After: m.after, Limit: m.limit,
	}}}
	if !h.up(n, up) {
		h.answered(call, nil)
	}
}

// showPage answers with a page as its user sees it. t is the seat that gets pushes which build on it, or nil.
func (h *hub) showPage(m *listing, t *seat, d *link.Down, found sights) {
	r, user := d.GetRoom(), m.s.user.key.User
	reply := &wire.RoomWindowReply{Room: m.room}
	if !r.Partial {
		var blind uint32
		if t != nil && t.hears() { // as the pushes have it so far, or the next one might not mend the difference
			for other, was := range t.sees {
				found[looked{other, user}] = was.Sight
			}
			blind = t.blind
		}
		list, known := seenBy(user, r.Occupants, found)
		if len(list) == 0 && r.More { // it must not learn the id from which to go on
			m.after = r.Occupants[len(r.Occupants)-1].User
			h.listHere(m)
			return
		}
		if !isLarge(r.Mode) {
			blind = blocked(known)
		}
		list, more := link.Page(list, m.after, m.limit)
		reply.Ver, reply.Mode, reply.Count = []uint64{d.Term, r.Version}, r.Mode, r.Count-min(blind, r.Count)
		reply.Occupants, reply.More = occupantsOf(list), more || r.More
	}
	m.s.reply(&wire.Reply{Id: m.id, Body: &wire.Reply_RoomWindow{RoomWindow: reply}})
}

// isLarge reports a mode in which names are read by pages.
func isLarge(mode string) bool { return mode == wire.ModeMerged || mode == wire.ModeCounted }
