package bots

import (
	"testing"
	"time"
)

func TestLeaseHasNoExpiredMessage(t *testing.T) {
	w := newGroup(t, `,"keep_ms":60000`)
	w.send("ann", "")
	w.ask("cat", 0)
	w.pass(30 * time.Second)
	recent, question := w.send("ann", ""), w.ask("bob", 0)
	w.pass(30*time.Second + time.Millisecond) // the sweep is not due yet
	w.wantContext(recent, question)
}
