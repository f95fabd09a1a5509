package edge_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge"
)

// act is what the application does to a user.
func (w *world) act(user string, a *link.Act) {
	w.t.Helper()
	a.App, a.User = app, user
	if d, err := w.edge.Call(w.t.Context(), &link.Up{Shard: shardOf(user), Body: &link.Up_Act{Act: a}}); err != nil ||
		d.GetResult().GetCode() != link.Code_OK {
		w.t.Fatal(d, err)
	}
}

// A status text says nothing about the state: neither to others, of whom the calendar says more, nor in one's own
// claims.
func TestStatusText(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		b := user(w, "b", "a")
		a := user(w, "a")
		w.act("a", &link.Act{What: &link.Act_Claim{Claim: &link.Claim{
			Id: "meeting", Source: "calendar", State: uint32(presence.DND), Text: "meeting",
			Priority: -1, Durable: true,
		}}})
		b.sees("a", dnd)
		for _, state := range []string{"", "online"} {
			text := "back soon " + state
			a.send(&wire.Command{Method: &wire.Command_Status{Status: &wire.Status{State: state, Text: text}}})
			if p := b.sees("a", dnd); p.Text != text {
				t.Errorf("b sees %v", p)
			}
			self := a.push(func(p *wire.Push) bool {
				c := p.Self.GetClaims()
				return len(c) == 2 && c[0].Text == text
			}).Self
			if self.Claims[0].State != "" || self.Claims[1].State != "dnd" || self.Presence.State != dnd {
				t.Errorf("a sees %v", self)
			}
		}
	})
}

// Input is what a person does: commands that only a person gives bring an idle device back, what programs do by
// themselves does not.
func TestInput(t *testing.T) {
	id := func() string { return clientID(t) }
	for name, c := range map[string]struct {
		say   func() string
		state wire.State
	}{
		"activity":      {func() string { return `"activity":{}` }, online},
		"status online": {func() string { return `"status":{"state":"online"}` }, online},
		"status text":   {func() string { return `"status":{"text":"back"}` }, online},
		"typing":        {func() string { return `"typing":{"user":"b"}` }, online},
		"a message": {func() string {
			return `"publish":{"user":"b","body":1,"client_id":"` + id() + `"}`
		}, online},
		"a message in a room": {func() string {
			return `"send":{"user":"b","body":1,"client_id":"` + id() + `"}`
		}, online},
		"a receipt": {func() string {
			return `"publish":{"user":"b","body":1,"class":"presence","client_id":"` + id() + `"}`
		}, away},
		"the end of typing": {func() string { return `"typing":{"user":"b","stop":true}` }, away},
		"a query":           {func() string { return `"query":{"users":["b"]}` }, away},
		"a claim":           {func() string { return `"claim":{"id":"x","source":"game","state":"away"}` }, away},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				b, a := user(w, "b", "a"), user(w, "a|caps=*,publish,send", "b")
				b.sees("a", away)
				time.Sleep(time.Minute)
				a.raw(`{"id":9,` + c.say() + `}`)
				if r := a.reply(9); r.GetError() != nil {
					t.Fatal(asJSON(r))
				}
				time.Sleep(time.Second)
				r := b.reply(b.send(&wire.Command{
					Method: &wire.Command_Query{Query: &wire.Query{Users: []string{"a"}}},
				}))
				if p := r.GetQuery().Presences[0]; p.State != c.state {
					t.Errorf("a is %v", p)
				}
			})
		})
	}
}

// Whoever shows up again by a status is seen as it is then, not as the idle device was.
//
//muster:race manual idles through an hour or more of virtual time
func TestStatusEndsInvisibleAndIdle(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		b, a := user(w, "b", "a"), user(w, "a")
		b.sees("a", online)
		a.status("invisible")
		b.sees("a", offline)
		time.Sleep(time.Hour)
		a.status("online")
		p := b.push(func(p *wire.Push) bool { return len(p.Presence) > 0 })
		if p.Presence[0].State != online {
			t.Errorf("first b sees %v", p)
		}
	})
}

// A reconnect is no input, whether or not the client says when there was some, and whatever became of the session.
func TestReconnectIsNoInput(t *testing.T) {
	idle := uint64(time.Second.Milliseconds())
	for name, c := range map[string]struct {
		leave string // what the client says before its socket is lost
		gone  time.Duration
		again *wire.Connect
		state wire.State
	}{
		"resumed":                       {"", time.Second, &wire.Connect{SessionId: "x"}, away},
		"resumed after the grace":       {"", time.Minute, &wire.Connect{SessionId: "x"}, away},
		"resumed when it was forgotten": {"", time.Hour, &wire.Connect{SessionId: "x"}, away},
		"without the session":           {"", time.Second, &wire.Connect{}, away},
		"there was input meanwhile":     {"", time.Minute, &wire.Connect{SessionId: "x", IdleMs: &idle}, online},
		"away by hand": {`{"activity":{}}` + "\n" + `{"activity":{"away":true}}`, time.Second,
			&wire.Connect{SessionId: "x"}, away},
		"away by hand, and said": {`{"activity":{}}`, time.Second,
			&wire.Connect{SessionId: "x", IdleMs: &idle, Away: true}, away},
		"signed out and in": {`{"bye":{}}`, time.Second, &wire.Connect{}, online},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				b, a := user(w, "b", "a"), w.dial()
				con := a.connect("a")
				b.sees("a", away)
				if c.leave != "" {
					a.raw(c.leave)
				}
				synctest.Wait()
				a.ws.CloseNow()
				time.Sleep(c.gone)
				b.frames()
				again := c.again
				again.Token, again.DeviceId = "a", "d1"
				if again.SessionId != "" {
					again.SessionId = con.SessionId
				}
				a = w.dial()
				if self := a.connectAs(again).Self.Presence; self.State != c.state {
					t.Errorf("a is %v", self)
				}
				time.Sleep(time.Second)
				for _, r := range b.frames() {
					for _, p := range r.GetPush().GetPresence() {
						if p.State != c.state {
							t.Errorf("b is told %v", p)
						}
					}
				}
				a.raw(`{"activity":{}}`)
				time.Sleep(time.Second)
				r := b.reply(b.send(&wire.Command{
					Method: &wire.Command_Query{Query: &wire.Query{Users: []string{"a"}}},
				}))
				if p := r.GetQuery().Presences[0]; p.State != online {
					t.Errorf("after input a is %v", p)
				}
			})
		})
	}
}

