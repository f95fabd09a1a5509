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
	switch now := a.cfg.Now().UnixMilli(); {
	case standing.GetBannedUntil() > now:
		err = Fail(wire.CodeBanned, 0, "the bot is banned")
	case standing.GetMutedUntil() > now:
		err = Fail(wire.CodePermissionDenied, 0, "the bot is muted")
	}
	return standing, err
}

// enforceBotStanding precedes each command. For a write under a bot's lease, it sets from.Standing.
func (a *API) enforceBotStanding(ctx context.Context, from *request.Caller, c *wire.Command) (err error) {
	if term := cmp.Or(c.GetBotRenew().GetTerm(), c.GetBotDone().GetTerm()); term != 0 {
		room, _, _ := request.Target(*from, c)
		return a.denyIfRestricted(ctx, room, term)
	}
	if wire.TermOf(c) == 0 || !a.isBot(ctx, from.User) {
		return nil
	}
	if from.Standing, err = a.checkBotStanding(ctx, from.User); err != nil && from.Standing != nil {
		room, _, _ := request.Target(*from, c)
		_ = a.denyLease(ctx, room, from.User, wire.TermOf(c)) // if this fails, the next renewal does it
	}
	return err
}

// denyIfRestricted ends a lease if its bot is restricted. Only the room knows whose it is, so all its bots are checked.
func (a *API) denyIfRestricted(ctx context.Context, room string, term uint64) error {
	get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}}
	r, err := a.sendOwnCommand(ctx, "", get)
	if failure, ok := errors.AsType[*Error](err); ok && !failure.Retryable {
		return nil // the worker's command reports that the room has ended
	}
	for _, bot := range r.GetRoomGet().GetWorking() {
		standing, failure := a.checkBotStanding(ctx, bot)
		if failure != nil && standing != nil {
			failure = a.denyLease(ctx, room, bot, term)
		}
		err = cmp.Or(err, failure)
	}
	return err
}

// withoutBannedAskers returns a lease without the questions of users who are banned from the app. If no work is left,
// it ends the lease and returns nil.
func (a *API) withoutBannedAskers(ctx context.Context, lease *wire.BotLease) (*wire.BotLease, error) {
	end := func(release bool) error {
		done := &wire.BotDone{Room: lease.Room, Term: lease.Term, Release: release}
		_, err := a.sendOwnCommand(ctx, "", &wire.Command{Method: &wire.Command_BotDone{BotDone: done}})
		return err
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
func (a *API) denyLease(ctx context.Context, room, bot string, term uint64) error {
	done := &wire.Command{Method: &wire.Command_BotDone{BotDone: &wire.BotDone{Room: room, Term: term}}}
	_, err := a.sendOwnCommand(ctx, bot, done)
	return err
}

// sendOwnCommand runs a command that the request has not asked for, with the backend's rights.
func (a *API) sendOwnCommand(ctx context.Context, user string, c *wire.Command) (*wire.Reply, error) {
	x, from := &httpCommand{api: a, ctx: ctx}, request.Caller{User: user}
	x.Transport, x.Command = x, c
	if x.err = a.checkCommand(ctx, &from, c); x.err == nil {
		x.Start(from, nil)
	}
	return x.reply, x.err
}
