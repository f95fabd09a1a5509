package chat

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/catalog"
	"muster/actors/chat/schema"
	"muster/actors/kernel"
)

// removeContent delivers a removal until the room acknowledges it, and returns the number of steps.
func (w *world) removeContent(user string) (steps int) {
	removed := &schema.Message{What: &schema.Message_Removed{Removed: true}}
	for steps = 1; w.step(&kernel.Input{From: user, Message: removed}).Redeliver; steps++ {
	}
	return steps
}

func (w *world) wantNoRowWith(text string) {
	w.t.Helper()
	for at, value := range w.rows {
		if bytes.Contains(value, []byte(text)) {
			w.t.Errorf("the row %c %q %d has %q", at.Kind, at.ID, at.Offset, value)
		}
	}
}

// The world restores the room from its rows before each step, as a new leader would.
func TestRemoveContentInSteps(t *testing.T) {
	w := roomWith(t, "")
	kept := w.sendMessage("ann")
	w.do("bob", `"react":{"offset":2,"key":"spam"}`)
	w.do("ann", `"react":{"offset":2,"key":"fine"}`)
	w.do("bob", `"send":{"body":"spam","preview":"spam","open":true}`)
	stream := w.last
	w.do("ann", pinCommand(stream))
	w.do("bob", strings.Replace(pinCommand(stream), `"pin":{`, `"append":{"text":"spam",`, 1))
	for range 250 {
		w.do("bob", `"send":{"body":"spam","preview":"spam"}`)
	}
	if steps := w.removeContent("bob"); steps < 3 {
		t.Errorf("250 messages took %d steps", steps)
	}
	w.wantNoRowWith("spam")
	w.wantPins("ann")
	w.do("bob", `"history":{"before":3}`, `"key":"fine"`)
	if left := w.remaining("ann"); !slices.Equal(left, []uint64{kept}) || w.conversation("ann").UnreadVisible != 0 {
		t.Errorf("Ann has the messages %v, and %v", left, w.conversation("ann"))
	}
	head := w.last
	w.removeContent("bob")
	w.removeContent("stranger")
	if w.wantNoRowWith("stranger"); w.last != head {
		t.Errorf("removals without content appended %d entries", w.last-head)
	}
}

func TestRemoveOnlyOwnValues(t *testing.T) {
	for _, recordsAuthors := range []bool{true, false} { // release 0.3 did not
		w := newWorld(t)
		w.do("ann", `"room.create":{"members":["bob"],"document":{"public":{"topic":"cats","n":{"a":1}}}}`)
		w.add("ann", "moderator", "bob")
		w.do("bob", `"room.set":{"document":{"public":{"title":"spam","spam key":{},"n":{"b":["spam"]}},`+
			`"members":{"spam":{"deep":{"x":1}}}}}`)
		w.do("ann", `"room.set":{"document":{"public":{"title":"Cats"}}}`)
		if !recordsAuthors {
			delete(w.rows, schema.AuthorsRow())
		}
		w.removeContent("bob")
		w.wantNoRowWith("spam")
		w.do("ann", `"room.get":{}`, `"public":{"topic":"cats","n":{"a":1},"title":"Cats"}`)
	}
}

func TestSendingBackAValueIsNotWritingIt(t *testing.T) {
	w := newWorld(t)
	w.do("ann", `"room.create":{"members":["bob"],"document":{"public":{"title":"Cats"}}}`)
	w.add("ann", "moderator", "bob")
	w.do("bob", `"room.set":{"document":{"public":{"title":"Cats","topic":"dogs"}}}`)
	w.removeContent("bob")
	w.do("ann", `"room.get":{}`, `"public":{"title":"Cats"}`)
	w.removeContent("ann") // no entry has what a room was created with
	w.do("ann", `"room.get":{}`, "!Cats")
}

func TestRoomsThatOnlyTheirCreatorUsesAreUnlisted(t *testing.T) {
	const open = `"settings":{"join":"everyone","enter":"everyone","send":"everyone"}`
	for name, c := range map[string]struct {
		user, command string
		listed        bool
	}{
		"alone":                {"ann", hi, false},
		"its creator has left": {"ann", `"room.quit":{}`, false},
		"with a member":        {"bob", `"room.join":{}`, true},
		"with a visitor":       {"bob", hi, true},
	} {
		for _, erase := range []bool{false, true} {
			w := newWorld(t)
			w.do("ann", `"room.create":{"document":{"public":{"title":"spam"}},`+open+`}`)
			w.do(c.user, c.command)
			if erase {
				w.erase("ann")
			} else {
				w.removeContent("ann")
			}
			room := catalog.Filter{Viewer: "zoe"}.Summarize(w.id, w.rows)
			titled := strings.Contains(catalog.Filter{}.Summarize(w.id, w.rows).Public, "spam")
			if (proto.Size(room) > 0) != c.listed || titled != (erase && c.listed) {
				t.Errorf("%s, erased %v: it is listed as %v; it has its title: %v", name, erase, room, titled)
			}
		}
	}
}
