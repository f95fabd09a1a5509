//go:build !linux

package netpoll

import "net"

// Handler is notified when its socket may be readable.
type Handler interface{ Readable(ended bool) }

// Poller does nothing on this system: each socket has a reading goroutine.
type Poller struct{}

// New returns a poller that accepts no sockets.
func New() (*Poller, error) { return &Poller{}, nil }

// Close does nothing.
func (*Poller) Close() error { return nil }

// Add always returns false.
func (*Poller) Add(net.Conn, Handler) (bool, error) { return false, nil }

// Remove does nothing.
func (*Poller) Remove(net.Conn) {}

func (*Conn) peek() bool { return true }
