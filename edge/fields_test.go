package edge_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/presence"
	muster "muster/clients/go"
	"muster/clients/wire"
)

// What a user shows is copied by hand from schema to schema: by the clients, the edge, the HTTP API, the cores and
// their rows. These tests fill every field that the schemas have, a new one too, and look for it in all that is said on
// its way.

// The places on the way of a claim and of what it shows, by who is told there: a core by an edge, an edge by a core, a
// client by its socket, a program by the client library, or an application by HTTP.
var (
	whenSet = []string{
		"core.act.claim", "edge.self.claims", "client.push.self.claims", "library.self.claims",
		"edge.change.views", "client.push.presence", "library.view", "http.presences",
	}
	whenJoined = []string{
		"edge.attached.self.claims", "client.connect.self.claims", "edge.views.rows.view", "client.connect.presences",
	}
)

//muster:race release handles large amounts of data
func TestFieldsOfClaimsArrive(t *testing.T) {
	for name, m := range map[string]proto.Message{"status": &wire.Status{}, "claim": &wire.Claim{}} {
		for _, way := range []string{"socket", "library", "HTTP"} {
			for of, ttl := range map[string]time.Duration{"session": time.Minute, "user": time.Hour} {
				if of == "session" && way == "HTTP" {
					continue // all that the application sets belongs to the user
				}
				t.Run(fmt.Sprintf("%s of the %s by %s", name, of, way), func(t *testing.T) {
					onTrip(t, func(t *testing.T, tr *trip) {
						doc := filled(t, m, ttl)
						tr.forget()
						tr.set(way, name, doc)
						tr.listen()
						tr.arrived(doc, "the client", whenSet...)
						if t.Failed() {
							return
						}
						tr.follow(doc, of == "session", way)
					})
				})
			}
		}
	}
}

// follow goes on to new leaders. What belongs to the user they read from rows, as after a restart. What belongs to the
// session the edge announces to the first, and the leader before hands it to the second. When the session has ended,
// the client library sets it again.
func (tr *trip) follow(doc map[string]any, session bool, way string) {
	tr.t.Helper()
	shard := shardOf("ann")
	tr.forget()
	tr.move(shard, tr.other(shard))
	time.Sleep(4 * time.Second)
	tr.join()
	if !session {
		tr.arrived(doc, "the rows", whenJoined...)
		return
	}
	tr.arrived(doc, "what the edge keeps", append([]string{"core.announce.sessions.claims"}, whenJoined...)...)
	if way == "library" {
		tr.forget()
		tr.post("/v1/users/ann/disconnect", map[string]any{"code": 4000})
		time.Sleep(10 * time.Second)
		tr.arrived(doc, "what the client library keeps", "core.act.claim")
		return
	}
	tr.forget()
	tr.ann.ws.CloseNow()
	time.Sleep(time.Second)
	from, to := tr.home[shard], tr.other(shard)
	if err := from.node.Leaving(tr.t.Context(), shard, func(m *link.Up) error {
		tr.hearMessage("core", m)
		to.node.Routed(m)
		return nil
	}); err != nil {
		tr.t.Fatal(err)
	}
	tr.move(shard, to)
	time.Sleep(4 * time.Second)
	tr.join()
	handed := []string{"core.handover.users.sessions.attach.claims"}
	tr.arrived(doc, "the leader before", append(handed, whenJoined...)...)
}

