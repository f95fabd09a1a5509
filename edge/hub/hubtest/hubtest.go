// Package hubtest lets a feature's unit tests call it directly, without a core node or a network.
package hubtest

import (
	"time"

	"muster/edge/hub"
	"muster/edge/transport/conn"
)

// NewGroup returns a group with one hub that runs no turns, so that the test can act as that hub. newSocket is as in
// conn.Config, or nil if the feature keeps no state for sockets.
func NewGroup(newSocket func() *conn.Socket) *hub.Group {
	if newSocket == nil {
		newSocket = func() *conn.Socket { return new(conn.Socket) }
	}
	conns, _ := conn.NewServer(conn.Config{ // only the poller can fail
		NoPoller: true, Clock: time.Now, MaxConns: 1e6, AdmitResume: 1e6, Burst: 1, NewSocket: newSocket,
	})
	g := hub.NewGroup(hub.Config{Hubs: 1}, conns)
	g.Close()
	return g
}

// NewSocket adds a socket that nobody reads from.
func NewSocket(g *hub.Group) *conn.Socket {
	s, _ := g.Conns.NewSessionless()
	return s
}
