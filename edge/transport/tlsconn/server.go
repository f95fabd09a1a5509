package tlsconn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"net"
	"runtime"
	"time"

	"muster/internal/nonblock"
)

// errBusy reports that a handshake was dropped because it waited too long for a processor.
var errBusy = errors.New("too many TLS handshakes at once")

// Server runs TLS handshakes on at most half of the processors, rounded up. It is safe for concurrent use.
type Server struct {
	config  *tls.Config
	yielder *yielder
	gate    *gate
}

// NewServer returns a server. The caller must not modify config afterwards.
func NewServer(config *tls.Config) (*Server, error) {
	y, err := newYielder()
	if err != nil {
		return nil, err
	}
	return &Server{config: config, yielder: y, gate: newGate((runtime.GOMAXPROCS(0)+1)/2, y.yield)}, nil
}

// Close frees the server's resources. Connections are not affected.
func (s *Server) Close() { s.yielder.close() }

// Handshake runs the server's side of a handshake. The client has timeout for its first bytes, and as long again for
// the rest. After an error, the caller must close conn.
func (s *Server) Handshake(conn net.Conn, timeout time.Duration) (*Conn, error) {
	raw := nonblock.Of(conn)
	c := &Conn{Conn: conn, in: input{conn: conn, raw: raw}, out: output{conn: conn, raw: raw}}
	c.tls = tls.Server((*transport)(c), s.config)
	h := &handshake{conn: c, gate: s.gate, timeout: timeout}
	defer h.releaseSlot() // also after a panic
	c.in.handshake = h
	_ = conn.SetDeadline(time.Now().Add(timeout))
	c.out.collect()
	err := c.tls.Handshake()
	h.releaseSlot()
	if err = cmp.Or(err, c.out.flush()); err != nil {
		return nil, err
	}
	c.in.handshake = nil
	_ = conn.SetDeadline(time.Time{})
	return c, nil
}

// handshake is the state of a handshake in progress. It holds a slot of the gate while it computes, and never while it
// waits for the client.
type handshake struct {
	conn     *Conn
	gate     *gate
	timeout  time.Duration
	slot     *slot
	admitted bool // it has had a slot
}

// awaitClient sends what the last step has produced, waits for the client's next bytes, and then for a slot.
func (h *handshake) awaitClient(b []byte) (int, error) {
	c := h.conn
	h.releaseSlot()
	if err := c.out.flush(); err != nil {
		return 0, err
	}
	c.out.collect()
	n, err := c.in.await(b)
	if err != nil {
		return 0, err
	}
	if h.admitted {
		h.slot = h.gate.resume()
		return n, nil
	}
	if err := h.admit(); err != nil {
		return 0, err
	}
	return n, nil
}

// admit waits for the first slot. It fails if the client has given up, or probably has.
func (h *handshake) admit() error {
	var queued bool
	if h.slot, queued = h.gate.admit(); h.slot == nil {
		return errBusy
	}
	h.admitted = true
	_ = h.conn.SetDeadline(time.Now().Add(h.timeout))
	err := h.conn.in.fill()
	if err == nil && queued {
		err = h.conn.in.fill() // finds the end of the stream behind the ClientHello
	}
	return err
}

func (h *handshake) releaseSlot() {
	if h.slot != nil {
		h.gate.release(h.slot)
		h.slot = nil
	}
}
