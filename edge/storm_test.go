package edge_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// Half of a team of 20 sockets ends at once. Only a fault of the network gives them the failure grace.
func TestWhichDisconnectsMakeAStorm(t *testing.T) {
	breaks := func(c *client) { c.ws.CloseNow() }
	goesAway := func(c *client) { go c.ws.Close(websocket.StatusGoingAway, "") }
	for name, c := range map[string]struct {
		users        int // who share the ten sockets that end
		end          func(*client)
		offlineAfter time.Duration
	}{
		"the proxy is killed":     {10, breaks, time.Minute},
		"a class closes its tabs": {10, goesAway, 5 * time.Second},
		"clients misbehave":       {10, func(c *client) { c.raw(`{`) }, 15 * time.Second},
		"one user has ten tabs":   {1, breaks, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				var ending []*client
				for i := range 10 {
					user(w, fmt.Sprint("stays", i))
					tab := w.dial()
					tab.connectAs(&wire.Connect{Token: fmt.Sprint("u", i%c.users), DeviceId: fmt.Sprint("tab", i)})
					ending = append(ending, tab)
				}
				ending[0].asks(`"room.enter":{"room":"desk"}`)
				observer := user(w, "observer", "u0")
				observer.asks(`"room.enter":{"room":"desk"}`)
				observer.heard(2 * time.Second)
				for _, tab := range ending {
					c.end(tab)
				}
				observer.heard(c.offlineAfter-time.Second, `!"offline"`, `!"leave"`)
				observer.heard(2*time.Second, `"offline"`, `"leave"`)
			})
		})
	}
}
