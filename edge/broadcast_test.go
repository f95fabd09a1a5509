package edge_test

import (
	"fmt"
	"testing"
	"time"
)

// An audience of this size takes several slices.
func TestLargeAudienceGetsEntriesInOrder(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		const members, messages = 100, 20
		w.backend(`"room.create":{"room":"team:1","members":%s}`, numbered("u", members))
		var clients []*client
		for i := range members {
			c := user(w, fmt.Sprint("u", i))
			c.asks([]string{`"conversations":{}`, `"room.enter":{"room":"team:1"}`}[i%2])
			clients = append(clients, c)
		}
		start := time.Now()
		for i := range messages {
			clients[0].send(commandOf(t, fmt.Sprintf(`"send":{"room":"team:1",$id,"body":%d}`, i)))
		}
		for n, c := range clients {
			for i := 0; i < messages; {
				for _, m := range c.next().GetPush().GetMessages() {
					if m.Body != fmt.Sprint(i) {
						t.Fatalf("member %d received message %s, want %d", n, m.Body, i)
					}
					i++
				}
			}
		}
		if took := time.Since(start); took > 0 {
			t.Errorf("the messages waited for %v", took)
		}
	})
}
