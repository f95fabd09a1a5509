package api

import (
	"cmp"
	"context"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/internal/release"
)

// A core node of 0.5 does not pass a backend's write on to other shards. While the cluster may have one, the edge node
// writes to each shard itself, and ignores the idempotency key. Delete this file with that level.

func (a *API) atLevel05() bool { return a.cfg.Level != nil && a.cfg.Level() < release.V06 }

func (a *API) setContactAt05(ctx context.Context, c *contactChange) error {
	if c.overLimit != "" {
		return tooManyContacts(c.overLimit)
	}
	setSide := func(c *contactChange, user string) error {
		side := &link.Import{Rows: []*link.ContactRow{c.sideOf(user)}, Add: c.add}
		return a.applyUserCommand(ctx, &link.Act{User: user, What: &link.Act_Import{Import: side}})
	}
	if err := setSide(c, c.owner); err != nil {
		return err
	}
	err := setSide(c, c.other)
	if err != nil && callError(err).Code == uint32(wire.CodeLimitExceeded) { // reached after the dry run
		end := &contactChange{pair: c.pair}
		err = cmp.Or(setSide(end, c.owner), setSide(end, c.other), err)
	}
	return afterWrite(err)
}

func (a *API) eraseAt05(ctx context.Context, erase *link.Act) error {
	if err := a.applyUserCommand(ctx, erase); err != nil {
		return err
	}
	m := &link.Erased{User: erase.User, Messages: erase.Messages}
	errs := make([]error, link.Shards)
	eachShard(allShards, func(shard uint32) {
		_, errs[shard] = a.queryShard(ctx, shard, &link.Ask{What: &link.Ask_Erased{Erased: m}})
	})
	return afterWrite(cmp.Or(errs...))
}

func (a *API) startRemovalAt05(ctx context.Context, in *removalRequest) error {
	if in.Room == "" {
		status := &link.Act{User: in.ID, What: &link.Act_ClearStatus{ClearStatus: true}}
		if err := a.applyUserCommand(ctx, status); err != nil {
			return err
		}
	}
	_, err := a.askRemoval(ctx, in.shards(ctx), &link.Removal{User: in.ID, Room: in.Room})
	return afterWrite(err)
}
