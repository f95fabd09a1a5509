package conn

import (
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
)

// The first release of the Go client reads application JSON nested at most 16 levels deep, and drops a line with a
// deeper value, which would stall its outbox. It receives null in place of the deeper parts, because null decodes into
// any type.
const (
	shallowDepth = 16
	minDeepLine  = 4 + shallowDepth + 1 // the least depth of a line with such a value: a presence field in a push
)

// flattenFrames applies flatten to the replies in frames.
func flattenFrames(frames []byte) []byte {
	out, changed := make([]byte, 0, len(frames)), false
	for rest := frames; len(rest) > 0; {
		var frame, text []byte
		frame, text, rest = cutFrame(rest)
		r := new(wire.Reply)
		if frame[0] != opText || wire.Nested(text) < minDeepLine || wire.Decode(text, r) != nil {
			out = append(out, frame...)
			continue
		}
		flatten(r.ProtoReflect())
		out, changed = appendFrame(out, opText, r.AppendJSON(nil)), true
	}
	if !changed {
		return frames
	}
	return out
}

// flatten truncates the application JSON in a message at shallowDepth.
func flatten(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case proto.GetExtension(f.Options(), wire.E_RawJson).(bool):
			if wire.Nested([]byte(v.String())) > shallowDepth {
				m.Set(f, protoreflect.ValueOfString(truncateJSON(v.String(), shallowDepth)))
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

// truncateJSON returns valid JSON text with null in place of the values that are nested deeper than depth.
func truncateJSON(text string, depth int) string {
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
			level++
			if level == depth+1 {
				short.WriteString("null")
			}
		case c == '}', c == ']':
			level--
			if level == depth {
				continue
			}
		}
		if level <= depth {
			short.WriteString(text[from : i+1])
		}
	}
	return short.String()
}
