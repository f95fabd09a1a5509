package chat

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// An unlimited keep_ms outlasts the longest finite retention and the built-in size limit.
func TestKeepForever(t *testing.T) {
	w := newWorld(t)
	w.create("bob")
	w.send("bob", "1", `1`)
	out := w.set("", &wire.RoomSet{Settings: &wire.RoomSettings{KeepMs: new(uint64(wire.NoEnd))}})
	if logged := entries(out)[0].RoomChange.Settings; logged.GetKeepBytes() != wire.NoEnd {
		t.Errorf("members are told %v", logged)
	}
	head := &schema.Head{}
	w.rows.Get(kernel.HeadRow(), head)
	head.Bytes += 2 * wire.MaxKeepBytes
	w.rows.Put([]core.Put{{Row: kernel.HeadRow(), Value: head}})

	w.pass(100 * 365 * 24 * time.Hour)
	w.send("bob", "2", `2`)
	w.pass(time.Hour)
	if page := w.history("bob", &wire.History{}); len(page.Messages) != 4 {
		t.Errorf("after a century, the history is %v", page)
	}

	w.set("ann", &wire.RoomSet{Settings: &wire.RoomSettings{KeepMs: new(uint64(wire.MaxKeepMs))}})
	w.pass(time.Second)
	if page := w.history("bob", &wire.History{}); len(page.Messages) != 2 {
		t.Errorf("with a limit again, the history is %v", page)
	}
}

func TestClientsCannotRaiseOrUndoLimits(t *testing.T) {
	settings := func(ms, bytes uint64, members uint32) *wire.RoomSettings {
		return &wire.RoomSettings{KeepMs: &ms, KeepBytes: &bytes, MaxMembers: &members}
	}
	w := newWorld(t)
	w.create()
	defaults := settings(uint64(limits.KeepFor.Milliseconds()), limits.KeepBytes, limits.Members)
	highest := settings(wire.NoEnd, wire.NoEnd, wire.MaxMembers)
	raised := settings(wire.MaxKeepMs, 5*limits.KeepBytes, 2*limits.Members)
	for _, c := range []struct {
		user        string
		asked, want *wire.RoomSettings
	}{
		{"ann", defaults, defaults},
		{"ann", settings(wire.NoEnd, limits.KeepBytes, limits.Members), defaults},
		{"ann", settings(*defaults.KeepMs, wire.NoEnd, limits.Members), defaults},
		{"ann", settings(*defaults.KeepMs, limits.KeepBytes, wire.MaxMembers), defaults},
		{"", raised, raised},
		{"ann", raised, raised},
		{"ann", highest, raised},
	} {
		r := w.set(c.user, &wire.RoomSet{Settings: c.asked}).Reply
		got := Restore("team:a", w.rows, 1).Settings()
		if !proto.Equal(got, c.want) || !proto.Equal(r.Body.GetRoomSet().GetSettings(), c.want) {
			t.Errorf("%q asked for %v and got %v (%s), want %v", c.user, c.asked, got, r.Message, c.want)
		}
	}
}
