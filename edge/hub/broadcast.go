package hub

import "muster/edge/transport/conn"

// Broadcasts are the most expensive output, and they get cheaper by waiting. Their frames are corked, and each flush
// writes to a slice of the sockets. With spare CPU, the next flush follows at once. Without it, other work runs in
// between, and whatever that broadcasts shares the same writes.
const (
	sliceSockets = 32
	maxCorkTime  = 50 // ms after which a socket is written in any case, so that other work cannot starve broadcasts

	// yieldFrom is the backlog from which the hub also gives way to other threads. FlushSoon only gives way to the
	// goroutines of its own thread, and a small node has more threads than CPUs.
	yieldFrom = 4 * sliceSockets
)

// corkedSocket is a socket that has had corked frames since a time in clock ms.
type corkedSocket struct {
	socket *conn.Socket
	since  int64
}

// Broadcast writes shared frames to one socket of an audience. frames may be nil. They keep their order with everything
// else that is written to the socket.
func (o *Output) Broadcast(s *conn.Socket, frames []byte) {
	if s.Cork(frames) {
		o.corked = append(o.corked, corkedSocket{s, o.hub.Now()})
		o.FlushSoon()
	}
}

// uncorkSlice writes to the sockets that have waited longest.
func (o *Output) uncorkSlice(now int64) {
	for n := 0; len(o.corked) > 0 && (n < sliceSockets || now-o.corked[0].since >= maxCorkTime); n++ {
		s := o.corked[0].socket
		o.corked[0], o.corked = corkedSocket{}, o.corked[1:]
		s.Uncork()
	}
	if len(o.corked) > yieldFrom {
		yieldCPU()
	}
}
