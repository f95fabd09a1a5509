package api

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// check completes who makes a request, and says what is wrong with it.
func (a *API) check(ctx context.Context, from *request.Caller, c *wire.Command) error {
	from.App, from.AnyUser, from.Subscription = appOf(ctx), a.cfg.AnyUser, a.cfg.Subscription
	from.Backend, from.Invisible = true, true // the user may be
	line := request.Of(c)
	if err := asServer(ctx, from, c); err != nil {
		return err
	}
	if bad := line.Check(*from, c); bad != nil {
		return Fail(bad.Code, bad.Retry, "body%s", strings.TrimPrefix(bad.Message, line.Name))
	}
	return nil
}

// do runs a command for a user as its own client would, and waits until all of it is done. It returns the last thing
// that the core has said.
func (a *API) do(ctx context.Context, from request.Caller, c *wire.Command) (last *link.Down, err error) {
	if err := a.check(ctx, &from, c); err != nil {
		return nil, err
	}
	return a.run(ctx, from, c)
}

// run is do for a command that was checked.
func (a *API) run(ctx context.Context, from request.Caller, c *wire.Command) (last *link.Down, err error) {
	asks := request.Of(c).Asks(from, c)
	for _, up := range append(request.Consents(from, c), asks...) {
		switch last, err = a.call(ctx, up); {
		case err != nil && from.Linearizable:
			return nil, unconfirmed()
		case err != nil:
			return nil, err
		}
		if err := refusalOf(last); err != nil {
			return nil, err
		}
		if !slices.Contains(asks, up) {
			request.Consented(asks[0].GetAct(), last.GetAnswer())
		}
	}
	return last, nil
}

// refusalOf is the error for what a core has refused; nil: it has said yes.
func refusalOf(d *link.Down) error {
	if answer := d.GetAnswer(); answer != nil {
		return coreError(answer.Code, answer.Message)
	}
	if acted := d.GetActed(); acted != nil {
		err := coreError(acted.Code, acted.Message)
		if e, ok := err.(*Error); ok {
			e.Data = Document(request.Present(acted))
			e.RetryAfterMs = cmp.Or(acted.WaitMs, e.RetryAfterMs)
		}
		return err
	}
	return wrongAnswer()
}
