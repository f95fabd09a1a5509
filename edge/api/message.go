package api

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-faster/jx"
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// spoken is a message of the protocol.
type spoken[T any] interface {
	*T
	wire.Message
	proto.Message
}

// reply is a message of the protocol as the body of an answer: what clients get on their sockets.
type reply[T any, M spoken[T]] struct{ of M }

// MarshalJSON implements json.Marshaler.
func (r reply[T, M]) MarshalJSON() ([]byte, error) { return r.of.AppendJSON(nil), nil }

// Schema implements huma.SchemaProvider.
func (reply[T, M]) Schema(r huma.Registry) *huma.Schema { return component(r, nameOf(M(new(T)))) }

// command is a message of the protocol as the body of a request: what clients send.
type command[T any, M spoken[T]] struct{ of M }

// UnmarshalJSON implements json.Unmarshaler.
func (c *command[T, M]) UnmarshalJSON(b []byte) error {
	c.of = new(T)
	var lower jx.Encoder
	if err := schemaNamed(c.of).lowerNames(&lower, jx.DecodeBytes(b)); err == nil {
		b = lower.Bytes()
	} // else Decode says better what is wrong
	return wire.Decode(b, c.of)
}

// message returns the decoded message, or an empty one if the request had no body.
func (c *command[T, M]) message() M {
	if c == nil || c.of == nil {
		return new(T)
	}
	return c.of
}

// lowerNames copies a value with the names of its fields in lower case, but for those in the application's own JSON.
// The schema takes them in any case, as it does in all calls, and the protocol would pass over them.
func (m *messageSchema) lowerNames(to *jx.Encoder, from *jx.Decoder) error {
	if m != nil && m.Message != "" {
		m = messageSchemas()[m.Message]
	}
	if m == nil || m.Properties == nil || from.Next() != jx.Object {
		value, err := from.Raw()
		to.Raw(value)
		return err
	}
	to.ObjStart()
	defer to.ObjEnd()
	return from.Obj(func(from *jx.Decoder, name string) error {
		name = strings.ToLower(name)
		to.FieldStart(name)
		return m.Properties[name].lowerNames(to, from)
	})
}

// Schema implements huma.SchemaProvider.
func (command[T, M]) Schema(huma.Registry) *huma.Schema { return schemaNamed(M(new(T))).schema(nil) }

// inRoom is a command for the room in the path.
type inRoom[T any, M spoken[T]] struct{ command[T, M] }

// Schema implements huma.SchemaProvider.
func (inRoom[T, M]) Schema(huma.Registry) *huma.Schema {
	return schemaWithout(M(new(T)), "room", "user")
}

// commandBody describes a request body that holds a command without the omitted fields.
func commandBody(m proto.Message, omitted ...string) *huma.RequestBody {
	return &huma.RequestBody{
		Content: map[string]*huma.MediaType{"application/json": {Schema: schemaWithout(m, omitted...)}},
	}
}

// schemaWithout is the schema of a command without what the path says. Its client_id may be left out.
func schemaWithout(m proto.Message, path ...string) *huma.Schema {
	s := schemaNamed(m).schema(nil)
	for _, name := range path {
		delete(s.Properties, name)
	}
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool {
		return name == "client_id" || slices.Contains(path, name)
	})
	return s
}

// messageSchema is a line of messages.json. One that refers to a message has its name.
type messageSchema struct {
	Type, Message, Description string
	Enum                       []any
	Items                      *messageSchema
	Properties                 map[string]*messageSchema
	Required                   []string
	ZeroCounts                 bool
}

//go:embed messages.json
var messagesJSON []byte

var messageSchemas = sync.OnceValue(func() (all map[string]*messageSchema) {
	if err := json.Unmarshal(messagesJSON, &all); err != nil {
		panic(err) // it is generated
	}
	return all
})

func nameOf(m proto.Message) string { return string(m.ProtoReflect().Descriptor().Name()) }

func schemaNamed(m proto.Message) *messageSchema { return messageSchemas()[nameOf(m)] }

// component refers to a message of answers. It is described once, so that generated clients have one type for it.
func component(r huma.Registry, message string) *huma.Schema {
	name := "muster.v1." + message
	if r.Map()[name] == nil {
		r.Map()[name] = messageSchemas()[message].schema(r)
	}
	return &huma.Schema{Ref: "#/components/schemas/" + name}
}

// schema is that of an answer if there is a registry, and else of a request. More may come with later versions of an
// answer, and nothing else goes into a request.
func (m *messageSchema) schema(answers huma.Registry) (s *huma.Schema) {
	switch {
	case m.Message == "":
		s = &huma.Schema{Type: m.Type, Enum: m.Enum, Required: slices.Clone(m.Required)}
	case answers != nil:
		s = component(answers, m.Message)
	default:
		s = messageSchemas()[m.Message].schema(nil)
		s.Title = m.Message // which generated clients call its type
	}
	if m.ZeroCounts {
		s.Extensions = map[string]any{"x-zero-counts": true} // they must send 0 and false, if these are given
	}
	s.Description = cmp.Or(m.Description, s.Description)
	if m.Items != nil {
		s.Items = m.Items.schema(answers)
	}
	if m.Message == "" && m.Type == huma.TypeObject {
		s.Properties, s.AdditionalProperties = map[string]*huma.Schema{}, answers != nil
		for name, p := range m.Properties {
			s.Properties[name] = p.schema(answers)
		}
	}
	return s
}
