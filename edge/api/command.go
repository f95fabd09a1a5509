package api

import (
	"cmp"
	"context"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/feature/catalog"
	"muster/edge/feature/lobby"
	"muster/edge/request"
	"muster/edge/request/runner"
)

// checkCommand fills in the app and the node's settings in from, and the client ID of an idempotency key in c. It
// authorizes and validates the command.
func (a *API) checkCommand(ctx context.Context, from *request.Caller, c *wire.Command) error {
	from.App, from.Subscription = appOf(ctx), a.cfg.Subscription
	from.Level, from.Files = a.cfg.Level, a.cfg.Files
	from.Backend, from.Invisible = true, true // the user may be invisible
	from.Members = a.cfg.Members
	from.Ignored = a.cfg.Ignored
	c.Strict = callerOf(ctx).strict
	line := request.Of(c)
	if err := restrictToServer(ctx, from, c); err != nil {
		return err
	}
	if err := a.applyIdempotencyKey(ctx, from, c); err != nil {
		return err
	}
	if bad := line.Check(*from, c); bad != nil {
		if field, inBody := strings.CutPrefix(bad.Message, line.Name); inBody {
			bad.Message = "body" + field
		}
		return errorOf(bad.Wire())
	}
	if serverOf(ctx) == nil {
		from.ReadAsUser(line)
	}
	return nil
}

// runForResponse runs a command and waits for its outcome. It returns the core node's last response.
func (a *API) runForResponse(ctx context.Context, from request.Caller, c *wire.Command) (*link.Down, error) {
	x := a.runCommand(ctx, from, c)
	return x.last, x.err
}

// sendCommand runs a command as a user or, if user is empty, as the backend itself, and returns its reply.
func (a *API) sendCommand(ctx context.Context, user string, c *wire.Command) (*wire.Reply, error) {
	x := a.runCommand(ctx, request.Caller{User: user}, c)
	return x.reply, x.err
}

func (a *API) runCommand(ctx context.Context, from request.Caller, c *wire.Command) *httpCommand {
	x := &httpCommand{api: a, ctx: ctx, linearizable: from.Linearizable}
	x.Transport, x.Command = x, c
	describeCommand(ctx, from.User, c)
	if x.err = a.checkCommand(ctx, &from, c); x.err == nil {
		x.err = a.enforceBotStanding(ctx, &from, c)
	}
	switch {
	case x.err != nil:
		return x
	case hasUserRights(ctx) && !request.Of(c).IsRead():
		x.relay(from)
	case wire.TermOf(c) != 0 && a.isBot(ctx, from.User): // its standing is already known
		x.Start(from, nil)
	case c.GetRoomList() != nil:
		page, err := catalog.Rooms(a.directory(ctx), from, c.GetRoomList())
		x.Finish(&wire.Reply{Body: &wire.Reply_RoomList{RoomList: page}}, err)
	case c.GetProfiles() != nil:
		x.ReadProfiles(from)
	case lobby.Handles(c):
		(&lobby.Join{Run: &x.Run, From: from, Directory: a.directory(ctx)}).Start()
	case c.GetSearch() != nil:
		x.Transport = httpSearch{x}
		x.Search(from, nil, func() bool { return ctx.Err() == nil })
	case c.GetLobbyTurns() != nil:
		x.Transport = httpSearch{x}
		x.ListTurns(from, nil)
	case c.GetThreadsUnread() != nil:
		x.Transport = httpSearch{x}
		x.ListUnreadThreads(from, nil, func(int) {})
	default:
		if room, _, _ := request.Target(from, c); from.User != "" && request.NeedsBlockers(room, c) {
			from.Standing, _ = a.readStanding(ctx, from.User, false) // without it, notifiers still drop the pushes
		}
		x.Start(from, nil)
	}
	return x
}

// httpCommand is one command of an HTTP request while it runs. It implements runner.Transport by blocking in the
// request's goroutine. If a shard does not respond, it sets err and abandons the run.
type httpCommand struct {
	runner.Run
	api          *API
	ctx          context.Context
	linearizable bool

	last  *link.Down
	reply *wire.Reply
	err   error
}

// call sends one message, and reports whether it got a response.
func (x *httpCommand) call(up *link.Up) bool {
	switch x.last, x.err = x.api.call(x.ctx, up); {
	case x.err != nil && x.linearizable:
		x.err = unconfirmedError()
	case x.err == nil && x.last.GetResult() == nil && x.last.GetAnswer() == nil:
		x.err = unexpectedResponse()
	}
	return x.err == nil
}

// Hold does nothing, because separate HTTP requests have no order.
func (*httpCommand) Hold() {}

func (x *httpCommand) Gather(queries []*link.Up, then func([]*link.Down)) {
	var responses []*link.Down
	for _, up := range queries {
		if !x.call(up) {
			return
		}
		responses = append(responses, x.last)
	}
	then(responses)
}

func (*httpCommand) Offload(work, then func()) {
	work()
	then()
}

func (x *httpCommand) Send() {
	for _, up := range x.Messages {
		if !x.call(up) || !x.Receive(x.last) {
			return
		}
	}
}

func (*httpCommand) Refusal(d *link.Down) *wire.Error { return request.Refusal(d, coreRefusal) }

func (x *httpCommand) Finish(reply *wire.Reply, err *wire.Error) {
	x.reply = reply
	if err != nil {
		x.err = errorOf(err)
	}
}

// httpSearch is the transport of a search, which queries many rooms at a time.
type httpSearch struct{ *httpCommand }

func (x httpSearch) Gather(queries []*link.Up, then func([]*link.Down)) {
	responses, errs := make([]*link.Down, len(queries)), make([]error, len(queries))
	parallel(len(queries), func(i int) { responses[i], errs[i] = x.api.call(x.ctx, queries[i]) })
	if x.err = cmp.Or(errs...); x.err == nil {
		then(responses)
	}
}

// refusalOf returns the error in a core node's response, or nil if it reports success.
func refusalOf(d *link.Down) error {
	if d.GetResult() == nil && d.GetAnswer() == nil {
		return unexpectedResponse()
	}
	if err := request.Refusal(d, coreRefusal); err != nil {
		return errorOf(err)
	}
	return nil
}
