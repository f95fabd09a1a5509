package server

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/prometheus/procfs"

	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

// crowd is the users that a server has accepted. Each watches 200 others, so that a thousand fill it.
type crowd struct {
	mu       sync.Mutex
	sockets  []*rawsocket.Conn
	rejected *http.Response // the last such handshake
}

func (c *crowd) arrive(t *testing.T, url, user string) {
	ws, response, err := rawsocket.Dial(t, url, nil)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.rejected = response
		return
	}
	c.sockets = append(c.sockets, ws)
	watch := make([]string, 200)
	for i := range watch {
		watch[i] = fmt.Sprint("friend", (len(c.sockets)+i)%1000)
	}
	connect := fmt.Appendf(nil, `{"id":1,"connect":{"token":%q,"device_id":"d","watch":["%s"]}}`,
		testkit.Token(t, user), strings.Join(watch, `","`))
	go func() {
		for err := ws.Write(t.Context(), websocket.MessageText, connect); err == nil; {
			_, err = ws.NextFrame(t.Context())
		}
	}()
}

func TestNodeTurnsUsersAwayBeforeItsMemoryLimit(t *testing.T) {
	const limit = 96 << 20
	p, url, api := testkit.Serve(t, "--max-memory=96MiB", "--cache=8MiB")
	ann := testkit.Connect(t, url, "ann", "d", "")
	bob := testkit.Connect(t, url, "bob", "d", "", `"watch":["ann"]`)
	bob.Next()
	readiness := func() string {
		_, body := testkit.Request(t, "", api+"/readyz", "")
		return body
	}

	var c crowd
	arrivals := 0
	wait.UntilNoError(t, 3*time.Minute, "/readyz names the memory limit", func() error {
		var arriving sync.WaitGroup
		for range 100 {
			arrivals++
			user := fmt.Sprint("u", arrivals)
			arriving.Go(func() { c.arrive(t, url, user) })
		}
		arriving.Wait()
		process, err := procfs.NewProc(p.Cmd.Process.Pid)
		if err != nil {
			t.Fatal(err)
		}
		// The rest of the RSS is the executable, which the kernel evicts under a real limit that is this low.
		if status, err := process.NewStatus(); err != nil || status.RssAnon > limit {
			t.Fatalf("with %d users, the process uses %d MiB: %v", len(c.sockets), status.RssAnon>>20, err)
		}
		if body := readiness(); !strings.Contains(body, "memory limit") {
			return fmt.Errorf("with %d users: %s", len(c.sockets), body)
		}
		return nil
	})
	t.Logf("accepted %d of %d users", len(c.sockets), arrivals)
	if len(c.sockets) < 300 {
		t.Errorf("the node is full with only %d users", len(c.sockets))
	}
	c.arrive(t, url, "late")
	if r := c.rejected; r == nil || r.StatusCode != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" {
		t.Fatalf("a handshake got %+v, want 503 with Retry-After", r)
	}
	stream := strings.NewReplacer("ws://", "http://", "/v1/ws", "/v1/sse").Replace(url)
	if status, body := testkit.Request(t, "", stream, ""); status != http.StatusServiceUnavailable {
		t.Errorf("a stream got %d %s", status, body)
	}
	if _, metrics := testkit.Request(t, "", api+"/metrics", ""); !strings.Contains(metrics, "\nmuster_memory_full 1") {
		t.Error("muster_memory_full is not 1")
	}
	ann.Command(`"status":{"state":"dnd"}`)
	if v := bob.Next(); v.State != "dnd" {
		t.Errorf("bob sees %v", v)
	}

	for _, ws := range c.sockets {
		_ = ws.CloseNow()
	}
	wait.Until(t, "the node is ready again", func() bool { return !strings.Contains(readiness(), "not ready") })
	testkit.Connect(t, url, "late", "d", "")
}
