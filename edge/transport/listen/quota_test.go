//go:build unix

package listen

import (
	"log/slog"
	"math"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// Each port is refused more connections while files are left for what matters more.
func TestConnectionsLeaveFilesToOthers(t *testing.T) {
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before); err != nil {
		t.Fatal(err)
	}
	few := before
	few.Cur = 1024
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &few); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before) })
	ln, err := Open(t.Context(), "127.0.0.1:0", 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	quotas := NewQuotas(slog.New(slog.DiscardHandler), true)
	for _, q := range []*Quota{quotas.Clients, quotas.API, quotas.Cluster} {
		if n := connect(t, ln, q); n < 10 {
			t.Errorf("%s: %d connections", q.Port, n)
		}
		if q.Refused.Load() != 1 {
			t.Errorf("%s: %d refused", q.Port, q.Refused.Load())
		}
	}
	for range StoreFiles() {
		f, err := os.Open(os.DevNull)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
	}
}

func TestStoreGetsAShareOfAHighLimit(t *testing.T) {
	core, edge := NewQuotas(nil, true).Cluster, NewQuotas(nil, false).Cluster
	for limit, want := range map[int]int{1024: 0, 16 << 10: 0, 64 << 10: 1536, 1 << 20: 32256, math.MaxInt32: 65536} {
		if got := edge.usable(limit) - core.usable(limit); got != want || extraStoreFiles(limit) != want {
			t.Errorf("limit %d: connections leave %d more files to the store, want %d", limit, got, want)
		}
	}
}

// Where no more connections may be open, one that waits for its next request ends for a new one.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	q := Quota{left: math.MaxInt32, log: slog.New(slog.DiscardHandler)}
	idle, busy, next := newEnded(t), newEnded(t), newEnded(t)
	q.ConnState(busy, http.StateIdle)
	q.ConnState(idle, http.StateIdle)
	q.ConnState(busy, http.StateActive)
	if !q.Admit(next) || !idle.ended || busy.ended || next.ended {
		t.Errorf("idle %v, busy %v, new %v", idle, busy, next)
	}
	if q.Admit(next) || !next.ended || busy.ended {
		t.Errorf("without an idle one: busy %v, new %v", busy, next)
	}
}

func TestRejectionsAreLoggedOncePerInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		q := newQuota("listen", math.MaxInt32, slog.New(slog.NewTextHandler(&log, nil)))
		for range 4 {
			q.Admit(newEnded(t))
			time.Sleep(warnInterval / 2)
		}
		got := log.String()
		if strings.Count(got, "\n") != 2 || !strings.Contains(got, "refused=1") || !strings.Contains(got, "refused=3") {
			t.Errorf("want warnings about the first and third rejections, got:\n%s", got)
		}
	})
}

// ended is a connection that knows whether it was closed.
type ended struct {
	net.Conn
	ended bool
}

func newEnded(t *testing.T) *ended {
	a, b := net.Pipe()
	t.Cleanup(func() { a.Close(); b.Close() })
	return &ended{Conn: a}
}

func (e *ended) Close() error { e.ended = true; return e.Conn.Close() }

// connect makes connections until one is refused.
func connect(t *testing.T, ln net.Listener, q *Quota) (n int) {
	t.Helper()
	for ; ; n++ {
		client, err := net.Dial("tcp", ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { client.Close() })
		server, err := ln.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if !q.Admit(server) {
			if _, err := client.Read(make([]byte, 1)); err == nil {
				t.Error("refused, and told something")
			}
			client.Close()
			return n
		}
		t.Cleanup(func() { server.Close() })
	}
}
