package hub

import (
	"fmt"

	"muster/actors/link"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// Limits on the spans of writes.
const (
	tracedWrites  = 16   // per fan-out, and as many again for sockets with a backlog
	tracedWaiting = 8    // open spans per socket
	tracedSockets = 1024 // sockets with open spans per hub
)

// SocketEnded is the cause with which a span ends when its socket closes.
const SocketEnded = "the socket has ended"

// Fanout is the span of a traced message from a core node on its way to sockets.
type Fanout struct {
	span   *tracing.Span
	writes int
}

// Fanout returns the fan-out of the message of this turn, or nil if it is not traced.
func (o *Output) Fanout() *Fanout { return o.fanout }

// traceFanout starts the span of a traced message that is meant for sockets. The caller must call end.
func (o *Output) traceFanout(m *link.Down) (end func()) {
	if m.GetChange() == nil && m.GetEntries() == nil && m.GetOutbox() == nil {
		return func() {}
	}
	span := o.hub.Group.cfg.Tracer.Continue("fanout", m.Trace)
	if span != nil {
		o.fanout = &Fanout{span: span}
	}
	return func() {
		o.fanout = nil
		span.End("")
	}
}

// TraceWrite starts a span that lasts until the kernel has taken the socket's share of a fan-out. It does nothing if f
// or s is nil.
func (o *Output) TraceWrite(f *Fanout, s *conn.Socket) {
	if f == nil || s == nil {
		return
	}
	open := o.writes[s]
	if f.writes >= 2*tracedWrites || f.writes >= tracedWrites && s.Backlog() == 0 ||
		len(open) >= tracedWaiting || open == nil && len(o.writes) >= tracedSockets {
		return
	}
	f.writes++
	o.writes[s] = append(open, f.span.Child("write").Text("user.id", s.User.Key.ID))
	s.Set(conn.Traced, true)
	if s.Closing() { // a socket that closes later sees the flag and calls AbortWrites
		o.endWrites(s, SocketEnded)
	}
	o.hub.Send(func() { o.checkWrites(s) })
}

// checkWrites ends the spans of a socket that has no output left. Otherwise it runs again when that is written.
func (o *Output) checkWrites(s *conn.Socket) {
	if len(o.writes) > 0 && o.writes[s] != nil && !s.Closing() && o.pending[s.Index] == nil && o.Writable(s) {
		o.endWrites(s, "")
	}
}

func (o *Output) endWrites(s *conn.Socket, cause string) {
	for _, span := range o.writes[s] {
		span.End(cause)
	}
	delete(o.writes, s)
}

func closeCause(code wire.CloseCode) string {
	if code == 0 {
		return SocketEnded
	}
	return fmt.Sprintf("closed with %d: %s", code, code.Reason())
}
