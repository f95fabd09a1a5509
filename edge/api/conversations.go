package api

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

type conversationsRequest struct {
	UserPath
	Before uint64 `query:"before" doc:"Return only conversations whose last activity was before this time, in Unix milliseconds. For the next page, pass the at value of the last conversation that you have."`
	Limit  uint32 `query:"limit" maximum:"100" default:"100" doc:"The number of conversations in a page."`
}

// conversations asks the user's list, and then the rooms how they stand.
func (a *API) conversations(
	ctx context.Context, in *conversationsRequest,
) (out reply[wire.ConversationsReply, *wire.ConversationsReply], err error) {
	app := appOf(ctx)
	down, err := a.call(ctx, request.ListOf(app, in.ID))
	if err == nil {
		err = refusalOf(down)
	}
	if err != nil {
		return out, err
	}
	all, rooms := map[string]*wire.Conversation{}, map[uint32][]string{}
	for _, c := range request.Listed(down) {
		n := link.ShardOf(app, link.KindRoom, c.Room)
		all[c.Room], rooms[n] = c, append(rooms[n], c.Room)
	}
	var mu sync.Mutex
	eachShard(slices.Collect(maps.Keys(rooms)), func(n uint32) {
		down, failed := a.call(ctx, &link.Up{
			Shard: n, Body: &link.Up_Follow{Follow: &link.Follow{App: app, User: in.ID, Rooms: rooms[n], Once: true}},
		})
		mu.Lock()
		defer mu.Unlock()
		f := down.GetFollowing()
		request.Stand(all, request.Followed(f))
		err = cmp.Or(err, failed, coreError(f.GetCode(), f.GetMessage()))
	})
	out.of = request.Page(&wire.Conversations{Before: in.Before, Limit: in.Limit}, all)
	return out, err
}
