package request

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"muster/clients/wire"
	"muster/internal/release"
)

// schemaWithNewFields returns a parser of commands for a copy of the schema in which some fields need this release.
func schemaWithNewFields(t *testing.T, fields ...string) func(text string) proto.Message {
	file := protodesc.ToFileDescriptorProto(wire.File_clients_wire_muster_proto)
	for _, m := range file.MessageType {
		for _, f := range m.Field {
			if strings.Contains(" "+strings.Join(fields, " ")+" ", " "+m.GetName()+"."+f.GetName()+" ") {
				f.Options = &descriptorpb.FieldOptions{}
				proto.SetExtension(f.Options, wire.E_Since, uint32(release.Current))
			}
		}
	}
	schema, err := protodesc.NewFile(file, protoregistry.GlobalFiles)
	if err != nil {
		t.Fatal(err)
	}
	return func(text string) proto.Message {
		c := dynamicpb.NewMessage(schema.Messages().ByName("Command"))
		if err := protojson.Unmarshal([]byte(text), c); err != nil {
			t.Fatal(err)
		}
		return c
	}
}

func TestNewCommandsAndFieldsWaitForTheLevel(t *testing.T) {
	parse := schemaWithNewFields(t, "Command.search", "Send.preview", "Send.reply_to", "SeatType.min")
	requirement := " requires release " + release.Current.String() + " on every node"
	level := release.Previous
	from := Caller{Level: func() release.Level { return level }}
	for text, field := range map[string]string{
		`{"search":{}}`:                                                "search",
		`{"send":{"room":"a:b"}}`:                                      "",
		`{"send":{"room":"a:b","preview":"p"}}`:                        "send.preview",
		`{"send":{"room":"a:b","reply_to":2}}`:                         "send.reply_to",
		`{"room.set":{"settings":{"lobby":{"types":[{"type":"a"}]}}}}`: "",
		`{"room.set":{"settings":{"lobby":{"types":[{},{"min":1}]}}}}`: "room.set.settings.lobby.types.min",
	} {
		level = release.Previous
		switch bad := from.checkLevel(parse(text)); {
		case field == "":
			if bad != nil {
				t.Errorf("%s uses nothing new, but got %v", text, bad)
			}
		case bad == nil || !strings.HasPrefix(bad.Message, field+requirement):
			t.Errorf("%s: got %v, want a fault about %s", text, bad, field)
		case bad.Code != wire.CodeNotReady || !bad.Wire().Retryable || bad.Retry == 0:
			t.Errorf("%s: got %v, want a retryable NOT_READY", text, bad.Wire())
		}
		level = release.Current
		if bad := from.checkLevel(parse(text)); bad != nil {
			t.Errorf("%s after the upgrade: %v", text, bad)
		}
	}
}
