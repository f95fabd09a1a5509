package muster

import (
	"errors"

	"muster/clients/wire"
)

// replaced reports the end of a socket whose device has connected on another one.
func replaced(err error) bool {
	var closed *CloseError
	return errors.As(err, &closed) && closed.Code == wire.CloseReplaced
}

// stepAside leaves the device to another client that was given the same id. From the next connect on this one is a
// device beside it, as a second tab is, with a session of its own.
func (c *Client) stepAside() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.device, c.session.ID = wire.Beside(c.o.DeviceID), ""
	c.o.Logger.Warn("muster: another client has this DeviceID", "now", c.device)
	if c.outbox != nil {
		c.outbox.estrange()
	}
}
