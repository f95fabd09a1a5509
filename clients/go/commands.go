package muster

import (
	"context"

	"muster/clients/wire"
)

// Commands has one method for each protocol command, except for those that manage the session. The methods are
// generated from the schema. They take and return the protocol's messages, and do not modify their argument.
//
// Each method retries as its command declares. If the retry needs a ClientId and you set none, the method generates
// one. Prefer the method of [Client] where there is one: for example, only Client.SetClaim restores a claim after a
// reconnect.
type Commands struct{ client *Client }

// Commands returns the protocol's commands as methods.
func (c *Client) Commands() Commands { return Commands{c} }

// userCommands is Commands for an action that counts as user input.
func (c *Client) userCommands() Commands {
	c.input()
	return c.Commands()
}

// send sends a command and returns its reply. It returns a retryable error to the caller.
func (c Commands) send(ctx context.Context, cmd *wire.Command) (*wire.Reply, error) {
	var reply *wire.Reply
	if err := c.client.call(ctx, cmd, func(r *wire.Reply) bool { reply = r; return true }); err != nil {
		return nil, err // a late reply may still be written
	}
	return reply, nil
}

// sendIdempotent sends a command that is safe to repeat, until its outcome is known.
func (c Commands) sendIdempotent(ctx context.Context, cmd *wire.Command) (reply *wire.Reply, err error) {
	err = c.client.retry(ctx, func(ctx context.Context) error {
		reply, err = c.send(ctx, cmd)
		return err
	})
	return reply, err
}

// sendWithID is sendIdempotent for a command that the server deduplicates. id points to the command's ClientId. If
// that is empty, sendWithID waits for a connection and generates it from the server's time.
func (c Commands) sendWithID(ctx context.Context, id *string, cmd *wire.Command) (*wire.Reply, error) {
	if _, err := c.client.live(ctx); err != nil {
		return nil, err
	}
	if *id == "" {
		*id = newID(c.client.serverTime())
	}
	return c.sendIdempotent(ctx, cmd)
}

// errOf drops the reply of a command.
func errOf[R any](_ R, err error) error { return err }
