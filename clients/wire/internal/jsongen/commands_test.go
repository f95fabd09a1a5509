package main

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/compiler/protogen"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/pluginpb"

	"muster/clients/wire"
)

// declarePing reads the commands of the real schema, with the declaration of ping replaced. nil removes it.
func declarePing(t *testing.T, spec *wire.CommandSpec) error {
	schema := protodesc.ToFileDescriptorProto(wire.File_clients_wire_muster_proto)
	command := new(wire.Command).ProtoReflect().Descriptor()
	ping := schema.MessageType[command.Index()].Field[command.Fields().ByName("ping").Index()]
	if ping.Options = nil; spec != nil {
		ping.Options = new(descriptorpb.FieldOptions)
		proto.SetExtension(ping.Options, wire.E_Spec, spec)
	}
	imported := protodesc.ToFileDescriptorProto(descriptorpb.File_google_protobuf_descriptor_proto)
	plugin, err := protogen.Options{}.New(&pluginpb.CodeGeneratorRequest{
		FileToGenerate: []string{schema.GetName()}, ProtoFile: []*descriptorpb.FileDescriptorProto{imported, schema},
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = takeCommands(plugin.FilesByPath[schema.GetName()])
	return err
}

func TestIncompleteDeclarationsFail(t *testing.T) {
	valid := &wire.CommandSpec{
		Owner: wire.CommandSpec_EDGE, Permission: wire.CommandSpec_ALWAYS, Writes: proto.Bool(false),
	}
	if err := declarePing(t, valid); err != nil {
		t.Fatal(err)
	}
	if err := declarePing(t, nil); err == nil {
		t.Error("a command without the option was accepted")
	}
	for want, spoil := range map[string]func(*wire.CommandSpec){
		"must set permission":   func(s *wire.CommandSpec) { s.Permission = 0 },
		"must set owner":        func(s *wire.CommandSpec) { s.Owner = 0 },
		"must set writes":       func(s *wire.CommandSpec) { s.Writes = nil },
		"named room":            func(s *wire.CommandSpec) { s.Owner = wire.CommandSpec_ROOM },
		"named pool":            func(s *wire.CommandSpec) { s.Owner = wire.CommandSpec_QUEUE },
		"named client_id":       func(s *wire.CommandSpec) { s.Retry = wire.CommandSpec_CLIENT_ID },
		"writes: true requires": func(s *wire.CommandSpec) { s.Writes = proto.Bool(true) },
		"(http) is missing":     func(s *wire.CommandSpec) { s.Owner = wire.CommandSpec_USER },
	} {
		spec := proto.CloneOf(valid)
		spoil(spec)
		err := declarePing(t, spec)
		if err == nil || !strings.HasPrefix(err.Error(), "command ping: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
