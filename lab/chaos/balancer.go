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
	dialTimeout = time.Second // per server, before the next one is tried
	downFor     = time.Second // how long a server is the last choice after a failed dial
	healthEvery = 500 * time.Millisecond
)

// balancer is a least-connections load balancer that prefers ready servers, as WebSocket load balancers do.
type balancer struct {
	mu      sync.Mutex
	servers []*backend
}

type backend struct {
	addr    string
	conns   int
	failed  time.Time
	unready bool // its /readyz reported that it is not ready
}

func newBalancer(frontends []nodeSpec) *balancer {
	b := &balancer{}
	for _, p := range frontends {
		b.servers = append(b.servers, &backend{addr: p.listen()})
	}
	return b
}

// dial connects to the first server that answers.
func (b *balancer) dial(ctx context.Context) (net.Conn, error) {
	dialer := net.Dialer{Timeout: dialTimeout}
	last := errors.New("no server accepts clients")
	for tried := []*backend(nil); len(tried) < len(b.servers); {
		s := b.acquire(tried)
		conn, err := dialer.DialContext(ctx, "tcp4", s.addr)
		if err == nil {
			return &countedConn{Conn: conn, closed: sync.OnceFunc(func() { b.release(s, nil) })}, nil
		}
		b.release(s, err)
		tried, last = append(tried, s), err
	}
	return nil, last
}

// pollReadiness polls every server's /readyz until ctx ends. Without it, the balancer would prefer a draining server,
// which has the fewest connections but accepts no new ones.
func (b *balancer) pollReadiness(ctx context.Context) {
	client := &http.Client{Timeout: dialTimeout, Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	for sleep(ctx, healthEvery) {
		var all sync.WaitGroup
		for _, s := range b.all() {
			all.Go(func() {
				resp, err := client.Get("http://" + s.addr + "/readyz")
				if err == nil {
					_ = resp.Body.Close()
				}
				b.mu.Lock()
				defer b.mu.Unlock()
				s.unready = err == nil && resp.StatusCode != http.StatusOK // dial detects unreachable servers
			})
		}
		all.Wait()
	}
}

func (b *balancer) all() []*backend {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.servers)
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
		case s.unready || time.Since(s.failed) < downFor:
			return 1<<30 + s.conns
		}
		return s.conns
	}
	s := slices.MinFunc(b.servers, func(x, y *backend) int { return cmp.Compare(load(x), load(y)) })
	s.conns++
	return s
}

// release undoes acquire, after the connection has closed or the dial has failed with err.
func (b *balancer) release(s *backend, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.conns--
	if err != nil {
		s.failed = time.Now()
	}
}

// countedConn is a connection that counts toward its server's load until it is closed.
type countedConn struct {
	net.Conn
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
