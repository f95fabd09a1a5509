package muster

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// maxSignOutAge is the age from which the server rejects a sign-out key.
const maxSignOutAge = 90 * 24 * time.Hour

// SignOut is Client.Bye for a user who has no Client, as after a start without a network. It deletes the user's stored
// commands, and stores the sign-out for CompleteSignOuts or the next Dial. app is "" for the default app.
func SignOut(store QueueStore, app, user string) error {
	if store == nil || !wire.ValidUser(user) {
		return errors.New("muster: SignOut needs a store and a valid user ID")
	}
	id := identity{cmp.Or(app, defaultApp), user}
	return errors.Join(storeSignOut(storedSignOuts{store}, id), clearQueue(storedQueue{store, id}))
}

func storeSignOut(stored storedSignOuts, id identity) error {
	key, err := stored.loadLogin(id)
	if err != nil || key == "" {
		return err
	}
	if err := stored.saveUnconfirmed(key); err != nil {
		return err
	}
	return stored.deleteLogin(id)
}

func clearQueue(stored storedQueue) error {
	err := completeBacklogs(stored) // or they could store a command again
	if err = errors.Join(err, stored.clear()); err != nil {
		return storageError(err)
	}
	return nil
}

// CompleteSignOuts sends the sign-outs in options.Queue that the server has not confirmed, so that their devices stop
// getting push notifications. It needs no token. It retries until none is left or ctx ends.
//
// A connected Client does this by itself, so call it only while no user is signed in.
func CompleteSignOuts(ctx context.Context, url string, options Options) error {
	url = socketURL(url)
	if err := checkURL(url); err != nil {
		return err
	}
	return completeSignOuts(ctx, url, options.fillDefaults())
}

func completeSignOuts(ctx context.Context, url string, o Options) error {
	for n := 0; ; n++ {
		err := sendSignOuts(ctx, url, o)
		if err == nil {
			return nil
		}
		o.Logger.Info("muster: could not complete a sign-out yet", "error", err)
		if !sleep(ctx, o.Backoff.random(n, retryAfter(err)), nil) {
			return errors.Join(ctx.Err(), err)
		}
	}
}

// sendSignOuts sends and deletes the stored sign-outs, until one has to be repeated.
func sendSignOuts(ctx context.Context, url string, o Options) error {
	stored := storedSignOuts{o.Queue}
	unconfirmed, err := stored.loadUnconfirmed()
	if err != nil {
		return err
	}
	for _, one := range unconfirmed {
		if err := one.send(ctx, url, o); err != nil && time.Since(one.At) < maxSignOutAge {
			return err
		}
		if err := stored.deleteUnconfirmed(one.Key); err != nil {
			return err
		}
	}
	return nil
}

// send uses a socket of its own. It returns nil if the server has confirmed the key, or rejected it permanently.
func (s signOut) send(ctx context.Context, url string, o Options) error {
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	conn, err := dialWebSocket(ctx, url, o)
	if err != nil {
		return err
	}
	defer conn.CloseNow()
	age := uint64(max(time.Since(s.At).Milliseconds(), 0)) // the server keeps the push tokens that are younger
	cmd := &wire.Command{Id: 1, AgeMs: &age, Method: &wire.Command_Bye{Bye: &wire.Bye{Key: s.Key}}}
	if err := conn.Write(ctx, websocket.MessageText, cmd.AppendJSON(nil)); err != nil {
		return err
	}
	reply, err := readReply(ctx, conn, cmd.Id)
	if reply.GetError().GetRetryable() {
		return serverError(reply.GetError())
	}
	return err
}

func readReply(ctx context.Context, conn *websocket.Conn, id uint64) (*wire.Reply, error) {
	for {
		_, frame, err := conn.Read(ctx)
		if err != nil {
			return nil, err
		}
		lines, err := wire.ReplyLines(frame)
		if err != nil {
			return nil, err
		}
		for line := range lines {
			reply := new(wire.Reply)
			if wire.Decode(line, reply) == nil && reply.GetId() == id {
				return reply, nil
			}
		}
	}
}
