package muster

import (
	"context"
	"iter"

	"muster/clients/wire"
)

// Commands has one method for each protocol command, except for those that manage the session. The methods are
// generated from the schema. They take and return the protocol's messages, and do not modify their argument.
//
// A command that writes goes through the queue: see [Client.Start]. Other commands are retried if the schema declares
// that to be safe.
type Commands struct{ client *Client }

// Commands returns the protocol's commands as methods.
func (c *Client) Commands() Commands { return Commands{c} }

// userCommands is Commands for an action that counts as user input.
func (c *Client) userCommands() Commands {
	c.recordInput()
	return c.Commands()
}

// send sends a command and returns its reply. Unless the command writes, it returns a retryable error to the caller.
func (c Commands) send(ctx context.Context, cmd *wire.Command) (*wire.Reply, error) {
	if isWrite(cmd) || cmd.GetCast() != nil {
		return c.client.Start(ctx, cmd).Wait()
	}
	var reply *wire.Reply
	if err := c.client.call(ctx, cmd, func(r *wire.Reply) bool { reply = r; return true }); err != nil {
		return nil, err // a late reply can still assign to reply
	}
	return reply, nil
}

// sendIdempotent sends a command that is safe to repeat, until its outcome is known.
func (c Commands) sendIdempotent(ctx context.Context, cmd *wire.Command) (reply *wire.Reply, err error) {
	if isWrite(cmd) {
		return c.client.Start(ctx, cmd).Wait()
	}
	err = c.client.retry(ctx, func(ctx context.Context) error {
		reply, err = c.send(ctx, cmd)
		return err
	})
	return reply, err
}

// sendWithID is sendIdempotent for a command that the server deduplicates. id points to the command's ClientId. If the
// command was sent, sendWithID stores the ID that it used there.
func (c Commands) sendWithID(ctx context.Context, id *string, cmd *wire.Command) (*wire.Reply, error) {
	w := c.client.Start(ctx, cmd)
	reply, err := w.Wait()
	if r := w.snapshot(); r.Sent {
		*id = *idField(r.command)
	}
	return reply, err
}

// requestOnce is callPaced for a command with a single reply.
func (c *Client) requestOnce(ctx context.Context, enter enterFunc, next func() *wire.Command) (*wire.Reply, error) {
	var reply *wire.Reply
	if err := c.callPaced(ctx, enter, next, func(r *wire.Reply) bool { reply = r; return true }); err != nil {
		return nil, err // a late reply can still assign to reply
	}
	return reply, nil
}

// request repeats requestOnce until it succeeds or fails permanently.
func (c *Client) request(ctx context.Context, next func() *wire.Command) (*wire.Reply, error) {
	return c.requestPaced(ctx, c.pace.enter, next)
}

// requestPaced implements request. It calls enter before each transmission to wait for the pacer.
func (c *Client) requestPaced(
	ctx context.Context, enter enterFunc, next func() *wire.Command,
) (reply *wire.Reply, err error) {
	err = c.retry(ctx, func(ctx context.Context) error {
		reply, err = c.requestOnce(ctx, enter, next)
		return err
	})
	return reply, err
}

// paginate iterates over the converted items of all pages, and ends after an error. fetch takes the zero cursor for the
// first page, and returns it after the last. A page before the last can be empty.
func paginate[M, T any, C comparable](
	fetch func(cursor C) (items []M, next C, err error), convert func(M) T,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var cursor, end C
		for {
			items, next, err := fetch(cursor)
			if err != nil {
				yield(*new(T), err)
				return
			}
			for _, m := range items {
				if !yield(convert(m), nil) {
					return
				}
			}
			if cursor = next; cursor == end {
				return
			}
		}
	}
}

// errOf drops the reply of a command.
func errOf[R any](_ R, err error) error { return err }
