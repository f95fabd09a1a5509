package browser

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	muster "muster/clients/go"
	"muster/clients/js"
	"muster/node"
	"muster/test/testkit/chrome"
)

// way is how a device comes to the cluster: a page, and behind it the first of its edges that answers.
type way struct {
	edges []*node.Node
	mu    sync.Mutex
	cut   bool
	conns []*fading
}

func (w *way) dial(ctx context.Context, _, _ string) (conn net.Conn, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cut {
		return nil, net.ErrClosed
	}
	for _, n := range w.edges {
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", n.Addr().String()); err == nil {
			f := &fading{Conn: conn}
			w.conns = append(w.conns, f)
			return f, nil
		}
	}
	return nil, err
}

// offline cuts the device off, or lets it through again.
func (w *way) offline(cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = cut
	for _, c := range w.conns {
		c.Close()
	}
	w.conns = nil
}

// openBehind opens an empty page on a way to the cluster.
func openBehind(t *testing.T, b *chrome.Browser, w *way) *chrome.Tab {
	t.Helper()
	pages := http.NewServeMux()
	pages.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		_, _ = w.Write([]byte("<!doctype html><link rel=icon href=data:,>"))
	})
	pages.HandleFunc("/muster.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = w.Write(js.Source)
	})
	pages.Handle("/", &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: "edge"})
			r.Out.Host = r.In.Host
		},
		Transport:    &http.Transport{DialContext: w.dial, DisableKeepAlives: true},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: pages}
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { server.Close() })
	return b.At(l.Addr().String()).Open(t, "/")
}

// openDevice opens a page that is in a room.
func openDevice(t *testing.T, b *chrome.Browser, w *way, token, room string) *chrome.Tab {
	t.Helper()
	page := openBehind(t, b, w)
	page.Do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`void import("/muster.js").then(({ Muster }) => {
		window.muster = new Muster({ token: () => %q });
		window.told = [];
		muster.addEventListener("message", ({ detail }) => told.push(detail.offset));
		window.room = muster.enter(%q);
		muster.connect();
		window.write = (from, to) => { for (let n = from; n <= to; n++) muster.send(room.id, muster.user + n); };
		window.shown = () =>
			room.messages.filter((m) => m.body).map((m) => m.state === "sent" ? m.body : m.state).join(" ");
	})`, token, room)))
	return page
}

// Two people on three devices: one is offline for a while, and the edge of another is killed. In the end all show the
// same.
func testRoom(t *testing.T, b *chrome.Browser) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes, err := node.StartCluster(ctx, 3, node.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer nodes.Stop()
	token := func(user string) string {
		s, err := nodes[1].Token(user)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	ann, err := muster.Dial(ctx, nodes[1].URL(), muster.Options{Token: token("ann")})
	if err != nil {
		t.Fatal(err)
	}
	room, err := ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}})
	if err != nil {
		t.Fatal(err)
	}
	ann.Close()
	laptop := openDevice(t, b, &way{edges: []*node.Node{nodes[0], nodes[1]}}, token("ann"), room)
	away := &way{edges: []*node.Node{nodes[1]}}
	phone := openDevice(t, b, away, token("ann"), room)
	bob := openDevice(t, b, &way{edges: []*node.Node{nodes[2]}}, token("bob"), room)
	devices := []*chrome.Tab{laptop, phone, bob}
	for _, d := range devices {
		d.Eventually("in the room", `window.room?.position !== undefined`)
	}
	write := func(d *chrome.Tab, from, to int) {
		d.Do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`write(%d, %d)`, from, to)))
	}

	write(bob, 1, 5)
	phone.Eventually("all that bob has written", `shown() === "bob1 bob2 bob3 bob4 bob5"`)
	away.offline(true)
	phone.Eventually("offline", `!muster.connected`)
	write(phone, 1, 5)
	phone.Require("what ann has written shows at once",
		`shown().endsWith("bob5 sending sending sending sending sending")`)
	write(bob, 6, 10)
	write(laptop, 6, 10)
	nodes[0].Kill()
	write(laptop, 11, 15)
	write(bob, 11, 15)
	away.offline(false)
	for _, d := range devices {
		d.Eventually("everything", `shown().split(" ").length === 30 && !shown().includes("sending")`)
		d.Require("each entry was told once and in order", `told.every((offset, i) => offset === i + 1)`)
	}
	want := strings.Fields(laptop.Eval(`shown()`))
	for _, d := range devices {
		if got := strings.Fields(d.Eval(`shown()`)); !slices.Equal(got, want) {
			t.Errorf("one device shows %v, another one %v", got, want)
		}
	}
	for n := 1; n <= 15; n++ {
		if !slices.Contains(want, fmt.Sprint("ann", n)) || !slices.Contains(want, fmt.Sprint("bob", n)) {
			t.Errorf("number %d is missing in %v", n, want)
		}
	}

	laptop.Eventually("delivered", `muster.ticks(room.id).delivered === 31 && muster.ticks(room.id).read === 1`)
	bob.Do(chromedp.Evaluate[chromedp.Void](`muster.read(room.id); muster.react(room.messages[1], "👍");
		void muster.stream(room.id, {}, (async function* () {
			yield "Zo"; yield "ë"; await new Promise((go) => (window.go = go)); yield " is here";
		})())`))
	for _, d := range devices {
		d.Eventually("the reaction", `room.messages[1].reactions?.[0].count === 1`)
		d.Eventually("whose it is", `!!room.messages[1].reactions[0].mine === (muster.user === "bob")`)
		d.Eventually("the text so far", `room.messages.at(-1).text === "Zoë" && room.messages.at(-1).open`)
	}
	bob.Do(chromedp.Evaluate[chromedp.Void](`go()`))
	for _, d := range devices[:2] {
		d.Eventually("the whole text", `room.messages.at(-1).text === "Zoë is here" && !room.messages.at(-1).open`)
		d.Eventually("read", `muster.ticks(room.id).read === 31`)
	}
}