// Hiding looks like a goodbye, whatever came before: watchers, rooms and the application are told the same bytes at the
// same times.
//
//muster:race manual idles through an hour or more of virtual time
//muster:tier more
func TestHidingIsAGoodbye(t *testing.T) {
	for name, before := range map[string]func(a, other *client){
		"just now": func(*client, *client) {},
		"input in this minute": func(a, _ *client) {
			time.Sleep(90 * time.Second)
			a.raw(`{"activity":{}}`)
			time.Sleep(20 * time.Second)
			a.raw(`{"activity":{}}`)
			time.Sleep(10 * time.Second)
		},
		"idle for three minutes": func(*client, *client) { time.Sleep(3 * time.Minute) },
		"away":                   func(*client, *client) { time.Sleep(time.Hour) },
		"away by hand": func(a, _ *client) {
			time.Sleep(time.Minute)
			a.raw(`{"activity":{"away":true}}`)
			time.Sleep(time.Minute)
		},
		"busy": func(a, _ *client) { a.status("dnd"); time.Sleep(2 * time.Minute) },
		"typing": func(a, _ *client) {
			a.raw(`{"typing":{"user":"b"}}` + "\n" + `{"typing":{"room":"r"}}`)
			time.Sleep(time.Second)
		},
		"another device": func(_, other *client) {
			time.Sleep(3 * time.Minute)
			other.raw(`{"activity":{}}`)
			time.Sleep(time.Second)
		},
		"back from hiding": func(a, _ *client) {
			a.status("invisible")
			time.Sleep(time.Hour)
			a.status("online")
			time.Sleep(2 * time.Minute)
		},
	} {
		withHubs(t, name, func(t *testing.T, hubs func(*edge.Config)) {
			really := observed(t, hubs, before, func(a, other *client) {
				other.raw(`{"bye":{}}`)
				synctest.Wait()
				a.raw(`{"bye":{}}`)
			})
			hidden := observed(t, hubs, before, func(a, other *client) {
				other.raw(`{"bye":{}}`)
				synctest.Wait()
				a.raw(`{"id":77,"status":{"state":"invisible"}}`)
				time.Sleep(time.Minute)
				a.raw(`{"activity":{}}` + "\n" + `{"typing":{"user":"b"}}` + "\n" + `{"typing":{"room":"r"}}`)
				time.Sleep(10 * time.Minute)
				a.raw(`{"activity":{}}`)
				time.Sleep(time.Second)
				a.ws.CloseNow()
			})
			if really != hidden {
				t.Errorf("a goodbye:\n%s\ninvisible:\n%s", really, hidden)
			}
		})
	}
}

// observed is all that others are told of a user who goes: a watcher, one who is in a room with it, and the
// application.
func observed(t *testing.T, hubs func(*edge.Config), before, end func(a, other *client)) string {
	var all strings.Builder
	inBubble(t, func(t *testing.T, w *world) {
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second / 2))) // versions show the time
		enter := func(c *client) {
			if r := c.reply(
				c.send(
					&wire.Command{Method: &wire.Command_RoomEnter{
						RoomEnter: &wire.RoomEnter{Room: "r"},
					}})); r.GetError() != nil {
				t.Fatal(asJSON(r))
			}
		}
		w.act("a", &link.Act{What: &link.Act_Audience{Audience: &link.Audience{Rules: []*link.Rule{
			{Field: uint32(presence.FieldLastSeen)}, {Field: uint32(presence.FieldDevices)},
		}}}})
		b, c := user(w, "b", "a"), user(w, "c")
		enter(c)
		a, other := user(w, "a", "b"), w.dial()
		other.connectAs(&wire.Connect{Token: "a", DeviceId: "d2", Class: wire.DeviceClass_DEVICE_CLASS_MOBILE})
		enter(a)
		time.Sleep(time.Second)
		before(a, other)
		watchers := map[string]*client{"b": b, "c": c}
		told := map[string]*strings.Builder{}
		began := time.Now()
		for name, x := range watchers {
			x.frames()
			told[name] = new(strings.Builder)
			go func() {
				for r := range x.in {
					if said := asJSON(r); strings.Contains(said, `"user":"a"`) { // they go away themselves meanwhile
						fmt.Fprintln(told[name], name, time.Since(began).Truncate(50*time.Millisecond), said)
					}
				}
			}()
		}
		end(a, other)
		time.Sleep(time.Until(began.Add(time.Hour)))
		synctest.Wait()
		d, err := w.edge.Call(t.Context(),
			&link.Up{Shard: shardOf("a"), Body: &link.Up_Query{Query: &link.Query{App: app, Users: []string{"a"}}}})
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(&all, told["b"], told["c"], d.GetViews().Rows)
	}, hubs)
	return sinceMs.ReplaceAllString(all.String(), "$1")
}

// sinceMs are the milliseconds in since and entered_at: the world may have taken one more to begin.
var sinceMs = regexp.MustCompile(`((?:since|entered)\D+\d+)\d{3}`)
