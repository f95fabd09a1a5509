// Package netpoll reports when sockets are readable, so that an idle socket needs no goroutine.
//
// A goroutine that is parked in a read costs 4 KB of stack and half a KB of bookkeeping, more than everything else that
// an idle session needs. Here one goroutine waits for all sockets. Its epoll descriptor is registered with the Go
// runtime's poller, so waiting blocks no thread. Events are edge-triggered: after an event, the socket's owner must
// read until Conn.Drained reports that nothing is left. That check usually needs no system call.
//
// A connection of package tlsconn is watched through its underlying descriptor. It counts as readable only when it has
// plaintext or an error.
//
// If the system has no epoll, or a connection has no descriptor (an in-memory pipe), Poller.Add returns false. The
// owner then reads in a goroutine as usual.
package netpoll
