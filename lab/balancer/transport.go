package balancer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
)

// ErrNoServer means that the balancer could not connect to a server.
var ErrNoServer = errors.New("no server accepts connections")

// Transport returns a transport that sends each request on a new connection to one port of a server, whatever the host
// of its URL. It tries one server after another, as long as that cannot apply the request twice. If all of them fail,
// the result is the last 503 response, or otherwise the last error.
func (b *Balancer) Transport(port Port) http.RoundTripper { return transport{b, port} }

type transport struct {
	*Balancer
	port Port
}

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.options.ProbeFirst {
		t.probeUntilReady(r.Context())
	}
	repeatable := r.Method == http.MethodGet && r.Body == nil
	var refusal *http.Response // a 503, whose Retry-After is of more use to the client than an error
	var tried []*server
	lastErr := ErrNoServer
	for {
		s := t.acquire(t.port, tried)
		if s == nil {
			break
		}
		tried = append(tried, s)
		response, err := t.send(r, s)
		if err == nil {
			if refusal != nil {
				refusal.Body.Close()
			}
			if response.StatusCode != http.StatusServiceUnavailable {
				return response, nil
			}
			refusal = response
		}
		lastErr = err
		t.markFailed(s)
		mayRetry := repeatable || errors.Is(err, ErrNoServer)
		if !mayRetry || r.Context().Err() != nil {
			break
		}
	}
	if refusal != nil {
		return refusal, nil
	}
	return nil, lastErr
}

// send sends a request to an acquired server, which it releases when the connection ends.
func (t transport) send(r *http.Request, s *server) (*http.Response, error) {
	release := sync.OnceFunc(func() { t.release(s, t.port) })
	tcp, err := t.dial(r.Context(), s)
	if err != nil {
		release()
		return nil, fmt.Errorf("%w: %w", ErrNoServer, err)
	}
	conn := &countedConn{TCPConn: tcp, release: release}
	once := http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return conn, nil },
		DisableKeepAlives: true,
	}
	r = r.Clone(r.Context())
	r.URL.Host = s.addresses[t.port]
	response, err := once.RoundTrip(r)
	if err != nil {
		conn.Close()
	}
	return response, err
}

func (t transport) dial(ctx context.Context, s *server) (*net.TCPConn, error) {
	if t.options.Unreachable != nil && t.options.Unreachable(s.index) {
		pause(ctx, t.options.ConnectTimeout)
		return nil, os.ErrDeadlineExceeded
	}
	dialer := net.Dialer{Timeout: t.options.ConnectTimeout, KeepAlive: -1} // probes would close dead connections
	conn, err := dialer.DialContext(ctx, "tcp4", s.addresses[t.port])
	if err != nil {
		return nil, err
	}
	return conn.(*net.TCPConn), nil
}

// countedConn is a connection that counts toward its server's load until it is closed.
type countedConn struct {
	*net.TCPConn
	release func()
}

func (c *countedConn) Close() error {
	c.release()
	return c.TCPConn.Close()
}
