package listen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"
)

// Limits on HTTP requests. They no longer apply once a connection is upgraded to a WebSocket. idleTimeout exceeds the
// 600 s for which load balancers keep connections, because a balancer returns 502 if the server closes a connection
// just as it is reused.
const (
	headerTimeout = 5 * time.Second   // TLS handshake, and request line with headers
	readTimeout   = 15 * time.Second  // whole request
	writeTimeout  = 30 * time.Second  // whole response
	idleTimeout   = 620 * time.Second // between requests
	maxHeader     = 16 << 10          // bytes; a bearer token of 8 KiB fits
)

// Open listens on a TCP address. sendBuffer is each connection's SO_SNDBUF in bytes, or 0 for the system default.
// Connections inherit it from the listening socket, so an accept costs no extra system call. TCP keep-alive is off,
// because WebSockets are pinged and idle HTTP connections are closed.
func Open(ctx context.Context, addr string, sendBuffer int) (net.Listener, error) {
	lc := net.ListenConfig{KeepAlive: -1, Control: control(sendBuffer)}
	ln, err := lc.Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	return ln, nil
}

// NewServer returns an HTTP/1.1 server with timeouts. WebSockets need HTTP/1.1, and the API gains nothing from HTTP/2.
// Errors from net/http are logged at debug level, because any client can cause them.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	log = cmp.Or(log, slog.Default())
	srv := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		Protocols:         new(http.Protocols),
	}
	srv.Protocols.SetHTTP1(true)
	return srv
}

// Serve runs srv until ctx is done. It then waits up to grace for requests to finish, and closes the remaining
// connections. It returns nil after an orderly shutdown. It does not wait for hijacked connections.
func Serve(ctx context.Context, srv *http.Server, ln net.Listener, grace time.Duration) error {
	failed := make(chan error, 1)
	go func() { failed <- srv.Serve(ln) }()
	select {
	case err := <-failed:
		return fmt.Errorf("listen: %w", err)
	case <-ctx.Done():
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
	defer cancel()
	err := srv.Shutdown(last)
	if errors.Is(err, context.DeadlineExceeded) {
		err = srv.Close()
	}
	if served := <-failed; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}
