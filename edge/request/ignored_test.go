package request

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
)

func TestIgnoredWithNamesAField(t *testing.T) {
	for field, other := range overriders {
		if other == nil || other == field {
			t.Errorf("%s: the option ignored_with must name another field of its message", field.FullName())
		}
	}
	ttl := new(wire.NotifyWhen).ProtoReflect().Descriptor().Fields().ByName("ttl_ms")
	if other := overriders[ttl]; other == nil || other.Name() != protoreflect.Name("end") {
		t.Errorf("%s is ignored with %v", ttl.FullName(), other)
	}
}

func TestEveryStrictCommandRejectsAnUnknownField(t *testing.T) {
	for _, name := range wire.Methods() {
		from, c := decodeFrom(t, fmt.Sprintf(`%q:{"colour":1}`, name))
		if bad := Of(c).checkIgnored(from, c); bad != nil {
			t.Errorf("%s is not strict, but gets %v", name, bad)
		}
		c.Strict = true
		bad := Of(c).checkIgnored(from, c)
		if bad == nil || bad.Code != wire.CodeIgnoredField || bad.Message != name+".colour: unknown field" {
			t.Errorf("%s is strict, and gets %v", name, bad)
		}
	}
}

func TestLongUnknownNameIsAbbreviated(t *testing.T) {
	var logged string
	from, c := decodeFrom(t, fmt.Sprintf(`"ping":{"%01000d":1}`, 0))
	from.Ignored = func(_, field string) { logged = field }
	if bad := Of(c).Check(from, c); bad != nil || len(logged) != maxFieldPath+len(": unknown field") {
		t.Errorf("got %v, and logged %q", bad, logged)
	}
}
