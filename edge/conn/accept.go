package conn

import (
	"net"
	"net/http"
	"strconv"
	"strings"

	"muster/clients/wire"
	"muster/node/nonblock"
)

// Accept upgrades a request to a WebSocket. The caller must have checked the request's origin. speaker is nil for
// Muster's own protocol.
func (srv *Server) Accept(w http.ResponseWriter, r *http.Request, speaker Speaker) {
	if !subprotocolAcceptable(r) {
		why := "none of the requested subprotocols is supported; only " + wire.Subprotocol + " is"
		srv.RejectHandshake(w, http.StatusBadRequest, wire.CodeNotAvailable.Error(why, 0))
		return
	}
	s, busy := srv.NewSocket(r.RemoteAddr)
	if busy != nil {
		srv.RejectHandshake(w, http.StatusServiceUnavailable, busy)
		return
	}
	s.speaker = speaker
	s.Set(defaultGoAgent, strings.HasPrefix(r.UserAgent(), "Go-http-client/"))
	nc, early, err := upgrade(w, r)
	if err != nil {
		srv.Sockets.count.Add(-1)
		return
	}
	srv.limitSendBuffer(nc)
	s.nc.Conn, s.out.raw = nc, nonblock.Of(nc)
	srv.Count.Accepted.Add(1)
	s.Set(polled, len(early) == 0 && srv.poller != nil) // the poller would not report data that came with the handshake
	if s.register() {
		s.startReading(early)
	}
}

// startReading hands the socket to the poller or to a goroutine. It keeps nothing of the HTTP server alive.
func (s *Socket) startReading(early []byte) {
	srv := s.server
	if s.speaker != nil {
		s.speaker.Begin(s)
	}
	srv.wheel.schedule(s, s.connectDeadline())
	if s.Is(polled) {
		if ok, err := srv.poller.Add(&s.nc, s); ok && err == nil {
			return
		}
	}
	go s.readUntilClosed(early)
}

// limitSendBuffer bounds the kernel memory used by a client that does not read.
func (srv *Server) limitSendBuffer(nc net.Conn) {
	if t, ok := nc.(*net.TCPConn); ok {
		t.SetWriteBuffer(srv.cfg.SendBuffer)
	}
}

// RejectHandshake answers a handshake with an error and counts it.
func (srv *Server) RejectHandshake(w http.ResponseWriter, status int, why *wire.Error) {
	srv.Count.Rejected.Add(1)
	WriteError(w, status, why)
}

// WriteError answers an HTTP request with an error in JSON.
func WriteError(w http.ResponseWriter, status int, why *wire.Error) {
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	if why.RetryAfterMs > 0 {
		h.Set("Retry-After", strconv.FormatUint((why.RetryAfterMs+999)/1000, 10))
	}
	w.WriteHeader(status)
	w.Write(append(why.AppendJSON(nil), '\n'))
}
