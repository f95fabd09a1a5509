package browser

import (
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	muster "muster/clients/go"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// What happens to a page in a real browser. The server pings more seldom than a test waits, so nothing but what the
// browser tells can make the client look at its connection.
func TestLifeOfAPage(t *testing.T) {
	b, server := chrome.Start(t), testkit.StartNode(t, node.Config{Dev: true, Ping: 4 * time.Minute})
	for name, story := range map[string]func(*life){
		"hidden":  (*life).hidden,
		"frozen":  (*life).frozen,
		"asleep":  (*life).asleep,
		"network": (*life).network,
		"history": (*life).history,
		"storage": (*life).storage,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &life{way: &way{edges: []*node.Node{server}}, user: name}
			friend, err := muster.Dial(t.Context(), server.URL(), muster.Options{Token: mustToken(t, server, name+"2")})
			if err != nil {
				t.Fatal(err)
			}
			defer friend.Close()
			l.friend, l.Tab = friend, openBehind(t, b, l.way)
			story(l)
		})
	}
}

func mustToken(t *testing.T, n *node.Node, user string) string {
	token, err := n.Token(user)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// life is the page of a user, who watches a friend.
type life struct {
	*chrome.Tab
	way    *way
	user   string
	friend *muster.Client
}

// begin is the page's script. A page that the browser has kept has run it.
func (l *life) begin() {
	l.T.Helper()
	l.Do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`window.muster || void import("/muster.js").then(({ Muster }) => {
		Object.assign(window, { got: [], errors: [] });
		window.muster = new Muster({ token: () => %q, outbox: { handle: (d) => got.push(d.entry?.body) } });
		muster.addEventListener("error", (e) => errors.push(e.detail.name));
		muster.watch(%q);
		muster.connect();
	}), undefined`, testkit.Token(l.T, l.user), l.user+"2")))
	l.Eventually("connected", `window.muster?.connected`)
}

func (l *life) friendSays(text string) {
	l.T.Helper()
	if err := l.friend.SetStatus(l.T.Context(), muster.Status{Text: text}); err != nil {
		l.T.Fatal(err)
	}
}

func (l *life) friendSends(body string) {
	l.T.Helper()
	if _, err := l.friend.Publish(l.T.Context(), l.user, muster.Message{Body: body}); err != nil {
		l.T.Fatal(err)
	}
}

func (l *life) shows(text string) {
	l.T.Helper()
	l.Eventually("shows "+text, fmt.Sprintf(`muster.connected && muster.presence(%q).text === %q`, l.user+"2", text))
}

// miss has the friend say something after the page's connection has died without a word.
func (l *life) miss(text string) {
	l.T.Helper()
	l.way.fade()
	l.friendSays(text)
}

func (l *life) window(state cdpbrowser.WindowState, visibility string) {
	l.T.Helper()
	id := chrome.DevTools(l.Tab, cdpbrowser.GetWindowForTarget, cdpbrowser.GetWindowForTargetParams{}).WindowID
	chrome.DevTools(l.Tab, cdpbrowser.SetWindowBounds,
		cdpbrowser.SetWindowBoundsParams{WindowID: id, Bounds: &cdpbrowser.Bounds{WindowState: state}})
	l.Eventually(visibility, fmt.Sprintf(`document.visibilityState === %q`, visibility))
}

func (l *life) hidden() {
	l.begin()
	l.window(cdpbrowser.WindowStateMinimized, "hidden")
	l.friendSends("unseen")
	l.Eventually("gets messages", `got.join() === "unseen"`)
	l.miss("missed")
	l.window(cdpbrowser.WindowStateNormal, "visible")
	l.shows("missed")
}

// Browsers stop hidden pages, close their sockets, and let them go on.
func (l *life) frozen() {
	l.begin()
	l.window(cdpbrowser.WindowStateMinimized, "hidden")
	become := func(state page.SetWebLifecycleStateState) {
		chrome.DevTools(l.Tab, page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: state})
	}
	become(page.SetWebLifecycleStateStateFrozen)
	l.miss("missed")
	become(page.SetWebLifecycleStateStateActive)
	l.shows("missed")
}

// Of sleep a page hears nothing: its clock has gone on, and its timers have not.
func (l *life) asleep() {
	l.begin()
	l.miss("missed")
	l.Do(chromedp.Evaluate[chromedp.Void](`{ const { now } = Date; void (Date.now = () => now() + 600_000); }`))
	l.shows("missed")
}

func (l *life) network() {
	l.begin()
	l.miss("missed")
	chrome.DevTools(l.Tab, network.Enable, network.EnableParams{})
	for _, offline := range []bool{true, false} {
		chrome.DevTools(l.Tab, network.OverrideNetworkState,
			network.OverrideNetworkStateParams{Offline: offline, DownloadThroughput: -1, UploadThroughput: -1})
		l.Eventually("knows of the network", fmt.Sprintf(`navigator.onLine !== %t`, offline))
	}
	l.shows("missed")
}

// Back and forward between two pages of one tab: each goes on with the session, and shows what is true now.
func (l *life) history() {
	l.begin()
	session := l.Eval(`muster.sessionId`)
	for _, step := range [][2]string{
		{`location.assign("/?second")`, "?second"}, {`history.back()`, ""}, {`history.forward()`, "?second"},
	} {
		l.Do(chromedp.Evaluate[chromedp.Void](`void setTimeout(() => ` + step[0] + `)`))
		l.Eventually("has turned", fmt.Sprintf(`location.search === %q && document.readyState === "complete"`, step[1]))
		l.friendSays(step[0])
		l.begin()
		l.shows(step[0])
		l.Require("the same session", fmt.Sprintf(`muster.resumed && muster.sessionId === %q`, session))
	}
}

// With a storage that is full each message is handed over once, also over a new connection.
func (l *life) storage() {
	l.Do(chromedp.Evaluate[chromedp.Void](
		`for (let n = 1 << 20; n; ) try { sessionStorage[Math.random()] = "x".repeat(n); } catch { n >>= 1; }`))
	l.begin()
	for _, want := range []string{"1", "1,2", "1,2,3"} {
		l.friendSends(want[len(want)-1:])
		l.Eventually("has got "+want, fmt.Sprintf(`got.join() === %q`, want))
		l.way.offline(false) // closes what there is
	}
	l.Require("says so once", `errors.length === 1`)
}

// fading is a connection that can stop carrying anything while it stays open.
type fading struct {
	net.Conn
	faded atomic.Bool
}

func (f *fading) Read(b []byte) (int, error) {
	for {
		if n, err := f.Conn.Read(b); err != nil || !f.faded.Load() {
			return n, err
		}
	}
}

func (f *fading) Write(b []byte) (int, error) {
	if f.faded.Load() {
		return len(b), nil
	}
	return f.Conn.Write(b)
}

// fade does so to the connections that there are. New ones work.
func (w *way) fade() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.conns {
		c.faded.Store(true)
	}
}
