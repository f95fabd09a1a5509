package browser

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/go/backend"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/lab/bench/app"
	"muster/test/testkit/chrome"
	"muster/test/testkit/wait"
)

// The user of `muster bench app` must send the commands that the UI kit sends. Each has a server with the same data,
// and both go through the same session. Within a step, the order of commands depends on timing and is not compared.
func TestBenchUserMatchesTheKit(t *testing.T) {
	t.Parallel()
	browser := chrome.StartLight(t)
	kitSite, kitAPI := serveChat(t, browser)
	benchSite, benchAPI := serveChat(t, browser)
	token, err := auth.Sign(auth.Secret("muster-dev"), auth.Claims{User: "ann", Expires: time.Now().Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	kit := kitSite.Open(t, "/healthz")
	bench := newBenchUser(t, benchSite.Address, token)

	// step does the same in both clients, and compares what they send. The kit has no sign that it is done, so a
	// command that it sends late fails the next step.
	step := func(name string, inKit func(), inBench func()) {
		t.Helper()
		inKit()
		inBench()
		want := bench.finish()
		if len(want) == 0 {
			t.Fatalf("%s: the benchmark's user sent nothing", name)
		}
		var got []string
		wait.Within(wait.Timeout, func() bool {
			got = append(got, describeCommands(t, kit.Eval(`sent.splice(0).join("\n")`))...)
			return len(got) >= len(want)
		})
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Fatalf("%s: the kit sent\n%s\nbut the benchmark sent\n%s",
				name, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	open := func(title, room string) {
		t.Helper()
		item := fmt.Sprintf(`[...kit.querySelectorAll("nav b")].find((e) => e.innerText === %q)`, title)
		step("open "+title, func() { kit.Run(item + `.click()`) }, func() { bench.Open(room) })
	}
	send := func() {
		t.Helper()
		step("type", func() { kit.Press("k") }, bench.Type)
		step("send", func() { kit.Press("\r") }, func() { bench.Send("k", 0) })
	}
	receive := func(room, from string) {
		t.Helper()
		step("receive in "+room, func() { post(t, kitAPI, room, from) }, func() {
			post(t, benchAPI, room, from)
			bench.runUntil("an answer to the message", func() bool { return len(bench.sent) > 0 })
		})
	}

	step("connect", func() { kit.Run(fmt.Sprintf(showRecordedKit, token)) }, bench.Connect)
	open("team", "group:team")
	send()
	receive("group:team", "cy")
	receive("group:club", "eve")
	open("fay", directRoom(t, benchAPI))
	send()
	open("archive", "group:archive")
	step("scroll up", func() {
		// The list may still be empty or moving to its end, so scroll until a page loads, as a user does.
		kit.Eventually("the kit asks for a page",
			`(kit.querySelector(".mu-scroller").scrollTop = 0, sent.some((frame) => frame.includes('"history"')))`)
	}, bench.ScrollUp)
	step("search", func() {
		kit.Run(`kit.querySelector(".mu-search").focus()`)
		kit.Press("x")
	}, func() { bench.Search("x") })
	step("end the search", func() { kit.Press("\b") }, bench.EndSearch)

	kit.Run(`dispatchEvent(new PageTransitionEvent("pagehide"))`)
	bench.Leave()
	kit.Require("the kit closes its socket without a command", `closeCode === 1001 && sent.length === 0`)
	if len(bench.sent) > 0 || !bench.closed {
		t.Errorf("on leaving, the benchmark's user sent %v; socket closed: %v", bench.sent, bench.closed)
	}
}

// showRecordedKit shows the messenger, and collects its frames in window.sent.
// Each frame from the server waits until the page has rendered the one before, as it would on a real network.
const showRecordedKit = `{
	window.sent = [];
	window.WebSocket = class extends WebSocket {
		#rendered = Promise.resolve();
		send(frame) { sent.push(frame); super.send(frame); }
		close(code) { window.closeCode = code; super.close(); }
		set onmessage(handle) {
			const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
			super.onmessage = handle && ((event) => {
				this.#rendered = this.#rendered.then(() => handle(event)).then(frame).then(frame);
			});
		}
	};
	void import("/v1/ui/chat.js").then(() => {
		const element = document.createElement("muster-chat");
		element.style.height = "700px";
		element.setAttribute("token", %q);
		document.body.append(element);
		window.kit = element.shadowRoot;
	});
}`

// serveChat starts a server on which Ann has an unread group, an empty one, a long one that she wrote, and a contact.
func serveChat(t *testing.T, browser *chrome.Browser) (*chrome.Browser, *backend.Client) {
	t.Helper()
	site, url := browser.Serve(t, "--push", "--search", "*:/text", "--log-level", "warn")
	api, err := backend.New(backend.Options{URLs: []string{url}, Key: "muster-dev"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	population := app.Population{
		Groups: []app.Group{
			{ID: "group:team", Members: []string{"ann", "bob", "cy"}},
			{ID: "group:club", Members: []string{"ann", "dee", "eve"}},
			// Bob's profile is known by then, so it doesn't matter whether the kit renders the room's first entry.
			{ID: "group:archive", Members: []string{"ann", "bob"}},
		},
		Pairs: [][2]string{{"fay", "ann"}},
	}
	if err := population.Register(t.Context(), api); err != nil {
		t.Fatal(err)
	}
	post(t, api, "group:team", "bob")
	for range 60 {
		post(t, api, "group:archive", "ann")
	}
	if _, err := api.As("ann").Read(t.Context(), "group:archive", backend.ReadRequest{Offset: 61}); err != nil {
		t.Fatal(err)
	}
	return site, api
}

func post(t *testing.T, api *backend.Client, room, from string) {
	t.Helper()
	if _, err := api.As(from).Send(t.Context(), room, app.Message("hello")); err != nil {
		t.Fatal(err)
	}
}

func directRoom(t *testing.T, api *backend.Client) string {
	t.Helper()
	state, err := api.OpenDirectRoom(t.Context(), "fay", backend.OpenDirectRoomRequest{User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	return state.Room
}

// describeCommands returns the commands in some lines, without what differs between two sessions. It leaves out pings
// and activity reports, which depend on the time. The kit batches users as it renders, so each gets a line.
func describeCommands(t *testing.T, lines string) (described []string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		var c wire.Command
		if err := wire.Decode([]byte(line), &c); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		c.Id = min(c.Id, 1)
		c.Epoch = c.Epoch[:min(len(c.Epoch), 1)]
		switch m := c.Method.(type) {
		case nil, *wire.Command_Ping, *wire.Command_Activity:
			continue
		case *wire.Command_Connect:
			m.Connect = &wire.Connect{
				Class: m.Connect.Class, Watch: m.Connect.Watch, Rooms: m.Connect.Rooms, Outbox: m.Connect.Outbox,
				Contacts: m.Connect.Contacts, Conversations: m.Connect.Conversations, Sync: m.Connect.Sync,
			}
		case *wire.Command_Send:
			m.Send.ClientId = ""
			m.Send.Body = strings.Replace(m.Send.Body, `,"due":0`, "", 1)
		case *wire.Command_Read:
			m.Read.ClientId = ""
		case *wire.Command_Ack:
			slices.SortFunc(m.Ack.Rooms, func(a, b *wire.RoomAck) int { return strings.Compare(a.Room, b.Room) })
		case *wire.Command_Profiles:
			for _, user := range m.Profiles.Users {
				described = append(described, fmt.Sprintf("profile of %s, watch: %v", user, m.Profiles.Watch))
			}
			continue
		case *wire.Command_Watch:
			for _, user := range m.Watch.Add {
				described = append(described, "watch "+user)
			}
			for _, user := range m.Watch.Profiles { // the benchmark sends profiles separately
				described = append(described, fmt.Sprintf("profile of %s, watch: true", user))
			}
			for _, user := range m.Watch.Remove {
				described = append(described, "stop watching "+user)
			}
			continue
		}
		described = append(described, string(c.AppendJSON(nil)))
	}
	return described
}

// benchUser is a simulated user on a socket that records their commands. It runs only within runUntil.
type benchUser struct {
	*app.User
	t        *testing.T
	world    *app.World
	conn     *websocket.Conn
	received chan string
	sent     []string
	closed   bool
}

func newBenchUser(t *testing.T, address, token string) *benchUser {
	b := &benchUser{t: t, received: make(chan string, 1000)}
	var reading sync.WaitGroup
	t.Cleanup(reading.Wait)
	b.world = app.NewWorld(1, func(u *app.User) app.Socket {
		options := &websocket.DialOptions{Subprotocols: []string{"muster.v1.json"}}
		conn, _, err := websocket.Dial(t.Context(), "ws://"+address+"/v1/ws", options)
		if err != nil {
			t.Fatal(err)
		}
		b.conn = conn
		reading.Go(func() { b.read(t.Context()) })
		b.world.At(0, u.Opened)
		return benchSocket{b}
	})
	b.User = b.world.NewUser(app.Kit, "ann", token)
	return b
}

func (b *benchUser) read(ctx context.Context) {
	for {
		_, frame, err := b.conn.Read(ctx)
		if err != nil {
			return
		}
		for line := range strings.Lines(string(frame)) {
			if line = strings.TrimSpace(line); line == "{}" {
				_ = b.conn.Write(ctx, websocket.MessageText, []byte(line))
			} else {
				b.received <- line
			}
		}
	}
}

func (b *benchUser) runUntil(what string, done func() bool) {
	b.t.Helper()
	wait.Until(b.t, what, func() bool {
		for len(b.received) > 0 {
			b.Receive([]byte(<-b.received))
		}
		b.world.RunTimers(0)
		return done()
	})
}

// finish waits until the user is idle, and returns their commands since the last call.
func (b *benchUser) finish() []string {
	b.t.Helper()
	b.runUntil("the benchmark's user is idle", b.Idle)
	commands := describeCommands(b.t, strings.Join(b.sent, "\n"))
	b.sent = nil
	slices.Sort(commands)
	return commands
}

type benchSocket struct{ *benchUser }

func (s benchSocket) Send(line []byte) {
	s.sent = append(s.sent, string(line))
	if err := s.conn.Write(s.t.Context(), websocket.MessageText, line); err != nil {
		s.t.Fatal(err)
	}
}

func (s benchSocket) Close() {
	s.closed = true
	_ = s.conn.CloseNow()
}
