package request

import (
	"strings"
	"testing"

	"muster/clients/wire"
)

const (
	v7  = "0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55"
	sit = "01K3STVJGG8ZPX7M4S2QWB6R9T"
)

func TestClientID(t *testing.T) {
	for s, want := range map[string]bool{
		v7: true, strings.ToUpper(v7): true, sit: true, strings.ToLower(sit): true,
		"": false, "c-1": false,
		"0198f3c2-5a10-4d3e-9c41-6b1f0a2d4e55":  false, // v4
		"0198f3c2-5a10-7d3e-1c41-6b1f0a2d4e55":  false, // another variant
		"0198f3c25a107d3e9c416b1f0a2d4e55":      false, // no dashes
		"{0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e5}": false,
		"0198f3c2x5a10-7d3e-9c41-6b1f0a2d4e55":  false,
		"81K3STVJGG8ZPX7M4S2QWB6R9T":            false, // overflows
		"01K3STVJGG8ZPX7M4S2QWB6R9I":            false, // not of the alphabet
		sit + "0":                               false,
	} {
		id, ok := ClientID(s)
		if ok != want || ok && id == [16]byte{} {
			t.Errorf("%q: %x %v, want %v", s, id, ok, want)
		}
	}
	a, _ := ClientID(v7)
	if b, _ := ClientID(strings.ToUpper(v7)); a != b {
		t.Error("one id in two spellings became two")
	}
}

func TestPublish(t *testing.T) {
	good := func() *wire.Publish { return &wire.Publish{User: "bob", ClientId: v7, Body: "1"} }
	from := Caller{User: "u"}
	for _, c := range []struct {
		name   string
		change func(*wire.Publish)
		code   wire.Code // 0: good
		field  string
	}{
		{"least", func(*wire.Publish) {}, 0, ""},
		{"all", func(d *wire.Publish) {
			d.Class, d.TtlMs, d.CollapseKey, d.AckMode = "critical", 10_000, strings.Repeat("k", 64), "any_device"
		}, 0, ""},
		{"longest body", func(d *wire.Publish) { d.Body = `"` + strings.Repeat("x", wire.MaxBody-2) + `"` }, 0, ""},
		{"body", func(d *wire.Publish) {
			d.Body = `"` + strings.Repeat("x", wire.MaxBody-1) + `"`
		}, wire.CodeTooLarge, "body"},
		{"no body", func(d *wire.Publish) { d.Body = "" }, wire.CodeBadRequest, "body"},
		{"no JSON", func(d *wire.Publish) { d.Body = "{" }, wire.CodeBadRequest, "body"},
		{"id", func(d *wire.Publish) { d.ClientId = "x" }, wire.CodeBadRequest, "client_id"},
		{"class", func(d *wire.Publish) { d.Class = "Normal" }, wire.CodeBadRequest, "class"},
		{"short ttl", func(d *wire.Publish) { d.TtlMs = 9_999 }, wire.CodeBadRequest, "ttl_ms"},
		{"long ttl", func(d *wire.Publish) { d.TtlMs = 2_592_000_001 }, wire.CodeBadRequest, "ttl_ms"},
		{"collapse", func(d *wire.Publish) {
			d.CollapseKey = strings.Repeat("k", 65)
		}, wire.CodeBadRequest, "collapse_key"},
		{"ack mode", func(d *wire.Publish) { d.AckMode = "all" }, wire.CodeBadRequest, "ack_mode"},
	} {
		d := good()
		c.change(d)
		switch bad := checkPublish(from, d); {
		case c.code == 0 && bad != nil:
			t.Errorf("%s: %v", c.name, bad)
		case c.code != 0 &&
			(bad == nil || bad.Code != c.code || !strings.HasPrefix(bad.Message, "publish."+c.field+": ")):
			t.Errorf("%s: %v, want %v of %s", c.name, bad, c.code, c.field)
		}
	}
	d := good()
	d.Class, d.AckMode = "presence", "any_device"
	if p := Entry(from, d); p.Class != 2 || !p.AnyDevice || len(p.Id) != 16 || p.ClientId != v7 || p.Sender != "u" {
		t.Errorf("%v", p)
	}
}

func FuzzClientID(f *testing.F) {
	f.Add(v7)
	f.Add(sit)
	f.Fuzz(func(t *testing.T, s string) {
		if id, ok := ClientID(s); ok &&
			(id == [16]byte{} && strings.Trim(s, "0") != "" || len(s) != 36 && len(s) != 26) {
			t.Errorf("%q became %x", s, id)
		}
	})
}
