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

// wireMessage is a pointer to the protocol message T.
type wireMessage[T any] interface {
	*T
	wire.Message
	proto.Message
}

// reply is a protocol message as a response body. It has the same JSON as on a socket.
type reply[T any, M wireMessage[T]] struct{ of M }

// MarshalJSON implements json.Marshaler.
func (r reply[T, M]) MarshalJSON() ([]byte, error) { return r.of.AppendJSON(nil), nil }

// Schema implements huma.SchemaProvider.
func (reply[T, M]) Schema(r huma.Registry) *huma.Schema { return component(r, nameOf(M(new(T)))) }

// command is a protocol message as a request body.
type command[T any, M wireMessage[T]] struct{ of M }

// UnmarshalJSON implements json.Unmarshaler.
func (c *command[T, M]) UnmarshalJSON(b []byte) error {
	c.of = new(T)
	var lower jx.Encoder
	if err := schemaNamed(c.of).lowerNames(&lower, jx.DecodeBytes(b)); err == nil {
		b = lower.Bytes()
	} // otherwise Decode reports the error more precisely
	return wire.Decode(b, c.of)
}

// anyCommand is a body that is or embeds a command. It needs no help from package json, which would scan the text
// twice more.
type anyCommand interface {
	json.Unmarshaler
	isCommand()
}

func (*command[T, M]) isCommand() {}

// message returns the decoded message, or an empty one if the request had no body.
func (c *command[T, M]) message() M {
	if c == nil || c.of == nil {
		return new(T)
	}
	return c.of
}

// lowerNames copies a value with its field names in lower case, except inside custom JSON. Schema validation accepts
// names in any case, as for all operations, but the protocol's decoder would silently skip them.
func (m *messageSchema) lowerNames(to *jx.Encoder, from *jx.Decoder) error {
	if m != nil && m.Message != "" {
		m = messageSchemas()[m.Message]
	}
	if m != nil && m.Items != nil && from.Next() == jx.Array {
		to.ArrStart()
		defer to.ArrEnd()
		return from.Arr(func(from *jx.Decoder) error { return m.Items.lowerNames(to, from) })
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

// inRoom is the body of a hand-written operation whose path names the room.
type inRoom[T any, M wireMessage[T]] struct{ command[T, M] }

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

// schemaWithout returns the schema of a command without the given fields. Its client_id is optional.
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

// messageSchema is an entry of messages.json. A field of a message type has only the name, in Message.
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
		panic(err) // messages.json is generated, so this is a bug
	}
	return all
})

func nameOf(m proto.Message) string { return string(m.ProtoReflect().Descriptor().Name()) }

func schemaNamed(m proto.Message) *messageSchema { return messageSchemas()[nameOf(m)] }

// component returns a reference to a response message. It is defined once, so generated clients have one type for it.
func component(r huma.Registry, message string) *huma.Schema {
	name := "muster.v1." + message
	if r.Map()[name] == nil {
		r.Map()[name] = messageSchemas()[message].schema(r)
	}
	return &huma.Schema{Ref: "#/components/schemas/" + name}
}

// schema returns the schema of a response if there is a registry, and otherwise that of a request. A response allows
// additional properties, which later versions may add. A request does not.
func (m *messageSchema) schema(answers huma.Registry) (s *huma.Schema) {
	switch {
	case m.Message == "":
		s = &huma.Schema{Type: m.Type, Enum: m.Enum, Required: slices.Clone(m.Required)}
	case answers != nil:
		s = component(answers, m.Message)
	default:
		s = messageSchemas()[m.Message].schema(nil)
		s.Title = m.Message // generated clients name the type after it
	}
	if m.ZeroCounts {
		s.Extensions = map[string]any{"x-zero-counts": true} // generated clients must send an explicit 0 or false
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
