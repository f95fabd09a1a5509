package pusher

import (
	"cmp"
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// event is an event that the backend triggers.
type event struct {
	Name, Channel, Info string
	Channels            []string
	Data                json.RawMessage
	Except              string `json:"socket_id"`

	wants attributes
}

// check validates an event, and fills in Channels and wants.
func (e *event) check(maxData int) (err error) {
	if e.Channel != "" {
		e.Channels = append(e.Channels, e.Channel)
	}
	slices.Sort(e.Channels)
	e.Channels = slices.Compact(e.Channels)
	var data *string
	switch {
	case json.Unmarshal(e.Data, &data) != nil || data == nil:
		return badRequest("data: must be a string")
	case len(e.Channels) == 0 || len(e.Channels) > maxTriggered:
		return badRequest("channels: must list 1 to %d channels", maxTriggered)
	case e.Except != "" && !socketID.MatchString(e.Except):
		return badRequest("socket_id: must have the form 123.456")
	}
	e.wants, err = parseInfo(e.Info)
	for _, name := range e.Channels {
		if user, ok := strings.CutPrefix(name, link.UserChannel("")); !ok || !wire.ValidUser(user) {
			err = cmp.Or(refused(request.Channel(name)), err)
		}
	}
	return cmp.Or(refused(request.Event(e.Name, len(*data), maxData)), err)
}

// publish sends an event to one channel, and returns the channel's attributes that the backend requested.
func (s *Server) publish(ctx context.Context, e *event, channel string) (object, error) {
	m := &link.ChannelEvent{
		Room: link.ChannelRoom(channel), Name: e.Name, Data: string(e.Data), Except: e.Except, Id: rand.Uint64() | 1,
	}
	d, err := s.callShard(ctx, func() *link.Up { return request.Trigger(app, m) })
	if err != nil {
		return nil, err
	}
	s.events.WithLabelValues("api").Inc()
	return e.wants.valuesFor(channel, firstChannel(d)), nil
}

func (s *Server) trigger(ctx context.Context, c call) (object, error) {
	var e event
	if err := c.decode("event", &e); err != nil {
		return nil, err
	}
	if err := e.check(s.cfg.MaxEvent); err != nil {
		return nil, err
	}
	var all errgroup.Group
	infos := make([]object, len(e.Channels))
	for i, channel := range e.Channels {
		all.Go(func() (err error) {
			infos[i], err = s.publish(ctx, &e, channel)
			return err
		})
	}
	if err := all.Wait(); err != nil || e.Info == "" {
		return object{}, err
	}
	channels := object{}
	for i, channel := range e.Channels {
		channels[channel] = infos[i]
	}
	return object{"channels": channels}, nil
}

// triggerBatch sends events in order. If any event is invalid, it sends none.
func (s *Server) triggerBatch(ctx context.Context, c call) (_ object, err error) {
	var body struct{ Batch []event }
	if err := c.decode("batch", &body); err != nil {
		return nil, err
	}
	if len(body.Batch) > maxBatch {
		return nil, badRequest("batch: at most %d events are allowed", maxBatch)
	}
	for i := range body.Batch {
		if body.Batch[i].Channels != nil {
			return nil, badRequest("batch: each event must use channel, not channels")
		}
		if err := body.Batch[i].check(s.cfg.MaxEvent); err != nil {
			return nil, err
		}
	}
	infos := make([]object, len(body.Batch))
	for i, e := range body.Batch {
		if infos[i], err = s.publish(ctx, &e, e.Channel); err != nil {
			return nil, err
		}
	}
	if !slices.ContainsFunc(body.Batch, func(e event) bool { return e.Info != "" }) {
		return object{}, nil
	}
	return object{"batch": infos}, nil
}

// terminate ends all sessions of a user.
func (s *Server) terminate(ctx context.Context, c call) (object, error) {
	user := c.PathValue("user")
	if fault := request.User(user); fault != nil {
		return nil, refused(fault.In("user"))
	}
	return object{}, s.kick(ctx, user)
}

func (s *Server) kick(ctx context.Context, user string) error {
	from := s.caller(user)
	_, err := s.callShard(ctx, func() *link.Up { return request.Settled(from) })
	if err == nil {
		_, err = s.callShard(ctx, func() *link.Up { return request.Terminate(from) })
	}
	return err
}
