package lobby

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/lobby/seating"
)

// A room tells its two message types apart by their field numbers alone.
func TestMessageTypesAreDistinct(t *testing.T) {
	ofChat := new(schema.Message).ProtoReflect().Descriptor().Fields()
	ofSeats := new(seating.Message).ProtoReflect().Descriptor().Fields()
	for i := range ofSeats.Len() {
		field := ofSeats.Get(i)
		if other := ofChat.ByNumber(field.Number()); other != nil && other.Name() != field.Name() {
			t.Errorf("%s and %s have the same number", field.FullName(), other.FullName())
		}
	}
}

func TestDecodeMessage(t *testing.T) {
	for data, want := range map[string]proto.Message{
		"\x10\x00":         &schema.Message{What: &schema.Message_Blocks{}},
		"\x28\x01\x18\x01": &schema.Message{What: &schema.Message_Erased{Erased: true}, Bodies: true},
		"\x98\x03\x00":     &seating.Message{What: &seating.Message_Granted{}},
		"\xea\x03\x00":     &seating.Message{What: &seating.Message_Verdict{Verdict: &seating.Verdict{}}},
		"\xea\x03\x01\x08": nil, // a truncated verdict
		"\x10":             nil,
	} {
		if got := Rooms.DecodeMessage([]byte(data)); !proto.Equal(got, want) {
			t.Errorf("%q is decoded as %T %v, want %v", data, got, got, want)
		}
	}
}
