package clusterdemo

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"sync"
	"time"

	"muster/clients/wire"
)

// connectTimeout is that of the proxy files in deploy/.
const connectTimeout = time.Second

var errNoNode = errors.New("no node responds to health checks")

// proxy returns a handler that passes requests to one port of the nodes.
func (b *balancer) proxy(to port) http.Handler {
	return &httputil.ReverseProxy{
		Transport: retryingTransport{b, to},
		// Host stays as it is, because nodes compare it with the page's origin.
		Rewrite: func(p *httputil.ProxyRequest) { p.Out.URL.Scheme = "http" },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			if errors.Is(err, errNoNode) || isConnectError(err) {
				writeError(w, http.StatusServiceUnavailable, wire.CodeNotReady, "no node has responded; try again")
				return
			}
			http.Error(w, "the node closed the connection, and may have applied the request", http.StatusBadGateway)
		},
		ErrorLog: log.New(io.Discard, "", 0), // broken connections are the point of the demo
	}
}

// retryingTransport tries one node after another, as long as that cannot apply a request twice.
type retryingTransport struct {
	balancer *balancer
	port     port
}

// RoundTrip implements http.RoundTripper. If every node fails, it returns the result of the last.
func (t retryingTransport) RoundTrip(r *http.Request) (response *http.Response, err error) {
	err = errNoNode
	var tried []*upstream
	for {
		u := t.balancer.assign(t.port, tried)
		if u == nil {
			return response, err
		}
		if response != nil {
			response.Body.Close()
		}
		tried = append(tried, u)
		release := sync.OnceFunc(func() { t.balancer.release(u, t.port) })
		context.AfterFunc(r.Context(), release) // the context ends with the response or the socket
		response, err = t.send(r, u)
		if !shouldRetry(r, response, err) {
			return response, err
		}
		release()
	}
}

func (t retryingTransport) send(r *http.Request, u *upstream) (*http.Response, error) {
	// The kernel completes connects for a stopped process, which a machine without power would not.
	if state, _ := u.status(); state == silenced {
		pause(r.Context(), connectTimeout)
		return nil, &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
	}
	r = r.Clone(r.Context())
	r.URL.Host = u.addresses[t.port]
	if r.Body != nil {
		r.Body = io.NopCloser(r.Body) // a failed connect would close it
	}
	return direct.RoundTrip(r)
}

func shouldRetry(r *http.Request, response *http.Response, err error) bool {
	failed := err != nil || response.StatusCode == http.StatusServiceUnavailable
	repeatable := r.Method == http.MethodGet && r.Body == nil
	return isConnectError(err) || (failed && repeatable)
}

func isConnectError(err error) bool {
	failure, ok := errors.AsType[*net.OpError](err)
	return ok && failure.Op == "dial"
}
