package muster

import (
	"cmp"
	"context"
	"fmt"

	"muster/clients/wire"
)

// Watch adds users to the view and returns once their state is known or pending. They stay watched across reconnects.
// If the server rejects the request, the users it has not accepted are removed again. Malformed IDs, and users beyond
// the server's limit, do not affect the others. They are listed in the Users field of the returned *Error.
func (c *Client) Watch(ctx context.Context, users ...string) error {
	users, malformed := splitValidUsers(users)
	added, excess := c.withinWatchLimit(c.view.watch(users))
	for len(added) > 0 {
		part := firstChunk(added)
		_, on := c.watchCommand(part)
		next := func() *wire.Command {
			cmd, _ := c.watchCommand(c.view.stillWatched(part))
			return cmd
		}
		if err := c.callWhileBusy(ctx, next, on); err != nil {
			if _, refused := err.(*Error); refused {
				c.view.unwatch(added)
			}
			return err
		}
		added = added[len(part):]
	}
	return cmp.Or(excess, malformed)
}

// withinWatchLimit returns those of some added users who fit into the server's limit. It removes the others from the
// view, and returns an error that lists them.
func (c *Client) withinWatchLimit(added []string) (fitting []string, _ error) {
	limit := int(c.pace.announced().GetWatches())
	over := min(c.view.countBeyond(limit), len(added))
	if over == 0 {
		return added, nil
	}
	e := serverError(wire.CodeLimitExceeded.Error(fmt.Sprintf("a session can watch at most %d users", limit), 0))
	fitting, e.Users = added[:len(added)-over], added[len(added)-over:]
	c.view.unwatch(e.Users)
	return fitting, e
}

// splitValidUsers returns the valid user IDs, and an error that lists the invalid ones, if any.
func splitValidUsers(ids []string) (good []string, _ error) {
	var bad []string
	for _, id := range ids {
		if wire.ValidUser(id) {
			good = append(good, id)
		} else {
			bad = append(bad, id)
		}
	}
	if bad == nil {
		return good, nil
	}
	e := serverError(wire.CodeBadRequest.Error(fmt.Sprintf("%.140q is not a valid user id", bad[0]), 0))
	e.Users = bad
	return good, e
}

// Unwatch removes users from the view immediately, without a Leave in View.Changes. With Options.Contacts, contacts
// stay in the view.
func (c *Client) Unwatch(ctx context.Context, users ...string) (err error) {
	removed := c.view.unwatch(users)
	for len(removed) > 0 {
		part := firstChunk(removed)
		next := func() *wire.Command { return c.unwatchCommand(part) }
		err = cmp.Or(err, c.unsubscribe(ctx, next, c.view.snapshot(nil).applyReply))
		removed = removed[len(part):]
	}
	return err
}

// Query fetches the presence of users once, without watching them, and returns it in the same order. A user whose state
// the cluster cannot determine is Unknown.
func (c *Client) Query(ctx context.Context, users ...string) ([]Presence, error) {
	if err := checkUsers(users); err != nil {
		return nil, err
	}
	answers := make([]Presence, 0, len(users))
	for len(users) > 0 {
		part := firstChunk(users)
		users = users[len(part):]
		known := map[string]Presence{}
		cmd := &wire.Command{Method: &wire.Command_Query{Query: &wire.Query{Users: part}}}
		err := c.call(ctx, cmd, func(r *wire.Reply) bool {
			for _, p := range r.GetQuery().GetPresences() {
				known[p.GetUser()] = presence(p)
			}
			for _, id := range r.GetQuery().GetPending() {
				known[id] = unknown(id)
			}
			return r.GetQuery().GetDone()
		})
		if err != nil {
			return nil, err
		}
		for _, id := range part {
			p, ok := known[id]
			if !ok {
				p = Presence{User: id, State: Offline}
			}
			answers = append(answers, p)
		}
	}
	return answers, nil
}

// SetStatus replaces the user's manual status, or clears it if the state is Online. A status with a TTL of up to 5
// minutes belongs to the session, and the client restores it if the session cannot be resumed. Any other status
// outlives the session.
func (c *Client) SetStatus(ctx context.Context, s Status) error {
	c.recordInput()
	return errOf(c.Commands().Status(ctx, s.command()))
}

// UpdateStatus changes the named parts of the user's manual status, and keeps the others.
func (c *Client) UpdateStatus(ctx context.Context, u StatusUpdate) error {
	return errOf(c.userCommands().StatusUpdate(ctx, &wire.StatusUpdate{
		State: string(u.State), Text: u.Text, Emoji: u.Emoji, TtlMs: uint64(max(u.TTL, 0).Milliseconds()),
		EndInvisible: u.EndInvisible,
	}))
}

// SetInvisible sets whether the user appears offline to everyone else.
func (c *Client) SetInvisible(ctx context.Context, invisible bool) error {
	if invisible {
		return c.SetStatus(ctx, Status{State: Invisible})
	}
	return c.SetStatus(ctx, Status{State: Online})
}

// SetClaim sets the user's status from one source. The claim with the highest priority is shown. A claim that lasts up
// to 5 minutes belongs to the session, and the client restores it if the session cannot be resumed. A longer claim
// outlives the session.
func (c *Client) SetClaim(ctx context.Context, claim Claim) error {
	m, err := claim.message()
	if err != nil {
		return err
	}
	return errOf(c.Commands().Claim(ctx, m))
}

// EndClaim removes a claim.
func (c *Client) EndClaim(ctx context.Context, id string) error {
	return errOf(c.Commands().ClaimEnd(ctx, &wire.ClaimEnd{Id: id}))
}

// SetInactive reports whether the application is in the background. While it is, the server batches presence updates
// and omits typing indicators. Other users do not see this flag.
func (c *Client) SetInactive(ctx context.Context, inactive bool) error {
	c.mu.Lock()
	c.inactive = inactive
	opened := !inactive && c.lastInput.IsZero()
	c.mu.Unlock()
	if opened {
		c.Activity()
	}
	return c.call(ctx, &wire.Command{
		Method: &wire.Command_ClientState{ClientState: &wire.ClientState{Inactive: inactive}},
	}, ignoreReply)
}

func (c *Client) isInactive() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inactive
}

// SetAudience sets the user's privacy rules. Nil rules keep their current value.
func (c *Client) SetAudience(ctx context.Context, a Audience) error {
	return errOf(c.Commands().Audience(ctx, a.message()))
}

// Refresh renews the token immediately by calling Options.TokenFunc.
func (c *Client) Refresh(ctx context.Context) error {
	if !c.renewable() {
		return &Error{
			Code: wire.CodeUnauthorized, Name: wire.CodeUnauthorized.String(), Message: "Refresh needs Options.TokenFunc",
		}
	}
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	token, err := c.fetchToken(ctx)
	if err != nil {
		return err
	}
	s, err := c.awaitSocket(ctx)
	if err != nil {
		return err
	}
	return c.refresh(ctx, s, token)
}
