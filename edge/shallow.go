package edge

import (
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
	"muster/edge/request"
)

// The first release of the Go client reads application JSON that is nested 16 deep, and drops a line with a
// deeper value: an outbox would stand still there. It gets null for what is deeper, which fits whatever a program
// reads into. It is known by the User-Agent of Go itself and by what its connect always says; later ones have a
// User-Agent of their own.

// shallowest is how deep a line is at least that has a value which is too deep: the field of a presence in a push.
const shallowest = 4 + request.ShallowDepth + 1

func bareGo(r *http.Request) bool { return strings.HasPrefix(r.UserAgent(), "Go-http-client/") }

func fromFirstGo(c *wire.Connect) bool {
	const year2001 = 1e12 // its attempts are the time
	return c.Client != "" && c.DeviceId != "" && c.Class != 0 && c.Attempt > year2001
}

// readable is frames as the client can read them.
func (s *socket) readable(frames []byte) []byte {
	if s.speaker != nil {
		return s.translated(frames)
	}
	if !s.has(isShallow) {
		return frames
	}
	out, deep := make([]byte, 0, len(frames)), false
	for rest := frames; len(rest) > 0; {
		frame, text := firstFrame(rest)
		rest = rest[len(frame):]
		r := new(wire.Reply)
		if frame[0] != opText || wire.Nested(text) < shallowest || wire.Decode(text, r) != nil {
			out = append(out, frame...)
			continue
		}
		flatten(r.ProtoReflect())
		out, deep = appendFrame(out, opText, r.AppendJSON(nil)), true
	}
	if !deep {
		return frames
	}
	return out
}

// flatten cuts off application JSON where it is too deep.
func flatten(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case proto.GetExtension(f.Options(), wire.E_RawJson).(bool):
			if wire.Nested([]byte(v.String())) > request.ShallowDepth {
				m.Set(f, protoreflect.ValueOfString(cut(v.String(), request.ShallowDepth)))
			}
		case f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				flatten(v.List().Get(i).Message())
			}
		default:
			flatten(v.Message())
		}
		return true
	})
}

// cut is sound JSON with null for what is nested deeper.
func cut(text string, depth int) string {
	var short strings.Builder
	level, quoted := 0, false
	for i := 0; i < len(text); i++ {
		from, c := i, text[i]
		switch {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{', c == '[':
			if level++; level == depth+1 {
				short.WriteString("null")
			}
		case c == '}', c == ']':
			if level--; level == depth {
				continue
			}
		}
		if level <= depth {
			short.WriteString(text[from : i+1])
		}
	}
	return short.String()
}
