package muster

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"muster/clients/wire"
)

// Draft is a message to send to a persistent room.
type Draft struct {
	Room    string
	User    string // the recipient of a direct message, instead of Room
	Body    any    // encoded as JSON, up to 16 KiB; a json.RawMessage is sent unchanged
	ReplyTo uint64 // the offset of the message that this one replies to
	// Mentions lists up to 50 members to mention. "room" mentions everyone.
	Mentions []string
	Preview  string    // plain text for conversation lists and notifications; up to 256 characters
	Read     uint64    // marks the room as read up to this offset, like Client.Read
	Open     bool      // starts a streamed message; see Client.Grow
	Due      time.Time // schedules the message for this time; see Client.Scheduled
	// ID is the idempotency key, a UUIDv7 or ULID. Set it to retry a message whose outcome is unknown, for example
	// after a restart. Default: a new ID.
	ID string
}

// Sending tracks a message that Post is sending.
type Sending struct {
	user      string // see Draft
	read, due uint64
	tried     bool          // it may have been stored under its id
	done      chan struct{} // closed when its fate is known
	passed    chan struct{} // closed when that of all before it in the room is known, too

	mu  sync.Mutex
	m   RoomMessage
	err error
}

// Message returns the message for optimistic display. Its offset is 0 until it is stored. Room.Messages later yields it
// with the same ID.
func (s *Sending) Message() RoomMessage {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.m
	if s.user != "" {
		m.Room = wire.DirectRoom(m.From, s.user)
	}
	return m
}

// Done returns a channel that is closed when the message is stored or the client stops trying.
func (s *Sending) Done() <-chan struct{} { return s.done }

// Err returns why sending failed, or nil before Done and on success. Only an *Error that is not Retryable means that
// the message was definitely not stored. After any other error, retry by posting it with the same ID.
func (s *Sending) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// to is the room that it goes to; no id of a user has the separator.
func (s *Sending) to() string { return s.user + " " + s.m.Room }

// end tells what has become of the message.
func (s *Sending) end(err error) {
	s.mu.Lock()
	s.err = err
	s.mu.Unlock()
	close(s.done)
}

// Post queues a message for a persistent room and returns immediately. The client sends it once connected, after
// earlier messages to the same room, and retries idempotently until ctx ends. A rejected message does not block later
// ones.
func (c *Client) Post(ctx context.Context, d Draft) *Sending {
	c.input()
	text, err := rawJSON(d.Body)
	s := &Sending{user: d.User, read: d.Read, due: unixMs(d.Due), tried: d.ID != "", done: make(chan struct{}),
		passed: make(chan struct{})}
	s.m = RoomMessage{
		Room: d.Room, From: c.Session().User, At: c.serverTime(), ID: d.ID, Body: json.RawMessage(text),
		ReplyTo:  d.ReplyTo,
		Mentions: d.Mentions, Preview: d.Preview, Open: d.Open,
	}
	if d.ID == "" {
		s.m.ID = newID(s.m.At)
	}
	switch {
	case err != nil:
		err = fmt.Errorf("muster: invalid body: %w", err)
	case len(text) > wire.MaxBody:
		err = fmt.Errorf("muster: the body is larger than %d bytes", wire.MaxBody)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		err = c.err
	}
	if err != nil {
		s.end(err)
		return s
	}
	before := c.sending[s.to()]
	c.sending[s.to()] = s
	c.helpers.Go(func() { c.sendAfter(ctx, before, s) })
	return s
}

// Send sends a message to a persistent room and returns once it is stored durably. See Post.
func (c *Client) Send(ctx context.Context, room string, body any) (RoomMessage, error) {
	s := c.Post(ctx, Draft{Room: room, Body: body})
	<-s.done
	return s.Message(), s.Err()
}

// sendAfter sends a message when the fate of the one before is known.
func (c *Client) sendAfter(ctx context.Context, before, s *Sending) {
	defer func() {
		c.mu.Lock()
		if c.sending[s.to()] == s {
			delete(c.sending, s.to())
		}
		c.mu.Unlock()
		close(s.passed)
	}()
	if before != nil {
		select {
		case <-before.passed:
		case <-ctx.Done():
			s.end(ctx.Err())
			<-before.passed // those that follow wait for it
			return
		}
	}
	s.end(c.deliver(ctx, s))
}

// An id is good for 24 h. One that was never sent gets another before that.
const idMost = 12 * time.Hour

func (c *Client) deliver(ctx context.Context, s *Sending) error {
	if _, err := c.live(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	if now := c.serverTime(); !s.tried && now.Sub(s.m.At) > idMost {
		s.m.ID = newID(now)
	}
	m := &wire.Send{
		Room: s.m.Room, User: s.user, ClientId: s.m.ID, Body: string(s.m.Body), ReplyTo: s.m.ReplyTo,
		Mentions: s.m.Mentions, Preview: s.m.Preview, Read: s.read, Due: s.due, Open: s.m.Open,
	}
	s.mu.Unlock()
	reply, err := c.Commands().sendIdempotent(ctx, &wire.Command{Method: &wire.Command_Send{Send: m}})
	if err != nil {
		return err
	}
	sent := reply.GetSend()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.m.Position, s.m.At = Position{sent.GetEpoch(), sent.GetOffset()}, instant(sent.GetAt())
	return nil
}
