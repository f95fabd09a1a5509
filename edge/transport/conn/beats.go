package conn

import "muster/clients/wire"

// A machine that loses power closes no socket, so a client that only listens cannot tell it from a quiet one. Beats
// bound the silence of a working socket. They need no answer, and the server concludes nothing from them.

const (
	// BeatInterval is the longest silence of a foreground socket that has asked for beats, in ms. A beat is one
	// system call of about 25 µs, so this keeps their cost below 10 µs per user and second.
	BeatInterval = 3000
	// largeFrame is the size in bytes above which a frame can take a second on a thin line.
	largeFrame = 4 << 10
)

var beatFrame = PushFrame(&wire.Push{Beat: &wire.Beat{}})

// StartBeats makes the server send beats for the rest of the socket's life.
func (s *Socket) StartBeats() {
	s.Set(wantsBeats, true)
	s.CheckTimers()
}

// runBeat sends a beat if one is due, and returns when the next one is, or 0 if the socket gets none.
func (s *Socket) runBeat(now int64) (next int64) {
	if !s.Is(wantsBeats) || s.Is(Inactive) {
		return 0
	}
	if now >= s.out.lastWrite()+BeatInterval {
		s.out.write(beatFrame, true, now)
	}
	return s.out.lastWrite() + BeatInterval
}

// announceLargeFrames puts a beat with its size ahead of each large frame. A browser shows nothing of a frame until all
// of it has arrived, so its client would take a slow download for silence.
func announceLargeFrames(frames []byte) []byte {
	if len(frames) <= largeFrame {
		return frames
	}
	var out []byte
	copied := 0 // bytes of frames
	for rest := frames; len(rest) > 0; {
		start := len(frames) - len(rest)
		var text []byte
		_, text, rest = cutFrame(rest)
		if len(text) > largeFrame {
			out = append(out, frames[copied:start]...)
			out = append(out, PushFrame(&wire.Push{Beat: &wire.Beat{NextBytes: uint32(len(text))}})...)
			copied = start
		}
	}
	if out == nil {
		return frames
	}
	return append(out, frames[copied:]...)
}
