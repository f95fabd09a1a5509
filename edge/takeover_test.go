package edge_test

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// A new leader vouches for everything anew. Clients are told what has changed, and nothing else: neither of others nor of themselves.
func TestTakeoverIsSilent(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		a, b, c := user(w, "a", "b"), user(w, "b", "a", "c", "nobody"), w.dial()
		c.connectAs(&wire.Connect{Token: "c", DeviceId: "d2", Class: wire.DeviceClass_DEVICE_CLASS_MOBILE, Watch: []string{"c"}})
		a.status("dnd")
		time.Sleep(5 * time.Second)
		clients := map[string]*client{"a": a, "b": b, "c": c}
		for _, x := range clients {
			for len(x.in) > 0 {
				<-x.in
			}
		}
		announced := w.edge.Stats().Announced
		w.rows.Open(w.node, uint64(time.Now().Unix())+1)
		time.Sleep(5 * time.Second)
		if n := w.edge.Stats().Announced - announced; n < link.Shards {
			t.Fatalf("%d shards were announced", n)
		}
		for name, x := range clients {
			for len(x.in) > 0 {
				t.Errorf("%s is told %s", name, asJSON(<-x.in))
			}
		}
		a.status("away")
		b.sees("a", away)
	})
}

// A session's claims go with it to its next socket, and from there to a new leader. What has ended elsewhere does not come back.
func TestTakeoverKeepsClaims(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		b := user(w, "b")
		connect := func(con *wire.Connect) (*client, string) {
			t.Helper()
			c := w.dial()
			return c, c.connectAs(con).SessionId
		}
		claim := func(c *client, state string) {
			t.Helper()
			r := c.reply(c.send(&wire.Command{Method: &wire.Command_Claim{Claim: &wire.Claim{Id: "call", Source: "call", State: state}}}))
			if r.GetClaim() == nil {
				t.Fatal(asJSON(r))
			}
		}
		resumes, session := connect(&wire.Connect{Token: "resumes", DeviceId: "d"})
		claim(resumes, "dnd")
		resumes.ws.CloseNow()
		connect(&wire.Connect{Token: "resumes", DeviceId: "d", SessionId: session})

		ended, _ := connect(&wire.Connect{Token: "ended", DeviceId: "d"})
		claim(ended, "dnd")
		if d, err := w.edge.Call(t.Context(), &link.Up{Shard: shardOf("ended"), Body: &link.Up_Act{Act: &link.Act{
			App: app, User: "ended", What: &link.Act_EndClaim{EndClaim: "call"},
		}}}); err != nil || d.GetResult().GetCode() != link.Code_OK {
			t.Fatal(d, err)
		}

		one, _ := connect(&wire.Connect{Token: "replaced", DeviceId: "d1"})
		two, _ := connect(&wire.Connect{Token: "replaced", DeviceId: "d2"})
		claim(one, "dnd")
		claim(two, "away")
		two.raw(`{"bye":{}}`)

		for term := range uint64(2) { // the second learns it from what the first said
			time.Sleep(5 * time.Second)
			synctest.Wait()
			w.rows.Open(w.node, uint64(time.Now().Unix())+term)
			time.Sleep(5 * time.Second)
			r := b.reply(b.send(&wire.Command{Method: &wire.Command_Query{Query: &wire.Query{Users: []string{"resumes", "ended", "replaced"}}}}))
			got := map[string]wire.State{}
			for _, p := range r.GetQuery().GetPresences() {
				got[p.User] = p.State
			}
			if got["resumes"] != dnd || got["ended"] != online || got["replaced"] != online {
				t.Fatalf("leader %d: %v", term, got)
			}
		}
	})
}
