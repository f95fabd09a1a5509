package chat

import (
	"slices"
	"strings"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// maxTailBytes is the size above which a streamed message's tail is moved into its entry.
const maxTailBytes = 1 << 10

func init() {
	Register((*wire.Command).GetAppend, Command[*wire.Append]{Access: Participants, Handle: (*Step).handleAppend})
}

// handleAppend adds a chunk to a streamed message. It ignores text that the message already has, so it is idempotent.
// Each chunk is stored before it is published, but only the end of the stream is an entry.
func (s *Step) handleAppend(me *schema.Member, m *wire.Append) kernel.Reply {
	target := s.reader(me).Message(m.Offset)
	if target == nil || !s.In.Backend && target.Message.From != s.In.User {
		return rejectNoMessage("append.offset")
	}
	tail := schema.ReadTail(s.Rows, m.Offset)
	text, private := target.Message.Text+tail.Text, target.PrivateContent(me.Number)
	if private != nil {
		text = private.Text
	}
	// After one private chunk, the peer's text would have a gap, so the stream stays private even if the block ends.
	blocked, _ := s.isBlocked(me)
	onlyFor, isPrivate := target.OnlyFor, private != nil || blocked && target.OnlyFor == ""
	chunk, r := newText(text, m)
	switch open := target.Message.Open; {
	case !open && (chunk != "" || !r.OK()):
		return kernel.Reject(core.Ended, "the message is not open for streaming")
	case !r.OK():
		return r
	case open:
		if r = CanSend(s, me); !r.OK() {
			return r
		}
		tail.At = s.Now
		if !isPrivate {
			tail.Text += chunk
		} else {
			onlyFor = s.In.User
			if chunk != "" {
				content := wholeStream(target, tail)
				content.Text = text + chunk
				s.setPrivateContent(target, content)
			}
		}
		if m.End {
			s.finishStream(target, tail)
		} else {
			s.storeTail(target, tail)
		}
	}
	if chunk != "" && !m.End && !s.room.isRestricted(m.Offset) {
		push := &wire.AppendPush{Room: s.room.id, Offset: m.Offset, At: uint64(len(text)), Text: chunk}
		if p := (&wire.Push{Append: []*wire.AppendPush{push}}); onlyFor == "" {
			s.publish(p)
		} else {
			s.publish(p, onlyFor)
		}
	}
	reply := &wire.AppendReply{Length: uint64(len(text) + len(chunk))}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Append{Append: reply}}}
}

// streamAuthor returns Stream.Author for a stream that the caller opens.
func (s *Step) streamAuthor() uint32 {
	if s.In.Backend {
		return 0
	}
	return s.memberNumber(s.In.User)
}

// canOpenStream reports whether the caller is within the limits on open streams. Users cannot use up the backend's.
func (s *Step) canOpenStream(me *schema.Member) bool {
	ofBackend, ofCaller := 0, 0
	for _, stream := range s.head.Streams {
		switch stream.Author {
		case 0:
			ofBackend++
		case me.Number:
			ofCaller++
		}
	}
	if s.In.Backend {
		return ofBackend < limits.OpenStreams
	}
	return ofCaller < limits.OpenStreams && len(s.head.Streams)-ofBackend < limits.UserStreams
}

// newText returns the part of a chunk that extends the text.
func newText(text string, m *wire.Append) (string, kernel.Reply) {
	if m.At > uint64(len(text)) {
		return "", kernel.Reject(core.Conflict, "append.at: the text has %d bytes", len(text))
	}
	chunk, continues := strings.CutPrefix(m.Text, text[m.At:])
	switch {
	case strings.HasPrefix(text[m.At:], m.Text):
		return "", kernel.Reply{}
	case !continues:
		return "", kernel.Reject(core.Conflict, "append.at: different text is already there; the text has %d bytes",
			len(text))
	case len(text)+len(chunk) > wire.MaxGrown:
		return "", kernel.Reject(core.Limit, "a streamed message can have at most %d bytes", wire.MaxGrown)
	}
	return chunk, kernel.Reply{}
}

func (s *Step) storeTail(e *schema.Entry, tail *schema.StreamTail) {
	if len(tail.Text) > maxTailBytes {
		s.head.Bytes += uint64(len(tail.Text))
		e.Message.Text, tail.Text = e.Message.Text+tail.Text, ""
		s.Write(schema.EntryRow(e.Message.Offset), e)
		s.WriteHead()
	}
	s.Write(schema.TailRow(e.Message.Offset), tail)
}

// finishStream ends a streamed message with an edit that has its whole text.
func (s *Step) finishStream(e *schema.Entry, tail *schema.StreamTail) {
	s.replaceAndLog(s.Member(s.In.User), e, wholeStream(e, tail))
}

// wholeStream returns the edit that gives a streamed message its text so far.
func wholeStream(e *schema.Entry, tail *schema.StreamTail) *wire.RoomMessage {
	m := e.Message
	return &wire.RoomMessage{Edits: m.Offset, Body: m.Body, Preview: m.Preview, Text: m.Text + tail.Text}
}

// closeStream deletes the state of an open stream.
func (s *Step) closeStream(offset uint64) {
	s.head.Streams = slices.DeleteFunc(s.head.Streams, func(open *schema.Stream) bool { return open.Offset == offset })
	s.Write(schema.TailRow(offset), nil)
	s.WriteHead()
}

// expireStreams ends streamed messages that have received no chunk for too long.
func (s *Step) expireStreams() {
	for _, stream := range slices.Clone(s.head.Streams) {
		if stream.EndsAt > s.Now {
			continue
		}
		e, tail := schema.ReadEntry(s.Rows, stream.Offset), schema.ReadTail(s.Rows, stream.Offset)
		switch endsAt := tail.At + limits.StreamSilence.Milliseconds(); {
		case e == nil:
			s.closeStream(stream.Offset)
		case endsAt > s.Now:
			stream.EndsAt = endsAt
			s.WriteHead()
		default:
			s.finishStream(e, tail)
			return // several could exceed one proposal, so the timer fires again for the others
		}
	}
}
