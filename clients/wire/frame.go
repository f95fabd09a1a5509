package wire

import (
	"bytes"
	"iter"
	"strconv"
)

// PingFrame is the server's ping and the client's response to it.
const PingFrame = "{}"

// IsPing reports whether a frame (or a line) is the empty object.
func IsPing(frame []byte) bool {
	if string(frame) == PingFrame {
		return true
	}
	frame = bytes.Trim(frame, space)
	return len(frame) >= 2 && frame[0] == '{' && frame[len(frame)-1] == '}' &&
		len(bytes.Trim(frame[1:len(frame)-1], space)) == 0
}

const space = " \t\r\n"

// Lines iterates over the non-blank lines of a client's frame without copying them. It returns a *SyntaxError if the
// frame is empty, or has more than MaxFrame bytes or MaxLines lines.
func Lines(frame []byte) (iter.Seq[[]byte], error) { return lines(frame, MaxFrame) }

// ReplyLines is like Lines for a server's frame, which can have up to MaxReply bytes.
func ReplyLines(frame []byte) (iter.Seq[[]byte], error) { return lines(frame, MaxReply) }

func lines(frame []byte, most int) (iter.Seq[[]byte], error) {
	frame, err := checkFrame(frame, most)
	return func(yield func([]byte) bool) { eachLine(frame, yield) }, err
}

func checkFrame(frame []byte, most int) ([]byte, error) {
	if len(frame) > most {
		return nil, &SyntaxError{Offset: most, Reason: "frame larger than " + strconv.Itoa(most>>10) + " KiB"}
	}
	frame = bytes.Trim(frame, space)
	if len(frame) == 0 {
		return nil, &SyntaxError{Reason: "empty frame"}
	}
	if bytes.Count(frame, []byte{'\n'}) >= MaxLines {
		return nil, &SyntaxError{Reason: "more than 64 lines in a frame"}
	}
	return frame, nil
}

func eachLine(rest []byte, yield func([]byte) bool) {
	for len(rest) > 0 {
		line := rest
		if i := bytes.IndexByte(rest, '\n'); i >= 0 {
			line, rest = rest[:i], rest[i+1:]
		} else {
			rest = nil
		}
		if line = bytes.Trim(line, space); len(line) > 0 && !yield(line) {
			return
		}
	}
}

// The parts of a push frame that surround its encoded presences.
const (
	presenceHead = `{"push":{"presence":[`
	presenceTail = `]}}`
	// PresencePushOverhead is the number of bytes that AppendPresencePush adds to its entries, not counting the commas
	// between them.
	PresencePushOverhead = len(presenceHead) + len(presenceTail)
)

// AppendPresencePush appends a push frame with one or more presences that AppendJSON has already encoded. This lets the
// server encode a presence once for many sockets.
func AppendPresencePush(b []byte, entries ...[]byte) []byte {
	b = append(b, presenceHead...)
	for i, e := range entries {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, e...)
	}
	return append(b, presenceTail...)
}
