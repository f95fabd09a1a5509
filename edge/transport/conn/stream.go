package conn

import (
	"bytes"
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/coder/websocket"

	"muster/actors/link"
	"muster/clients/wire"
)

// Headers of a POST that carries a frame of a stream.
const (
	StreamHeader = "Muster-Stream" // the stream's key
	FrameHeader  = "Muster-Frame"  // the frame's sequence number
)

// A stream that its client closes looks like one whose proxy has died. A client that asks for beats therefore posts
// closeNotice before it closes, and the end of its stream waits up to closeNoticeWait for that.
const (
	closeNotice     = "close"
	closeNoticeWait = time.Second
)

// stream is the transport of a socket whose frames leave as server-sent events and arrive as POST requests. The layers
// above cannot tell it from a WebSocket.
type stream struct {
	net.Conn
	secret string

	reading  sync.Mutex // its holder acts as the socket's reading goroutine
	received uint64     // the number of frames so far

	closedByClient chan struct{} // has a value once closeNotice has arrived
}

// Write receives whole frames, because the sequencer never splits them for a connection without a descriptor.
func (t *stream) Write(frames []byte) (int, error) {
	events, last := framesToEvents(frames)
	_, err := t.Conn.Write(events)
	if last { // the peer cannot answer a close frame
		t.Conn.Close()
	}
	return len(frames), err
}

// framesToEvents returns a message event for each line of a text frame, and a close event for a close frame.
func framesToEvents(frames []byte) (events []byte, last bool) {
	for len(frames) > 0 {
		frame, text, rest := cutFrame(frames)
		frames = rest
		if frame[0] == opClose {
			const form = "event: close\ndata: {\"code\":%d,\"reason\":%q}\n\n"
			return fmt.Appendf(events, form, binary.BigEndian.Uint16(text), text[2:]), true
		}
		for line := range bytes.Lines(text) {
			events = append(append(append(events, "data: "...), bytes.TrimSpace(line)...), "\n\n"...)
		}
	}
	return events, false
}

// OpenStream answers a request with a stream of server-sent events. It hijacks the connection, so that a client that
// does not read is detected as early as on a WebSocket.
func (srv *Server) OpenStream(w http.ResponseWriter, r *http.Request) *wire.Error {
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store, no-transform")
	h.Set("X-Accel-Buffering", "no") // for nginx
	if r.Method == http.MethodHead {
		return nil
	}
	s, busy := srv.NewSocket(r.RemoteAddr)
	if busy != nil {
		srv.Count.Rejected.Add(1)
		return busy
	}
	nc, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		srv.Sockets.count.Add(-1)
		return wire.CodeNotAvailable.Error("streams need HTTP/1.1", 0)
	}
	srv.limitSendBuffer(nc)
	t := &stream{Conn: nc, secret: rand.Text(), closedByClient: make(chan struct{}, 1)}
	s.nc.Conn = t
	t.reading.Lock() // a connect pauses the socket too, and would lose its reply to the Resume below
	defer t.reading.Unlock()
	s.Pause() // until the response header is written
	srv.Count.Accepted.Add(1)
	if !s.register() {
		return nil
	}
	srv.wheel.schedule(s, s.connectDeadline())
	nc.Write(streamPreamble(h, fmt.Sprintf("%d.%s.%s", s.ID, t.secret, url.QueryEscape(srv.cfg.Node))))
	s.Resume()
	go func() {
		_, _ = nc.Read(make([]byte, 1)) // the client sends nothing, so this returns when it disconnects
		s.endLost(CloseReason{Cause: link.Cause_GONE, Broken: t.isBroken(s)})
	}()
	return nil
}

// isBroken reports whether a stream has ended without the notice that its client owes.
func (t *stream) isBroken(s *Socket) bool {
	if !s.Is(wantsBeats) || s.Closing() {
		return false
	}
	select {
	case <-t.closedByClient:
		return false
	case <-time.After(closeNoticeWait):
	case <-s.server.done:
	}
	return true
}

// streamPreamble returns the response header and the first event, which carries the stream's key.
func streamPreamble(h http.Header, key string) []byte {
	b := bytes.NewBufferString("HTTP/1.1 200 OK\r\nConnection: close\r\n")
	h.Write(b)
	io.WriteString(b, "\r\nevent: stream\ndata: ")
	json.NewEncoder(b).Encode(map[string]string{"key": key})
	return append(b.Bytes(), '\n')
}

// ParsePost returns the frame that a user has posted, and the name of the node that holds its stream.
func ParsePost(h http.Header, user UserKey, frame []byte) (m *link.Post, node string, bad *wire.Error) {
	key, _ := url.QueryUnescape(h.Get(StreamHeader))
	id, rest, _ := strings.Cut(key, ".")
	m = &link.Post{App: user.App, User: user.ID, Frame: frame}
	m.Secret, node, _ = strings.Cut(rest, ".")
	m.Conn, _ = strconv.ParseUint(id, 10, 64)
	m.Number, _ = strconv.ParseUint(h.Get(FrameHeader), 10, 64)
	switch {
	case m.Conn == 0 || !utf8.ValidString(key) || node == "":
		bad = wire.CodeBadRequest.Error(StreamHeader+": must be the key from the stream's first event", 0)
	case m.Number == 0:
		bad = wire.CodeBadRequest.Error(FrameHeader+": must be 1 for a stream's first frame, then 2, and so on", 0)
	}
	return m, node, bad
}

// ReceivePost makes a stream on this node read a posted frame. Repeating a frame has no effect.
func (srv *Server) ReceivePost(m *link.Post) *link.Answer {
	ended := &link.Answer{Code: link.Code_ENDED, Message: "the stream does not exist; open a new one"}
	s := srv.Sockets.ByID(m.Conn)
	if s == nil {
		return ended
	}
	t, _ := s.nc.Conn.(*stream)
	if t == nil || subtle.ConstantTimeCompare([]byte(t.secret), []byte(m.Secret)) == 0 {
		return ended
	}
	t.reading.Lock()
	defer t.reading.Unlock()
	switch {
	case s.User != nil && s.User.Key != UserKey{m.App, m.User}:
		return &link.Answer{Code: link.Code_DENIED, Message: "the stream belongs to another user"}
	case string(m.Frame) == closeNotice: // in any order: a closing page cannot wait for its turn
		select {
		case t.closedByClient <- struct{}{}:
		default:
		}
	case m.Number <= t.received:
	case s.Closing():
		return ended
	case m.Number > t.received+1:
		return &link.Answer{Code: link.Code_CONFLICT, Message: fmt.Sprintf("frame %d must be sent first", t.received+1)}
	default:
		t.received++
		s.handleMessage(websocket.MessageText, m.Frame)
	}
	return &link.Answer{}
}
