package muster

import (
	"testing"

	"muster/clients/wire"
)

// A generated method retries under one ID, which it does not write to its argument.
func TestCommandsRetryWithOneID(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		m, result := &wire.RoomAdd{Room: "a:b", Users: []string{"bob"}}, make(chan *wire.RoomState)
		go func() {
			state, _ := c.Commands().RoomAdd(t.Context(), m)
			result <- state
		}()
		first := p.read()
		p.send(`{"id":%d,"error":{"code":%d,"retryable":true}}`, first.Id, wire.CodeBusy)
		second := p.read()
		p.send(`{"id":%d,"room.add":{"members":2}}`, second.Id)
		if state := <-result; state.GetMembers() != 2 {
			t.Errorf("got the reply %v", state)
		}
		id := first.GetRoomAdd().GetClientId()
		if id == "" || id != second.GetRoomAdd().GetClientId() || m.ClientId != "" {
			t.Errorf("sent %v and %v, and left the argument as %v", first, second, m)
		}
		c.Close()
		p.end()
	})
}
