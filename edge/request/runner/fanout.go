package runner

import (
	"cmp"
	"maps"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// AckRooms runs an ack with rooms: it tells each room how far a device has received it. send must pass a message to its
// shard without expecting a response. A lost ack needs no retry, because the room's next leader reports its position.
func (r *Run) AckRooms(from request.Caller, send func(*link.Up)) {
	c := r.Command
	r.gatherAll(request.Prerequisites(from, c), func(responses []*link.Down) {
		for _, at := range c.GetAck().Rooms {
			send(request.RoomAck(from, at, responses[0].GetAnswer().Viewers))
		}
		r.Transport.Finish(request.Of(c).Done(c), nil)
	})
}

// historiesShare is how many replies to histories have the size of one page of history. A client that catches up has
// several in flight, and on a slow line they must all arrive before its timeout.
const historiesShare = 8

// ReadHistories runs the command histories: it reads one page from each room. A room's error goes into its page.
func (r *Run) ReadHistories(from request.Caller) {
	m := r.Command.GetHistories()
	queries := make([]*link.Up, len(m.Rooms))
	for i, at := range m.Rooms {
		page := &wire.History{Room: at.Room, After: &at.After, Limit: m.Limit}
		c := &wire.Command{Method: &wire.Command_History{History: page}}
		queries[i] = request.Of(c).Messages(from, c)[0]
		queries[i].GetAct().Pages = uint32(historiesShare * len(queries))
	}
	r.Transport.Gather(queries, func(responses []*link.Down) {
		all := &wire.HistoriesReply{}
		for i, d := range responses {
			page := d.GetResult().GetReply().GetHistory()
			if err := r.Transport.Refusal(d); err != nil {
				page = &wire.HistoryReply{Room: m.Rooms[i].Room, Error: err}
			}
			all.Pages = append(all.Pages, page)
		}
		r.Transport.Finish(&wire.Reply{Id: r.Command.Id, Body: &wire.Reply_Histories{Histories: all}}, nil)
	})
}

// ReadProfiles runs the command profiles for the backend.
func (r *Run) ReadProfiles(from request.Caller) {
	queries := request.ProfileQueries(from.App, from.User, r.Command.GetProfiles().Users)
	r.gatherAll(queries, func(responses []*link.Down) {
		var found []*wire.Profile
		for _, d := range responses {
			found = append(found, d.GetAnswer().GetProfiles()...)
		}
		r.Transport.Finish(request.ProfilesReply(r.Command, found), nil)
	})
}

// ListConversations runs the command conversations for the backend.
func (r *Run) ListConversations(from request.Caller) {
	r.gatherAll([]*link.Up{request.ListOf(from.App, from.User)}, func(responses []*link.Down) {
		listed, byRoom := request.Listed(responses[0]), map[string]*wire.Conversation{}
		for _, c := range listed {
			byRoom[c.Room] = c
		}
		r.gatherSummaries(from, listed, func(summaries []*wire.Conversation) {
			request.Stand(byRoom, summaries)
			members := len(byRoom)
			maps.DeleteFunc(byRoom, func(_ string, c *wire.Conversation) bool { return c.Epoch == "" }) // unanswered
			page := request.Page(r.Command.GetConversations(), byRoom)
			page.Partial = len(byRoom) < members
			r.Transport.Finish(&wire.Reply{Body: &wire.Reply_Conversations{Conversations: page}}, nil)
		})
	})
}

// gatherSummaries reads the state of a user's conversations from their rooms' shards, which activates no room. A
// shard that does not answer fails the command, unless that allows a partial list.
func (r *Run) gatherSummaries(from request.Caller, listed []*wire.Conversation, then func([]*wire.Conversation)) {
	var byShard [link.Shards]*link.Follow
	var queries []*link.Up
	for _, c := range listed {
		n := link.ShardOf(from.App, link.KindRoom, c.Room)
		if byShard[n] == nil {
			byShard[n] = &link.Follow{App: from.App, User: from.User, Once: true}
			queries = append(queries, &link.Up{Shard: n, Body: &link.Up_Follow{Follow: byShard[n]}})
		}
		byShard[n].Rooms = append(byShard[n].Rooms, c.Room)
	}
	r.Transport.Gather(queries, func(responses []*link.Down) {
		var summaries []*wire.Conversation
		for _, d := range responses {
			f := d.GetFollowing()
			if f.GetPush() == nil && !r.Command.GetConversations().GetPartial() {
				r.Transport.Finish(nil, request.SocketError(cmp.Or(f.GetCode(), link.Code_MOVING), f.GetMessage()))
				return
			}
			summaries = append(summaries, request.Followed(f)...)
		}
		then(summaries)
	})
}
