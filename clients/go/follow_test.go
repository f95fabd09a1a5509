package muster

import (
	"testing"
	"testing/synctest"
)

// With Options.Contacts users come and go as the server says; who is watched by name stays.
func TestContactsComeAndGo(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.options()
		o.Contacts, o.Watch = true, []string{"dan"}
		c, p, connect := srv.dial(o,
			`,"presences":[{"user":"bob","state":"online","ver":[1,1]},{"user":"dan","state":"offline","ver":[1,1]}],`+
				`"pending":["eve"],"done":true`)
		if !connect.Contacts || len(connect.Watch) != 1 {
			t.Errorf("declared %v", connect)
		}
		var left []string
		read := make(chan struct{})
		go func() {
			defer close(read)
			for ch := range c.View().Changes(t.Context()) {
				if ch.Kind == Leave {
					left = append(left, ch.User+" "+string(ch.Presence.State))
				}
			}
		}()
		synctest.Wait()
		want(t, c, "bob online, dan offline, eve unknown")
		p.push(`"presence":[{"user":"cat","state":"away","ver":[1,2]},{"user":"bob","state":"unknown"}]`)
		want(t, c, "cat away, dan offline, eve unknown")

		result := make(chan error, 1)
		go func() { result <- c.Watch(t.Context(), "cat") }() // by name, too
		p.send(`{"id":%d,"watch":{"presences":[{"user":"cat","state":"away","ver":[1,2]}],"done":true}}`, p.read().Id)
		if err := <-result; err != nil {
			t.Fatal(err)
		}
		go func() { result <- c.Unwatch(t.Context(), "cat", "dan") }() // one of them is a contact
		p.send(`{"id":%d,"watch":{"presences":[{"user":"dan","state":"unknown"}],"done":true}}`, p.read().Id)
		if err := <-result; err != nil {
			t.Fatal(err)
		}
		want(t, c, "cat away, eve unknown")

		p.close(0)
		p, connect = srv.next(`,"resumed":true,"presences":[{"user":"fay","state":"online","ver":[1,1]},` +
			`{"user":"eve","state":"dnd","ver":[1,4]}],"done":true`)
		synctest.Wait()
		if !connect.Contacts || len(connect.Watch) != 0 {
			t.Errorf("declared again %v", connect)
		}
		want(t, c, "eve dnd, fay online") // cat is a contact no longer
		c.Close()
		p.end()
		if <-read; len(left) != 2 || left[0] != "bob unknown" || left[1] != "cat unknown" {
			t.Errorf("left: %q", left)
		}
	})
}
