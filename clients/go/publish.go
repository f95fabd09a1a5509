package muster

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"muster/clients/wire"
)

// Message is a message that Publish sends to a user's outbox.
type Message struct {
	Body        any           // encoded as JSON, up to 16 KiB; a json.RawMessage is sent unchanged
	Class       string        // critical, normal (default), presence
	TTL         time.Duration // 10 s to 30 days; 0: 7 days
	CollapseKey string        // replaces this user's older, unacknowledged entry with the same key; up to 64 bytes
	AnyDevice   bool          // one device's acknowledgment is enough
	// ID is the idempotency key, a UUIDv7 or ULID. Set it to retry an earlier Publish whose outcome is unknown.
	// Default: a new ID based on the server's time.
	ID string
}

// Receipt is the result of Publish.
type Receipt struct {
	ID string    // the message's ID; also set on error if an attempt was made
	At time.Time // when it was stored
}

// replyTimeout is how long to wait for a reply before a command that is safe to repeat is sent again.
const replyTimeout = 15 * time.Second

// Publish sends a message to a user's outbox and returns once it is stored durably. Until then, it retries idempotently
// across reconnects. It fails on a permanent error, on OUTBOX_FULL, or when ctx ends. If ctx ended, the message may
// have been stored: to retry safely, set Message.ID to the receipt's ID.
func (c *Client) Publish(ctx context.Context, user string, m Message) (Receipt, error) {
	if err := checkUsers([]string{user}); err != nil {
		return Receipt{}, err
	}
	body, err := rawJSON(m.Body)
	if err != nil {
		return Receipt{}, fmt.Errorf("muster: invalid body: %w", err)
	}
	if len(body) > wire.MaxBody {
		return Receipt{}, fmt.Errorf("muster: the body is larger than %d bytes", wire.MaxBody)
	}
	if m.Class != "presence" {
		c.recordInput()
	}
	p := &wire.Publish{
		User: user, ClientId: m.ID, Body: body, Class: m.Class, TtlMs: uint64(max(m.TTL, 0).Milliseconds()),
		CollapseKey: m.CollapseKey,
	}
	if m.AnyDevice {
		p.AckMode = "any_device"
	}
	r, err := c.Commands().sendWithID(ctx, &p.ClientId, &wire.Command{Method: &wire.Command_Publish{Publish: p}})
	return Receipt{ID: p.ClientId, At: instant(r.GetPublish().GetAt())}, err
}

// retry calls attempt, with backoff, until it succeeds or fails permanently. One attempt can span several sockets.
func (c *Client) retry(ctx context.Context, attempt func(context.Context) error) error {
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	for n := 0; ; n++ {
		if _, err := c.awaitSocket(ctx); err != nil {
			return err
		}
		err := attempt(ctx)
		if !shouldRetry(ctx, err) {
			return err
		}
		c.o.Logger.Info("muster: retrying", "error", err)
		c.reportIfLasting(n+1, err)
		if !sleep(ctx, c.o.Backoff.random(n, retryAfter(err)), c.closed) {
			return errors.Join(ctx.Err(), c.Err(), err)
		}
	}
}

// lastingFailures is the number of failures in a row after which the application hears of a command that is retried.
const lastingFailures = 5

// reportIfLasting reports the error of a command that keeps failing, unless the server only wants it to wait.
func (c *Client) reportIfLasting(failures int, err error) {
	if failures == lastingFailures && !isBusy(err) && !errors.Is(err, &Error{Code: wire.CodeRateLimited}) {
		c.report(fmt.Errorf("muster: still retrying after %d failures: %w", failures, err))
	}
}

// shouldRetry reports whether to repeat an attempt that failed with err.
func shouldRetry(ctx context.Context, err error) bool {
	if refused, ok := errors.AsType[*Error](err); ok {
		return refused.Retryable && refused.Code != wire.CodeOutboxFull
	}
	return errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil
}

// serverTime estimates the server's clock from the connect reply. It falls back to the local clock.
func (c *Client) serverTime() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.serverClock.IsZero() {
		return time.Now()
	}
	return c.serverClock.Add(time.Since(c.serverClockAt))
}

// newID returns a UUIDv7 with the given timestamp.
func newID(at time.Time) string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	random := binary.BigEndian.Uint16(b[6:])
	binary.BigEndian.PutUint64(b[:], uint64(at.UnixMilli())<<16|uint64(7)<<12|uint64(random&0x0fff))
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[0:4], b[4:6], b[6:8], b[8:10], b[10:])
}
