package edge_test

import (
	"fmt"
	"strings"
	"testing"

	"muster/clients/wire"
	"muster/edge"
)

// numbered is a JSON list of n users.
func numbered(prefix string, n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(`"%s%d"`, prefix, i)
	}
	return "[" + strings.Join(list, ",") + "]"
}

func hundredWatches(c *edge.Config) { c.MaxWatches, c.Hubs = 100, 16 }

// Connect has a bound of its own, as it had in the first release. Its clients name all whom they watch there, and a
// refusal would lock them out.
func TestWatchLimitAtConnect(t *testing.T) {
	for n, want := range map[int]wire.Code{wire.MaxWatch: 0, wire.MaxWatch + 1: wire.CodeLimitExceeded} {
		inBubble(t, func(t *testing.T, w *world) {
			c := w.dial()
			c.raw(`{"id":1,"connect":{"token":"a","device_id":"d","watch":` + numbered("u", n) + `}}`)
			if e := c.reply(1).GetError(); e.GetCode() != uint32(want) {
				t.Fatalf("%d users: %v", n, e)
			}
			if want != 0 {
				return
			}
			c.raw(`{"id":2,"watch":{"remove":["u0"]}}` + "\n" + `{"id":3,"watch":{"add":["more"]}}`)
			if e := c.reply(2).GetError(); e != nil {
				t.Errorf("one less: %v", e)
			}
			if e := c.reply(3).GetError(); e.GetCode() != uint32(wire.CodeLimitExceeded) {
				t.Errorf("one more: %v", e)
			}
		}, hundredWatches)
	}
}

// Commands that do not wait for each other's answers are judged as if they did.
func TestWatchLimitPipelined(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		c := user(w, "a")
		var lines []string
		for i, change := range []string{
			`"add":` + numbered("u", 50), `"add":` + numbered("v", 50), `"add":` + numbered("w", 50),
			`"remove":` + numbered("u", 50), `"add":` + numbered("x", 50), `"add":["y"]`,
		} {
			lines = append(lines, fmt.Sprintf(`{"id":%d,"watch":{%s}}`, 10+i, change))
		}
		c.raw(strings.Join(lines, "\n"))
		got := map[uint64]string{}
		for _, r := range c.frames() {
			if r.Id != 0 {
				got[r.Id] = r.GetError().GetName()
			}
		}
		if fmt.Sprint(got) != "map[10: 11: 12:LIMIT_EXCEEDED 13: 14: 15:LIMIT_EXCEEDED]" {
			t.Error(got)
		}
	}, hundredWatches)
}
