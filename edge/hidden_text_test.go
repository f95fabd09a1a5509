package edge_test

import (
	"testing"

	"muster/clients/wire"
	"muster/edge/request"
)

// The text that comes with invisible is not shown, whoever sets it.
func TestTextOfInvisible(t *testing.T) {
	for _, backend := range []bool{false, true} {
		inBubble(t, func(t *testing.T, w *world) {
			b, a := user(w, "b", "a"), user(w, "a")
			hide := &wire.Command{Method: &wire.Command_Status{Status: &wire.Status{State: "invisible", Text: "x"}}}
			if backend {
				for _, up := range request.Of(hide).Messages(request.Caller{App: app, User: "a", Backend: true}, hide) {
					w.act("a", up.GetAct())
				}
			} else {
				a.reply(a.send(hide))
			}
			r := b.reply(b.send(&wire.Command{Method: &wire.Command_Query{Query: &wire.Query{Users: []string{"a"}}}}))
			for _, p := range r.GetQuery().Presences {
				if p.Text != "" {
					t.Errorf("backend %v: b sees %v", backend, p)
				}
			}
		})
	}
}
