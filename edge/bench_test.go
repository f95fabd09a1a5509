package edge

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/edge/transport/conn"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

// BytesPerIdleSocket measures heap and stacks of authenticated sockets that do nothing, the
// client's end of the conn (a bare net.Conn) included.
func BenchmarkBytesPerIdleSocket(b *testing.B) {
	r := newRig(b)
	const n = 2000
	most := 0.0
	for b.Loop() {
		before := heap()
		var conns []net.Conn
		for i := range n {
			conns = append(conns, bareConnect(b, r.srv.Listener.Addr().String(), fmt.Sprint("u", i)))
		}
		most = max(most, float64(int64(heap()-before))/n) // later rounds begin among what is not collected yet
		for _, c := range conns {
			c.Close()
		}
		wait.Until(b, "closed", func() bool { return r.edge.Stats().Conns == 0 })
	}
	b.ReportMetric(most, "B/socket")
}

// BenchmarkBeat measures the CPU time of beats to idle loopback sockets, beyond that of the same sockets without them.
// Nobody reads them, so it includes the kernel's delivery but no client. Each iteration lasts for one interval; use
// -benchtime 5x.
func BenchmarkBeat(b *testing.B) {
	const sockets = 3000
	const interval = conn.BeatInterval * time.Millisecond
	r := newRig(b, func(c *Config) { c.PingInterval = time.Hour }) // pings would fall into only one of the two periods
	var clients []net.Conn
	for i := range sockets {
		clients = append(clients, bareConnect(b, r.srv.Listener.Addr().String(), fmt.Sprint("u", i)))
		defer clients[i].Close()
	}
	perUserAndSecond := func(run func()) float64 {
		time.Sleep(interval) // the set-up's work ends
		start, began := cpu(), time.Now()
		run()
		return float64((cpu() - start).Microseconds()) / sockets / time.Since(began).Seconds()
	}
	baseline := perUserAndSecond(func() { time.Sleep(2 * interval) })
	for _, c := range clients {
		c.Write(rawsocket.TextFrame(`{"ping":{"beats":true}}`))
	}
	withBeats := perUserAndSecond(func() {
		for b.Loop() {
			time.Sleep(interval)
		}
	})
	b.ReportMetric(baseline, "baseline-cpu-µs/user/s")
	b.ReportMetric(withBeats-baseline, "cpu-µs/user/s")
}

// bareConnect is a client of nothing but a conn.
func bareConnect(t testing.TB, addr, user string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	buf := make([]byte, 2048)
	fmt.Fprint(c, rawsocket.UpgradeRequest("/v1/ws"))
	if n, err := c.Read(buf); err != nil || !strings.Contains(string(buf[:n]), "101") {
		t.Fatalf("%s, %v", buf[:n], err)
	}
	payload := fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"d"}}`, user)
	c.Write(rawsocket.TextFrame(payload))
	if n, err := c.Read(buf); err != nil || !strings.Contains(string(buf[:n]), `"done":true`) {
		t.Fatalf("%s, %v", buf[:n], err)
	}
	return c
}

// FanOut is one change to 50 watchers over loopback sockets, each change of another user. The CPU
// time includes the readers.
func BenchmarkFanOut(b *testing.B) {
	const watchers, users = 50, 1000
	r := newRig(b)
	var names []string
	for i := range users {
		names = append(names, fmt.Sprint("u", i))
	}
	for i := range watchers {
		p := r.peer(fmt.Sprint("w", i), names...)
		go io.Copy(io.Discard, p.Conn)
	}
	start, began := cpu(), time.Now()
	sent := r.edge.Stats().Deliveries
	n := 0
	for b.Loop() {
		n++
		r.core.show(names[n%users], uint64(n), 127, uint32(1+n%3))
		if n%64 == 0 {
			wait.Until(b, "sent", func() bool { return r.edge.Stats().Deliveries+r.edge.Stats().Merged >= sent+int64(n*watchers) })
		}
	}
	done := float64(r.edge.Stats().Deliveries - sent)
	b.ReportMetric(done/time.Since(began).Seconds(), "deliveries/s")
	b.ReportMetric((cpu()-start).Seconds()*1e6/done, "cpu-µs/delivery")
	b.ReportMetric(done/float64(max(r.edge.Stats().Frames, 1)), "deliveries/frame")
}

func cpu() time.Duration {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// A tls.Conn of a foreign HTTP server has no descriptor: it is read and written by goroutines, to the same effect.
func TestTLS(t *testing.T) {
	r := newRig(t)
	srv := httptest.NewTLSServer(r.edge.Handler())
	defer srv.Close()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: srv.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs}}}
	ws := rawsocket.OpenWith(t, "wss"+strings.TrimPrefix(srv.URL, "https"), &websocket.DialOptions{HTTPClient: client})
	ws.Write(t.Context(), websocket.MessageText, []byte(`{"id":1,"connect":{"token":"u","device_id":"d","watch":["x"]}}`))
	if _, b, err := ws.Read(t.Context()); err != nil || !strings.Contains(string(b), `"done":true`) {
		t.Fatalf("%s, %v", b, err)
	}
	for i := range 20 {
		r.core.show("x", uint64(i+1), 127, uint32(1+i%3))
	}
	for last := uint64(0); last < 20; {
		_, b, err := ws.Read(t.Context())
		m := new(wire.Reply)
		if err != nil || wire.Decode(b, m) != nil {
			t.Fatalf("%s, %v", b, err)
		}
		last = m.GetPush().GetPresence()[0].Ver[1]
	}
	ws.Close(websocket.StatusNormalClosure, "")
	wait.Until(t, "closed", func() bool { return r.edge.Stats().Conns == 0 })
}

// P12: a reader that has stalled costs references, whatever the number of changes, and sees the latest of each
// user when it goes on.
func TestStalledReader(t *testing.T) {
	r := newRig(t, func(c *Config) { c.SendBuffer = 4 << 10 })
	r.narrow = true
	var users []string
	for i := range 200 {
		users = append(users, fmt.Sprint("u", i))
	}
	p := r.peer("w", users...)
	version := uint64(0)
	for range 50 {
		for i, u := range users {
			version++
			r.core.show(u, version, 127, uint32(1+(int(version)+i)%3))
		}
		wait.Until(t, "settled", func() bool { return len(r.core.work) == 0 })
	}
	s := r.socket()
	wait.Until(t, "stalled", func() bool { return s.Backlog() > 0 })
	if held := s.Backlog(); held > 8<<10 {
		t.Fatalf("%d bytes queued", held)
	}
	deadline, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	newest := map[string]uint64{}
	for current := 0; current < len(users); {
		_, b, err := p.ws.Read(deadline)
		if err != nil {
			t.Fatalf("%v when %d of %d users were up to date", err, current, len(users))
		}
		m := new(wire.Reply)
		if err := wire.Decode(b, m); err != nil {
			t.Fatal(err)
		}
		for _, q := range m.GetPush().GetPresence() {
			if q.Ver[1] <= newest[q.User] {
				t.Fatalf("%s: version %d after %d", q.User, q.Ver[1], newest[q.User])
			}
			if newest[q.User] = q.Ver[1]; q.Ver[1] > version-uint64(len(users)) {
				current++
			}
		}
	}
	if r.edge.Stats().Merged < 1000 {
		t.Fatalf("only %d changes merged", r.edge.Stats().Merged)
	}
}
