package edge

import (
	"bytes"
	"encoding/binary"
	"net/http"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/auth"
)

// Sockets may speak another protocol than Muster's own: see package pusher. They are read, written, pinged, limited and
// drained as all others. They need no session, and have places in channels, which are their dialect's business.

// Dialect is such a protocol. It is called in the turn of the shard that is named.
type Dialect interface {
	// Down takes what a core says of a channel by itself.
	Down(*link.Down)
	// Places are all that its sockets hold in a shard, to be announced.
	Places(shard uint32) []*link.RoomCommand
}

// Speaker speaks a dialect with one socket. It is called from any goroutine.
type Speaker interface {
	// Begin comes first.
	Begin(*Conn)
	// Read takes a message of the peer, one at a time. text is not its to keep.
	Read(text []byte)
	// Translate makes frames of what the socket's session is told.
	Translate(*wire.Reply) []byte
	// Farewell is the last frame of a socket that is closed for a reason, and the status of the close frame.
	Farewell(why wire.CloseCode) (frame []byte, status uint16)
	// End says that the socket is gone.
	End(link.Cause)
	// Shards has a bit for each shard that the socket needs.
	Shards() uint64
}

// Speak gives the edge its dialect, before it has a link.
func (e *Edge) Speak(d Dialect) { e.dialect = d }

// Accept takes a WebSocket that speaks the dialect, or refuses it as Handler does.
func (e *Edge) Accept(w http.ResponseWriter, r *http.Request, s Speaker) { e.accept(w, r, s) }

// Conn is a socket as its speaker sees it.
type Conn socket

// ID is what the core knows it by.
func (c *Conn) ID() uint64 { return c.conn }

// Send writes frames that nobody changes any more.
func (c *Conn) Send(frames []byte) { (*socket)(c).write(frames, true) }

// Close ends the socket.
func (c *Conn) Close(why wire.CloseCode) {
	(*socket)(c).close(ending{code: why, cause: link.Cause_SILENCE})
}

// Connect begins a session, as the command does with a token of these claims. It may be called once, within Read.
func (c *Conn) Connect(claims *auth.Claims, m *wire.Connect) {
	(*socket)(c).connect(&wire.Command{Id: 1, Method: &wire.Command_Connect{Connect: m}}, claims)
}

// TextFrame is a message as Send wants it.
func TextFrame(text []byte) []byte {
	return appendFrame(make([]byte, 0, maxHeader+len(text)), opText, text)
}

// Turn is the time in which a hub does nothing else. All that concerns a shard happens in such turns, in order.
type Turn struct {
	hub   *hub
	shard uint32
}

type turnWanted struct {
	shard uint32
	do    func(Turn)
}

// InTurn has something done in a turn of a shard. It does not wait.
func (e *Edge) InTurn(shard uint32, do func(Turn)) { e.hubOf(shard).tell(&turnWanted{shard, do}) }

// Tell sends a message to the shard's core. It is lost if there is none now.
func (t Turn) Tell(m *link.Up) { t.hub.up(t.shard, m) }

// Ask puts a question. answer is called once, in a turn; with nil if the outcome is not known.
func (t Turn) Ask(m *link.Up, answer func(*link.Down)) {
	call := t.hub.expect(t.shard, long, answer)
	if !setCall(m, call) || !t.hub.up(t.shard, m) {
		t.hub.answered(call, nil)
	}
}

// toDialect passes on what is said of a channel, and reports whether it is that.
func (h *hub) toDialect(m *link.Down) bool {
	if h.edge.dialect == nil || m.GetChannelEvent() == nil && !link.IsChannel(m.GetRoomChange().GetRoom()) {
		return false
	}
	h.edge.dialect.Down(m)
	return true
}

// channels adds the places in channels.
func (a *announcement) channels() {
	if a.h.edge.dialect == nil {
		return
	}
	for _, c := range a.h.edge.dialect.Places(a.n) {
		m := a.room(128 + len(c.Room) + len(c.User) + len(c.Session) + len(c.GetEnter().GetInfo()))
		m.Rooms = append(m.Rooms, c)
	}
}

// translated is frames of Muster's protocol in the socket's dialect.
func (s *socket) translated(frames []byte) (out []byte) {
	for len(frames) > 0 {
		frame, text := firstFrame(frames)
		if frames = frames[len(frame):]; frame[0] != opText {
			out = append(out, frame...)
			continue
		}
		for line := range bytes.Lines(text) {
			if r := new(wire.Reply); wire.Decode(bytes.TrimSpace(line), r) == nil {
				out = append(out, s.speaker.Translate(r)...)
			}
		}
	}
	return out
}

// farewell are the last frames of a socket that speaks a dialect.
func (s *socket) farewell(why wire.CloseCode) (last, closing []byte) {
	last, status := s.speaker.Farewell(why)
	return last, appendFrame(nil, opClose, binary.BigEndian.AppendUint16(nil, status))
}

// A dialect is pinged as the WebSocket standard has it.
const opPing, opPong = 0x89, 0x8a

var controlPing = appendFrame(nil, opPing, nil)

// ping is the frame that asks for a sign of life.
func (s *socket) ping() []byte {
	if s.speaker != nil {
		return controlPing
	}
	return pingFrame
}

// tookPong reads a pong, if that is next. The library would wait for a message after it, and keep the goroutine.
func (s *socket) tookPong() bool {
	if s.speaker == nil {
		return false
	}
	if next, err := s.br.Peek(1); err != nil || next[0] != opPong {
		return false
	}
	if _, err := s.skip(); err != nil {
		return false
	}
	s.heard.Store(s.edge.clock())
	s.behaves()
	return true
}

// behaves charges a frame that is no command of Muster's, and closes a socket that sends far too many.
func (s *socket) behaves() bool {
	cfg := &s.edge.cfg
	_, ok := s.limit.hard.take(time.Since(s.edge.start), abuse*cfg.ConnRate, abuse*float64(cfg.ConnBurst))
	if !ok {
		s.close(closeRate)
	}
	return ok
}

// lostFor is for how many ms the socket has been without a shard that it needs, beyond the bound.
func (s *socket) lostFor(lost *[shards]int64) (ms int64) {
	if s.phase() == live {
		ms = lost[s.user.shard]
	}
	if s.speaker != nil {
		for n, needs := 0, s.speaker.Shards(); n < shards; n++ {
			ms = max(ms, lost[n]*int64(needs>>n&1))
		}
	}
	return ms
}
