package rooms

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// ReportBackground tells the persistent rooms that a session occupies whether its client is in the background, because
// a lobby may then choose another owner. Call it in the socket's home hub.
func (sv *Service) ReportBackground(s *conn.Socket) {
	for _, v := range visitsOf(s).list {
		if (v.occupy || v.offerID != 0) && wire.ValidRoom(v.room) {
			s.ChargeWork(link.WorkPerRoom)
			key := KeyFor(s, v.room)
			sv.hub.Pass(key.Shard(), func() { sv.peers.Of(key.Shard()).updateBackground(s, key) })
		}
	}
}

// updateBackground runs in the room's hub. If its message is lost, the next announcement has the state.
func (sv *Service) updateBackground(s *conn.Socket, key Key) {
	sub := sv.Subscription(sv.Room(key.Shard(), key), s)
	background := s.Is(conn.Inactive)
	if sub == nil || sub.background == background {
		return
	}
	sub.background = background
	m := sub.command(key)
	m.What = &link.RoomCommand_Background{Background: background}
	sv.hub.Notify(key.Shard(), toRoom(m))
}
