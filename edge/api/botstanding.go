package api

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// A ban or mute in the whole app would not apply to a bot's worker, which has an API key, and rooms do not know of
// either. So each request of a worker checks the bot's standing, and has the room end the lease of a restricted bot.

// checkBotStanding returns a bot's standing. It also returns an error if the bot is banned or muted in the whole app.
func (a *API) checkBotStanding(ctx context.Context, bot string) (*link.Standing, error) {
	standing, err := a.readStanding(ctx, bot, false)
	if restriction := a.pipeline.BotRestriction(standing); restriction != nil {
		err = errorOf(restriction)
	}
	return standing, err
}

// endLeaseIfRestricted ends a lease in the command's room if its bot is restricted. Only the room knows whose it is, so
// all its bots are checked.
func (x *httpCommand) endLeaseIfRestricted(term uint64) error {
	a, ctx := x.api, x.ctx
	room, _, _ := request.Target(x.From.Caller, x.Command)
	get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}}
	r, err := a.newCommand(ctx, request.Caller{}, get).execute()
	if failure, ok := errors.AsType[*Error](err); ok && !failure.Retryable {
		return nil // the worker's command reports that the room has ended
	}
	for _, bot := range r.GetRoomGet().GetWorking() {
		standing, failure := a.checkBotStanding(ctx, bot)
		if failure != nil && standing != nil {
			failure = x.denyLease(bot, term)
		}
		err = cmp.Or(err, failure)
	}
	return err
}

// withoutBannedAskers returns a lease without the questions of users who are banned from the app. If no work is left,
// it ends the lease and returns nil.
func (a *API) withoutBannedAskers(ctx context.Context, lease *wire.BotLease) (*wire.BotLease, error) {
	end := func(release bool) error {
		return a.endLease(ctx, "", &wire.BotDone{Room: lease.Room, Term: lease.Term, Release: release})
	}
	banned := map[string]bool{"": false}
	for _, m := range lease.Messages {
		if _, known := banned[m.From]; known {
			continue
		}
		standing, err := a.readStanding(ctx, m.From, false)
		if err != nil {
			_ = end(true) // otherwise the lease expires
			return nil, err
		}
		banned[m.From] = standing.GetBannedUntil() > a.cfg.Now().UnixMilli()
	}
	isBanned := func(m *wire.RoomMessage) bool { return banned[m.From] }
	if !slices.ContainsFunc(lease.Messages, isBanned) {
		return lease, nil
	}
	rest := proto.CloneOf(lease)
	rest.Messages = slices.DeleteFunc(rest.Messages, isBanned)
	rest.Context = slices.DeleteFunc(rest.Context, isBanned)
	if len(rest.Messages) == 0 && rest.WakeAt == 0 {
		return nil, end(false)
	}
	rest.First, rest.Last = 0, 0
	for _, m := range rest.Messages {
		rest.First = cmp.Or(rest.First, m.Offset)
		rest.Last = m.Offset
	}
	return rest, nil
}

// denyLease ends a lease with the reason denied, if it belongs to a bot. A bot.done with a user means that.
func (x *httpCommand) denyLease(bot string, term uint64) error {
	room, _, _ := request.Target(x.From.Caller, x.Command)
	return x.api.endLease(x.ctx, bot, &wire.BotDone{Room: room, Term: term})
}

func (a *API) endLease(ctx context.Context, user string, done *wire.BotDone) error {
	c := &wire.Command{Method: &wire.Command_BotDone{BotDone: done}}
	_, err := a.newCommand(ctx, request.Caller{User: user}, c).execute()
	return err
}
