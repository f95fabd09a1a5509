package pipeline

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// listClosed runs the command conversations with closed, for the rooms that the token allows.
func (x *Execution) listClosed() {
	x.gatherAll([]*link.Up{request.ClosedListOf(x.From.App, x.From.User)}, func(responses []*link.Down) {
		listed := map[string]*wire.Conversation{}
		var rooms []string
		for _, c := range request.Listed(responses[0]) {
			if x.From.Grants.Covers(c.Room) {
				listed[c.Room] = c
				rooms = append(rooms, c.Room)
			}
		}
		x.gatherAll(closedRoomQueries(x.From.Caller, rooms), func(responses []*link.Down) {
			confirmed := map[string]*wire.Conversation{} // the list can lag behind a room
			for _, d := range responses {
				for _, c := range d.GetAnswer().GetClosedRooms() {
					confirmed[c.Room] = listed[c.Room]
				}
				request.Stand(confirmed, d.GetAnswer().GetClosedRooms())
			}
			page := request.Page(x.Command.GetConversations(), confirmed, x.From.Level, x.pipeline.Now())
			reply := &wire.Reply{Id: x.Command.Id, Body: &wire.Reply_Conversations{Conversations: page}}
			x.Transport.Finish(reply, nil)
		})
	})
}

// closedRoomQueries returns one query for each shard that holds some of the rooms.
func closedRoomQueries(from request.Caller, rooms []string) (queries []*link.Up) {
	var byShard [link.Shards]*link.ClosedRooms
	for _, room := range rooms {
		n := link.ShardOf(from.App, link.KindRoom, room)
		if byShard[n] == nil {
			byShard[n] = &link.ClosedRooms{User: from.User}
			ask := &link.Ask{App: from.App, What: &link.Ask_ClosedRooms{ClosedRooms: byShard[n]}}
			queries = append(queries, &link.Up{Shard: n, Body: &link.Up_Ask{Ask: ask}})
		}
		byShard[n].Rooms = append(byShard[n].Rooms, room)
	}
	return queries
}
