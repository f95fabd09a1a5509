package pipeline

import (
	"cmp"
	"maps"
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// AckRooms runs an ack with rooms: it tells each room how far a device has received it. send must pass a message to its
// shard without expecting a response. A lost ack needs no retry, because the room's next leader reports its position.
func (x *Execution) AckRooms(send func(*link.Up)) {
	c := x.Command
	x.gatherAll(request.Prerequisites(x.From.Caller, c), func(responses []*link.Down) {
		for _, at := range c.GetAck().Rooms {
			if x.From.Grants.Covers(at.Room) {
				send(request.RoomAck(x.From.Caller, at, responses[0].GetAnswer().Viewers))
			}
		}
		x.Transport.Finish(request.Of(c).Done(c), nil)
	})
}

// historiesShare is how many replies to histories have the size of one page of history. A client that catches up has
// several in flight, and on a slow line they must all arrive before its timeout.
const historiesShare = 8

// readHistories runs the command histories: it reads one page from each room. A room's error goes into its page.
func (x *Execution) readHistories() {
	m := x.Command.GetHistories()
	all := &wire.HistoriesReply{Pages: make([]*wire.HistoryReply, len(m.Rooms))}
	var queries []*link.Up
	var asked []int // the position of each query's room
	for i, at := range m.Rooms {
		if !x.From.Grants.Covers(at.Room) {
			all.Pages[i] = &wire.HistoryReply{Room: at.Room, Error: request.Uncovered()}
			continue
		}
		page := &wire.History{Room: at.Room, After: &at.After, Limit: m.Limit}
		c := &wire.Command{Method: &wire.Command_History{History: page}}
		up := request.Of(c).Messages(x.From.Caller, c)[0]
		up.GetAct().Pages = uint32(historiesShare * len(m.Rooms))
		queries, asked = append(queries, up), append(asked, i)
	}
	x.Transport.Gather(queries, func(responses []*link.Down) {
		for i, d := range responses {
			page := d.GetResult().GetReply().GetHistory()
			if err := x.Transport.Refusal(d); err != nil {
				page = &wire.HistoryReply{Room: m.Rooms[asked[i]].Room, Error: err}
			}
			all.Pages[asked[i]] = page
		}
		x.Transport.Finish(&wire.Reply{Id: x.Command.Id, Body: &wire.Reply_Histories{Histories: all}}, nil)
	})
}

// readProfiles runs the command profiles for the backend.
func (x *Execution) readProfiles() {
	if !x.From.Grants.SeesAllProfiles() { // only a session can tell who shares a room with its user
		x.Transport.Finish(nil, request.Denied("the token does not allow look-up").Wire())
		return
	}
	queries := request.ProfileQueries(x.From.App, x.From.User, x.Command.GetProfiles().Users)
	x.gatherAll(queries, func(responses []*link.Down) {
		var found []*wire.Profile
		for _, d := range responses {
			found = append(found, d.GetAnswer().GetProfiles()...)
		}
		x.Transport.Finish(request.ProfilesReply(x.Command, found), nil)
	})
}

// listConversations runs the command conversations for the backend.
func (x *Execution) listConversations() {
	if x.Command.GetConversations().After != "" {
		x.ListConversationsAfter(func(int) {})
		return
	}
	x.gatherAll([]*link.Up{request.ListOf(x.From.App, x.From.User)}, func(responses []*link.Down) {
		listed := request.Listed(responses[0])
		listed = slices.DeleteFunc(listed, func(c *wire.Conversation) bool { return !x.From.Grants.Covers(c.Room) })
		x.gatherConversations(listed, func(byRoom map[string]*wire.Conversation, partial bool) {
			page := request.Page(x.Command.GetConversations(), byRoom, x.From.Level, x.pipeline.Now())
			if page.Partial = partial; !partial {
				page.Unread = request.TotalOfKind(x.Command.GetConversations(), byRoom, x.pipeline.Now())
			}
			x.Transport.Finish(&wire.Reply{Body: &wire.Reply_Conversations{Conversations: page}}, nil)
		})
	})
}

// gatherConversations joins the entries of a user's list with the state of their rooms. partial means that some are
// left out because their shards have not answered.
func (x *Execution) gatherConversations(
	listed []*wire.Conversation, then func(byRoom map[string]*wire.Conversation, partial bool),
) {
	byRoom := make(map[string]*wire.Conversation, len(listed))
	for _, c := range listed {
		byRoom[c.Room] = c
	}
	x.gatherSummaries(listed, func(summaries []*wire.Conversation) {
		request.Stand(byRoom, summaries)
		members := len(byRoom)
		maps.DeleteFunc(byRoom, func(_ string, c *wire.Conversation) bool { return c.Epoch == "" }) // unanswered
		then(byRoom, len(byRoom) < members)
	})
}

// gatherSummaries reads the state of a user's conversations from their rooms' shards, which activates no room. A
// shard that does not answer fails the command, unless that allows a partial list.
func (x *Execution) gatherSummaries(listed []*wire.Conversation, then func([]*wire.Conversation)) {
	var byShard [link.Shards]*link.Follow
	var queries []*link.Up
	for _, c := range listed {
		n := link.ShardOf(x.From.App, link.KindRoom, c.Room)
		if byShard[n] == nil {
			byShard[n] = &link.Follow{App: x.From.App, User: x.From.User, Once: true}
			queries = append(queries, &link.Up{Shard: n, Body: &link.Up_Follow{Follow: byShard[n]}})
		}
		byShard[n].Rooms = append(byShard[n].Rooms, c.Room)
	}
	x.Transport.Gather(queries, func(responses []*link.Down) {
		var summaries []*wire.Conversation
		for _, d := range responses {
			f := d.GetFollowing()
			if f.GetPush() == nil && !x.Command.GetConversations().GetPartial() {
				x.Transport.Finish(nil, request.SocketError(cmp.Or(f.GetCode(), link.Code_MOVING), f.GetMessage()))
				return
			}
			summaries = append(summaries, request.Followed(f)...)
		}
		then(summaries)
	})
}
