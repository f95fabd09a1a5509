package conn

import (
	"bytes"
	"fmt"
	"math"
	"unicode/utf8"
)

// capUnit is the unit of Session.frameCap, in bytes. It makes the cap fit in that struct's padding.
const capUnit = 256

// The text around the characters of a wire.LinePart.
const (
	partStart   = `{"push":{"part":{"text":"`
	partEnd     = `"}}}`
	lastPartEnd = `","last":true}}}`
)

// SetFrameCap limits the payload of the socket's frames to a number of bytes; 0 means no limit. Call it once, before
// the phase leaves Fresh.
func (s *Socket) SetFrameCap(size uint32) {
	s.Session.frameCap = uint16(min(size/capUnit, math.MaxUint16))
	s.Set(capped, size != 0)
}

func (s *Socket) frameCap() int { return int(s.Session.frameCap) * capUnit }

// splitFrames returns frames whose payloads are at most size bytes. Each line of a larger frame gets a frame of its
// own, or several parts.
func splitFrames(frames []byte, size int) []byte {
	if len(frames) <= size {
		return frames
	}
	out := make([]byte, 0, len(frames))
	for rest := frames; len(rest) > 0; {
		var frame, text []byte
		frame, text, rest = cutFrame(rest)
		if len(text) <= size {
			out = append(out, frame...)
			continue
		}
		for line := range bytes.Lines(text) {
			if line = bytes.TrimSpace(line); len(line) <= size {
				out = appendFrame(out, opText, line)
			} else {
				out = appendParts(out, line, size)
			}
		}
	}
	return out
}

// appendParts appends a line as part pushes of at most size bytes. It never splits a character.
func appendParts(frames, line []byte, size int) []byte {
	const longestCharacter = len(`\u0000`)
	part := make([]byte, 0, size)
	for len(line) > 0 {
		part = append(part[:0], partStart...)
		for len(line) > 0 && len(part)+longestCharacter+len(lastPartEnd) <= size {
			part, line = moveCharacter(part, line)
		}
		if len(line) > 0 {
			part = append(part, partEnd...)
		} else {
			part = append(part, lastPartEnd...)
		}
		frames = appendFrame(frames, opText, part)
	}
	return frames
}

// moveCharacter moves the first character of text to the end of an unfinished JSON string.
func moveCharacter(quoted, text []byte) (_, rest []byte) {
	c, n := utf8.DecodeRune(text)
	switch {
	case c < ' ':
		return fmt.Appendf(quoted, `\u%04x`, c), text[n:]
	case c == '"' || c == '\\':
		quoted = append(quoted, '\\')
	}
	return append(quoted, text[:n]...), text[n:]
}
