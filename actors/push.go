package actors

import (
	"context"
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
	"muster/clients/wire"
)

// PushEvents returns the reader of events for a push service.
func (n *Node) PushEvents(service string) shard.Consumer {
	// No delivery waits for a checkpoint.
	return shard.Consumer{Node: n.Node, Name: service, SharesReads: true, Urgency: kernel.Soon}
}

// ReviewPush checks whether a stored push event may still go to a device. It returns what may be shown of the event, or
// why it is withdrawn. It fails if the user's shard is not open here.
func (n *Node) ReviewPush(
	ctx context.Context, of *link.Event, e wire.PushEvent, d wire.PushDevice,
) (_ wire.PushEvent, withdrawn string, err error) {
	type verdict struct {
		event     wire.PushEvent
		withdrawn string
		err       error
	}
	result := make(chan verdict, 1)
	n.DoInBackground(link.ShardOf(of.App, link.KindUser, of.User), func(s *shard.Shard, now time.Time) {
		v := verdict{err: shard.ErrNotLeader} // the result if the shard panics
		defer func() { result <- v }()
		why := n.notifiers[s.ID].Review(domain.Key{App: of.App, ID: of.User}, &e, of.At, d, now)
		v = verdict{event: e, withdrawn: why}
	}, func(err error) { result <- verdict{err: err} })
	select {
	case v := <-result:
		return v.event, v.withdrawn, v.err
	case <-ctx.Done():
		return wire.PushEvent{}, "", ctx.Err()
	}
}

// RecordPush adds an attempt to the deliveries that explain shows for a user. at is the time of its event, in Unix ms.
// It does not block.
func (n *Node) RecordPush(app, user string, at int64, d link.PushDelivery) {
	n.Do(link.ShardOf(app, link.KindUser, user), func(s *shard.Shard, _ time.Time) {
		n.notifiers[s.ID].Record(domain.Key{App: app, ID: user}, at, d)
	}, func(error) {})
}

// DropPushToken removes a push token that its service no longer knows, if the user still has it and their shard is open
// here. It does not block, and the request may get lost.
//
// invalidAt is when the service last found the token invalid, in Unix ms, or 0. A later registration is kept.
func (n *Node) DropPushToken(app, user, token string, invalidAt int64) {
	n.Do(link.ShardOf(app, link.KindUser, user), func(s *shard.Shard, now time.Time) {
		n.users[s.ID].Route(nil, app, user, presence.DropToken{Token: token, InvalidAt: invalidAt}, now)
	}, func(error) {})
}
