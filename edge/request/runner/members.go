package runner

import (
	"muster/clients/wire"
	"muster/edge/request"
)

// searchMembers runs room.members with a query. The caller's later commands don't wait for it.
func (r *Run) searchMembers(from request.Caller) {
	var page *wire.RoomMembersReply
	var err *wire.Error
	r.Transport.Offload(func() {
		page, err = from.Members.Search(from, r.Command.GetRoomMembers())
	}, func() {
		r.Transport.Finish(&wire.Reply{Id: r.Command.Id, Body: &wire.Reply_RoomMembers{RoomMembers: page}}, err)
	})
}