// What is shown of a user in the course of a day has every field of every view at least once.
func TestFieldsOfViewsArrive(t *testing.T) {
	onTrip(t, func(t *testing.T, tr *trip) {
		tr.post("/v1/users/ann/claims", filled(t, &wire.Claim{}, time.Hour))
		tr.backend(`"room.create":{"room":"game:a","members":["ann"],` +
			`"settings":{"lobby":{"joinable":true,"spectators":1}}}`)
		tr.backend(`"room.create":{"room":"game:b","members":["ann"],` +
			`"settings":{"lobby":{"joinable":true,"countdown_ms":0}}}`)
		tr.post("/v1/lobbies/game:b/start?user=ann", map[string]any{})
		tr.backend(`"lobby.server":{"room":"game:b","backfill":1}`)
		tr.ann.send(&wire.Command{Method: &wire.Command_Claim{Claim: &wire.Claim{Id: "own", Text: "of the session"}}})
		tr.listen()
		tr.ann.raw(`{"bye":{}}`)
		if err := tr.ours.Bye(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, rule := range []string{"everyone", "nobody"} {
			tr.post("/v1/users/ann/audience", map[string]any{
				"devices": map[string]any{"rule": "everyone"}, "last_seen": map[string]any{"rule": rule},
			})
			c := user(&tr.world, "ann")
			tr.listen()
			c.raw(`{"bye":{}}`)
			tr.listen()
		}
		tr.shut(shardOf("ann"), tr.home[shardOf("ann")])
		time.Sleep(time.Minute)
		tr.listen()
		for _, c := range []struct {
			at     string
			fields []string
			never  map[string]string
		}{
			{"edge.self.claims", fieldsIn[presence.Claim](), nil},
			{"edge.self.claims", fieldsOf(&link.Claim{}), nil},
			{"edge.change.views", fieldsIn[presence.View](), nil},
			{"edge.change.views", fieldsOf(&link.View{}), nil},
			{"client.push.presence", fieldsOf(&wire.Presence{}), nil},
			{"library.view", fieldsIn[muster.Presence](), nil},
			{"http.presences", fieldsOf(&wire.Presence{}), map[string]string{
				"last_seen": "the application sees the time itself",
				"stale":     "a user of whom the shard cannot tell is unknown",
				"as_of_at":  "as stale",
			}},
		} {
			for _, name := range c.fields {
				if c.never[name] == "" && !tr.has(c.at, name) {
					t.Errorf("%s never has a value at %s", name, c.at)
				}
			}
		}
	})
}

// A claim of one field is shown, and a change of one field told.
func TestOneFieldIsTold(t *testing.T) {
	onTrip(t, func(t *testing.T, tr *trip) {
		for name, value := range filled(t, &wire.Claim{}, time.Hour) {
			if unseen[plain(name)] != "" {
				continue
			}
			others := filled(t, &wire.Claim{}, time.Hour)
			delete(others, name)
			for what, claims := range map[string][2]map[string]any{
				"a claim of one field":  {{"id": "id"}, {"id": "id", name: value}},
				"a change of one field": {others, filled(t, &wire.Claim{}, time.Hour)},
			} {
				tr.set("HTTP", "claim", claims[0])
				tr.forget()
				tr.set("HTTP", "claim", claims[1])
				tr.listen()
				if !tr.has("client.push.presence", name) {
					t.Errorf("%s: nobody is told of %s", what, name)
				}
			}
		}
	})
}

// A status of one field is shown of who is online, offline and invisible, and kept if it is set for later.
func TestStatusOfOneField(t *testing.T) {
	for name, value := range filled(t, &wire.Status{}, time.Hour) {
		if name == "state" || unseen[plain(name)] != "" {
			continue
		}
		onTrip(t, func(t *testing.T, tr *trip) {
			tr.set("HTTP", "status", map[string]any{name: value})
			time.Sleep(3 * time.Second) // events are stored a little later
			tr.hearJSON("http", tr.http("GET", "/v1/events", nil), nil)
			if !tr.has("http.events.data", name) {
				t.Errorf("events do not tell %s", name)
			}
			tr.set("HTTP", "status", map[string]any{"state": "online"})
			for _, way := range []string{"socket", "HTTP"} {
				for at, status := range map[string]map[string]any{
					"client.push.presence":    {name: value},
					"client.push.self.claims": {name: value, "state": "invisible"},
				} {
					tr.forget()
					tr.set(way, "status", status)
					tr.listen()
					if !tr.has(at, name) {
						t.Errorf("%s: %v is not told at %s", way, status, at)
					}
					tr.set(way, "status", map[string]any{"state": "online"})
				}
			}
			tr.post("/v1/users/off/status", map[string]any{name: value})
			for _, state := range []string{"offline", "invisible"} {
				tr.hearMessage(state, tr.dial().connect("cat", "off"))
				if !tr.has(state+".presences", name) {
					t.Errorf("%s of who is %s is not shown", name, state)
				}
				tr.post("/v1/users/off/status", map[string]any{"state": "invisible"})
			}
		})
	}
}

// Who may see the state only is told of no other field.
func TestFieldsAreHidden(t *testing.T) {
	onTrip(t, func(t *testing.T, tr *trip) {
		rules := map[string]any{}
		for _, field := range fieldsOf(&wire.Audience{}) {
			if field != "state" && field != "grant" {
				rules[field] = map[string]any{"rule": "nobody"}
			}
		}
		tr.post("/v1/users/ann/audience", rules)
		tr.forget()
		claim := filled(t, &wire.Claim{}, time.Hour)
		tr.set("HTTP", "claim", claim)
		tr.listen()
		for name := range claim {
			if tr.has("client.push.presence", name) != (name == "state") {
				t.Errorf("%s is told wrongly", name)
			}
		}
	})
}
