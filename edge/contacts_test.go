package edge_test

import (
	"strings"
	"testing"

	"muster/actors"
	"muster/actors/presence"
	"muster/clients/wire"
)

// At the limit those that fit are blocked, by socket as by HTTP, and whoever asked is told of the others in an error:
// clients that know no list take it for what it is.
func TestBlocksThatFit(t *testing.T) {
	cfg := presence.DefaultConfig()
	cfg.Relations = 2
	w := newWorldOn(t, actors.Config{Presence: &cfg})
	c := user(w, "ann|caps=block,contacts")
	e := c.reply(c.send(
		&wire.Command{Method: &wire.Command_Block{Block: &wire.Block{Add: []string{"bob", "cat", "dan"}}}})).GetError()
	if e.GetCode() != uint32(wire.CodeLimitExceeded) || e.Retryable || strings.Join(e.Users, " ") != "dan" {
		t.Errorf("the third of two: %v", e)
	}
	var blocked []string
	for _, row := range c.reply(
		c.send(&wire.Command{Method: &wire.Command_Contacts{Contacts: &wire.Contacts{}}})).GetContacts().GetContacts() {
		if row.Blocked {
			blocked = append(blocked, row.User)
		}
	}
	if strings.Join(blocked, " ") != "bob cat" {
		t.Errorf("blocked: %v", blocked)
	}
}
