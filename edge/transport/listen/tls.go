package listen

import (
	"crypto/tls"
	"errors"
	"io"
	"net"

	"muster/edge/transport/tlsconn"
)

// UseTLS makes the front serve all connections over TLS. Call it before Serve.
func (f *Front) UseTLS(cert *Certificate) (err error) {
	f.tls, err = tlsconn.NewServer(cert.Config())
	return err
}

// handshakeTLS runs the TLS handshake. It returns nil if that fails or the front is closed.
func (f *Front) handshakeTLS(conn net.Conn) *tlsconn.Conn {
	defer f.removePending(conn)
	if !f.addPending(conn) {
		return nil
	}
	secured, err := f.tls.Handshake(conn, headerTimeout)
	if err != nil {
		if isPlainHTTP(err) {
			_, _ = io.WriteString(conn,
				"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n")
		}
		f.log.Debug("TLS handshake failed", "client", conn.RemoteAddr(), "error", err)
	}
	return secured
}

// isPlainHTTP reports whether a handshake failed because the client sent an HTTP request. The rule is net/http's.
func isPlainHTTP(err error) bool {
	bad, ok := errors.AsType[tls.RecordHeaderError](err)
	if !ok || bad.Conn == nil {
		return false
	}
	switch string(bad.RecordHeader[:]) {
	case "GET /", "HEAD ", "POST ", "PUT /", "OPTIO":
		return true
	}
	return false
}
