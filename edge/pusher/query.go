package pusher

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/edge/request"
)

// attributes are the counts that the info parameter requests.
type attributes struct{ users, subscriptions bool }

func parseInfo(info string) (a attributes, err error) {
	for word := range strings.SplitSeq(info, ",") {
		switch strings.TrimSpace(word) {
		case "":
		case "user_count":
			a.users = true
		case "subscription_count":
			a.subscriptions = true
		default:
			return a, badRequest("info: must be user_count or subscription_count")
		}
	}
	return a, nil
}

// valuesFor returns the requested attributes that apply to a channel.
func (a attributes) valuesFor(name string, c *link.Channel) object {
	switch {
	case a.users && isPresence(name):
		return object{"user_count": c.GetUsers()}
	case a.subscriptions && !isPresence(name):
		return object{"subscription_count": c.GetSubscriptions()}
	}
	return object{}
}

// firstChannel returns the channel in the answer to a single-channel query, or nil.
func firstChannel(d *link.Down) *link.Channel {
	for _, c := range d.GetAnswer().GetChannels() {
		return c
	}
	return nil
}

func (s *Server) query(ctx context.Context, shard uint32, q *link.ChannelQuery) (*link.Down, error) {
	return s.callShard(ctx, func() *link.Up { return request.Channels(app, shard, q) })
}

func (s *Server) listChannels(ctx context.Context, c call) (object, error) {
	prefix := c.query.Get("filter_by_prefix")
	wants, err := parseInfo(c.query.Get("info"))
	switch fault := request.Channel(prefix); {
	case err != nil:
		return nil, err
	case prefix != "" && fault != nil:
		return nil, refused(fault.In("filter_by_prefix"))
	case wants.users && !isPresence(prefix):
		return nil, badRequest("user_count requires filter_by_prefix=presence-")
	}
	var all errgroup.Group
	var answers [link.Shards]*link.Down
	for shard := range answers {
		all.Go(func() (err error) {
			answers[shard], err = s.query(ctx, uint32(shard), &link.ChannelQuery{Prefix: prefix})
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return nil, err
	}
	channels := object{}
	for _, d := range answers {
		if d.GetAnswer().GetMore() {
			return nil, refusal{http.StatusRequestEntityTooLarge, "too many channels; use a longer filter_by_prefix"}
		}
		for _, found := range d.GetAnswer().GetChannels() {
			name, _ := link.ChannelOf(found.Room)
			channels[name] = wants.valuesFor(name, found)
		}
	}
	return object{"channels": channels}, nil
}

func (s *Server) getChannel(ctx context.Context, c call) (object, error) {
	name := c.PathValue("channel")
	wants, err := parseInfo(c.query.Get("info"))
	switch err = cmp.Or(err, refused(request.Channel(name))); {
	case err != nil:
		return nil, err
	case wants.users && !isPresence(name):
		return nil, badRequest("user_count is only available for presence channels")
	case wants.subscriptions && isPresence(name):
		return nil, badRequest("subscription_count is not available for presence channels")
	}
	d, err := s.query(ctx, shardOf(name), &link.ChannelQuery{Room: link.ChannelRoom(name)})
	found := firstChannel(d)
	answer := wants.valuesFor(name, found)
	answer["occupied"] = found.GetUsers()+found.GetSubscriptions() > 0
	return answer, err
}

func (s *Server) listUsers(ctx context.Context, c call) (object, error) {
	name := c.PathValue("channel")
	if request.Channel(name) != nil || !isPresence(name) {
		return nil, badRequest("users are only available for presence channels")
	}
	d, err := s.query(ctx, shardOf(name), &link.ChannelQuery{Room: link.ChannelRoom(name), Members: true})
	users := []object{}
	for _, id := range firstChannel(d).GetMembers() {
		users = append(users, object{"id": id})
	}
	return object{"users": users}, err
}
