package conn

import (
	"bytes"

	"muster/actors/link"
	"muster/clients/wire"
)

// Speaker speaks another protocol, a dialect, with one socket; see package pusher. Such a socket is read, written,
// pinged, rate-limited and drained like any other, but it needs no session. The methods are called from any goroutine.
type Speaker interface {
	// Begin is called first.
	Begin(*Socket)
	// Read receives the peer's messages, one at a time. It must not retain text.
	Read(text []byte)
	// Translate converts a reply or push for the socket's session to frames of the dialect.
	Translate(*wire.Reply) []byte
	// Farewell returns the last frame for a socket that is being closed, and the status of the close frame.
	Farewell(why wire.CloseCode) (frame []byte, status uint16)
	// End reports that the socket is gone.
	End(link.Cause)
	// Shards returns a bit for each shard that the socket depends on.
	Shards() uint64
}

// translate converts frames of Muster's protocol to the socket's dialect.
func (s *Socket) translate(frames []byte) (out []byte) {
	for len(frames) > 0 {
		frame, text, rest := cutFrame(frames)
		frames = rest
		if frame[0] != opText {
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
