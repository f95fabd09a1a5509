package rooms

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// setInfo runs room.enter with info_only, in the room's hub. It does not wait for the leader: if the message is lost,
// the next announcement has the info.
func (sv *Service) setInfo(s *conn.Socket, key Key, c *wire.Command) {
	sub := sv.Subscription(sv.Room(key.Shard(), key), s)
	if sub == nil || !sub.occupy {
		s.Reject(c.Id, wire.CodeConflict.Error("room.enter.info_only: the session does not occupy the room", 0))
		return
	}
	sub.info = c.GetRoomEnter().Info
	sub.infoAt = sv.hub.Conns.ToUnix(sv.hub.Now())
	m := sub.command(key)
	m.What = &link.RoomCommand_Info{Info: sub.info}
	sv.hub.Notify(key.Shard(), toRoom(m))
	s.Reply(&wire.Reply{Id: c.Id, Body: &wire.Reply_RoomEnter{RoomEnter: &wire.RoomEnterReply{Room: key.ID}}})
}
