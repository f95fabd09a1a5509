package muster

import (
	"context"
	"encoding/json"
	"fmt"

	"muster/clients/wire"
)

// Cast is transient data for the current occupants of a room, such as a cursor position or a WebRTC offer. It is not
// stored.
type Cast struct {
	Room string
	From string // the sender, set in OnCast; "" for your backend
	To   string // the only recipient; "" for all occupants
	// Key names the topic in up to 32 bytes. A slow recipient gets only the latest cast for each sender and key.
	Key  string
	Body json.RawMessage // up to 1 KiB, or 8 KiB with To
}

// Cast sends transient data to a room's occupants, who receive it at most once through Options.OnCast.
func (c *Client) Cast(ctx context.Context, m Cast) error {
	body, err := rawJSON(m.Body)
	if err != nil {
		return fmt.Errorf("muster: invalid body: %w", err)
	}
	return errOf(c.Commands().Cast(ctx, &wire.Cast{Room: m.Room, To: m.To, Key: m.Key, Body: body}))
}

// deliverCasts passes received casts to Options.OnCast.
func (c *Client) deliverCasts(list []*wire.CastPush) {
	f := c.o.OnCast
	if f == nil {
		return
	}
	for _, m := range list {
		cast := Cast{Room: m.Room, From: m.From, To: m.To, Key: m.Key, Body: json.RawMessage(m.Body)}
		c.callbacks.run(func() { f(cast) })
	}
}
