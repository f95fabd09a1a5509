package muster

import "testing"

func TestPhoneThatStartsInTheBackgroundIsAway(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.options()
		o.Inactive = true
		o.Class = "mobile"
		c, p, connect := srv.dial(o, `,"done":true`)
		if !connect.Away || connect.IdleMs != nil {
			t.Errorf("the client connects with %v", connect)
		}
		go c.SetInactive(t.Context(), false)
		if cmd := p.read(); cmd.GetActivity() == nil {
			t.Fatalf("opening the app sent %v instead of an input", cmd)
		}
		p.send(`{"id":%d,"client_state":{}}`, p.read().Id)
		c.Close()
		p.end()
	})
}
