package deploy

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"
	"golang.org/x/sys/unix"

	"muster/test/testkit/wait"
)

// fakeNode accepts WebSockets and streams, and answers every POST with 503.
type fakeNode struct {
	*httptest.Server
	frozen, refusing atomic.Bool
	clients, posts   atomic.Int32
	serving          context.Context // ends to disconnect the clients
	shed             context.CancelFunc
}

func startFakeNode(t *testing.T) *fakeNode {
	n := &fakeNode{}
	n.serving, n.shed = context.WithCancel(t.Context())
	n.Server = httptest.NewUnstartedServer(n)
	listener := net.ListenConfig{}
	listener.SetMultipathTCP(false) // it does not support filters
	n.Listener.Close()
	var err error
	if n.Listener, err = listener.Listen(t.Context(), "tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	n.Start()
	t.Cleanup(n.Close)
	return n
}

func (n *fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	switch {
	case n.frozen.Load():
		<-r.Context().Done()
	case n.refusing.Load():
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodPost:
		n.posts.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.URL.Path == "/v1/sse":
		w.Header().Set("Content-Type", "text/event-stream")
		_, _ = io.WriteString(w, "event: stream\n\n")
		_ = http.NewResponseController(w).Flush()
		<-n.serving.Done()
	case r.URL.Path != "/readyz":
		if ws, err := websocket.Accept(w, r, nil); err == nil {
			defer ws.CloseNow()
			n.clients.Add(1)
			defer n.clients.Add(-1)
			_, _, _ = ws.Read(n.serving)
		}
	}
}

// powerOff makes the node's listener drop all packets.
func (n *fakeNode) powerOff(t *testing.T) {
	n.frozen.Store(true)
	raw, err := n.Listener.(*net.TCPListener).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
	_ = raw.Control(func(fd uintptr) {
		if err := unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll); err != nil {
			t.Error(err)
		}
	})
}

// tryConnect opens a connection that lasts until the test ends. It gives up as early as an SDK that is moving.
func tryConnect(t *testing.T, browser *http.Client, url string) bool {
	ctx, cancel := context.WithCancel(t.Context())
	defer time.AfterFunc(1500*time.Millisecond, cancel).Stop()
	if !strings.HasSuffix(url, "/v1/sse") {
		ws, _, err := websocket.Dial(ctx, url, &websocket.DialOptions{HTTPClient: browser})
		if err == nil {
			t.Cleanup(func() { ws.CloseNow() })
		}
		return err == nil
	}
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	resp, err := browser.Do(r)
	if err != nil {
		return false
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp.StatusCode == http.StatusOK
}

// The shipped configurations pass over a faulty node although it has the fewest connections. Run with -v for the times.
func TestProxiesPassOverAFaultyNode(t *testing.T) {
	t.Parallel()
	faults := map[string]func(*fakeNode, *testing.T){
		"off":      (*fakeNode).powerOff,
		"frozen":   func(n *fakeNode, _ *testing.T) { n.frozen.Store(true) },
		"refusing": func(n *fakeNode, _ *testing.T) { n.refusing.Store(true) },
	}
	var all sync.WaitGroup // they mostly wait, so they need not count against -parallel
	for name, p := range proxies {
		for fault, inject := range faults {
			all.Go(func() { t.Run(name+"/"+fault, func(t *testing.T) { checkFailover(t, p, inject) }) })
		}
	}
	all.Wait()
}

func checkFailover(t *testing.T, p proxy, inject func(*fakeNode, *testing.T)) {
	faulty, second, third := startFakeNode(t), startFakeNode(t), startFakeNode(t)
	address := func(n *fakeNode) string { return n.Listener.Addr().String() }
	browser, addr := p.start(t, address(faulty), address(second), address(third))
	site := "https://" + addr
	connect := func(when, path string) {
		began, attempts := time.Now(), 0
		wait.Until(t, path+" "+when, func() bool {
			attempts++
			return tryConnect(t, browser, site+path)
		})
		t.Logf("%s %s: %d attempts, %d ms", path, when, attempts, time.Since(began).Milliseconds())
	}
	wait.Until(t, "clients on the healthy nodes", func() bool {
		return tryConnect(t, browser, site+"/v1/ws") && second.clients.Load()+third.clients.Load() >= 10
	})
	faulty.shed()

	resp, err := browser.Post(site+"/v1/command", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if posts := faulty.posts.Load() + second.posts.Load() + third.posts.Load(); posts > 1 {
		t.Errorf("the proxy sent a POST %d times", posts)
	}

	inject(faulty, t)
	var clients sync.WaitGroup
	for _, path := range []string{"/v1/ws", "/v1/sse", "/app/key"} {
		clients.Go(func() { connect("after the fault", path) })
	}
	clients.Wait()

	second.refusing.Store(true)
	third.refusing.Store(true)
	if tryConnect(t, browser, site+"/v1/ws") {
		t.Error("connected although no node serves")
	}
	third.refusing.Store(false)
	connect("after a total outage", "/v1/ws")
	if open := second.clients.Load() + third.clients.Load(); open < 5 {
		t.Errorf("only %d WebSockets are left: the handshake's timeout must not apply to idle ones", open)
	}
}
