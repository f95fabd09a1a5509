package chaos

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	dialTimeout  = time.Second      // for the HTTP API
	proxyTimeout = 2 * time.Second  // for a connection to one server, before the next one is tried
	downFor      = 10 * time.Second // how long a server is the last choice after a failure
)

// balancer is a least-connections load balancer. Like nginx, it has no health checks: it learns of a failure only when
// a client's connection times out or is refused, and it never closes a connection to a silent server.
type balancer struct {
	mu      sync.Mutex
	servers []*backend
}

type backend struct {
	addr   string
	conns  int
	failed time.Time
}

func newBalancer(frontends []nodeSpec) *balancer {
	b := &balancer{}
	for _, p := range frontends {
		b.servers = append(b.servers, &backend{addr: p.listen()})
	}
	return b
}

// dial connects to the first server that answers.
func (b *balancer) dial(ctx context.Context) (*countedConn, error) {
	dialer := net.Dialer{Timeout: proxyTimeout, KeepAlive: -1}
	last := errors.New("no server accepts clients")
	for tried := []*backend(nil); len(tried) < len(b.servers); {
		s := b.acquire(tried)
		conn, err := dialer.DialContext(ctx, "tcp4", s.addr)
		if err == nil {
			return &countedConn{Conn: conn, server: s, closed: sync.OnceFunc(func() { b.release(s) })}, nil
		}
		b.release(s)
		b.markFailed(s)
		if ctx.Err() != nil {
			return nil, err
		}
		tried, last = append(tried, s), err
	}
	return nil, last
}

// RoundTrip sends a request without a body on a new connection. After a 503, it tries another server.
func (b *balancer) RoundTrip(r *http.Request) (*http.Response, error) {
	for attempt := 1; ; attempt++ {
		conn, err := b.dial(r.Context())
		if err != nil {
			return nil, err
		}
		transport := http.Transport{
			DialContext:       func(context.Context, string, string) (net.Conn, error) { return conn, nil },
			DisableKeepAlives: true,
		}
		resp, err := transport.RoundTrip(r)
		if err != nil {
			conn.Close()
			b.markFailed(conn.server)
			return nil, err
		}
		if resp.StatusCode != http.StatusServiceUnavailable || attempt == len(b.servers) {
			return resp, nil
		}
		resp.Body.Close()
		b.markFailed(conn.server)
	}
}

func (b *balancer) markFailed(s *backend) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.failed = time.Now()
}

// acquire picks the best server that has not been tried, and counts a connection to it. Ties are broken at random.
func (b *balancer) acquire(tried []*backend) *backend {
	b.mu.Lock()
	defer b.mu.Unlock()
	rand.Shuffle(len(b.servers), func(i, j int) { b.servers[i], b.servers[j] = b.servers[j], b.servers[i] })
	load := func(s *backend) int {
		switch {
		case slices.Contains(tried, s):
			return 2 << 30
		case time.Since(s.failed) < downFor:
			return 1<<30 - int(time.Since(s.failed).Microseconds()) // the oldest failure first
		}
		return s.conns
	}
	s := slices.MinFunc(b.servers, func(x, y *backend) int { return cmp.Compare(load(x), load(y)) })
	s.conns++
	return s
}

// release undoes acquire, after the connection has closed or the dial has failed.
func (b *balancer) release(s *backend) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.conns--
}

// countedConn is a connection that counts toward its server's load until it is closed.
type countedConn struct {
	net.Conn
	server *backend
	closed func()
}

func (c *countedConn) Close() error {
	c.closed()
	return c.Conn.Close()
}

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
