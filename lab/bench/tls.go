//go:build linux

package bench

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// certificate is a self-signed ECDSA certificate for 127.0.0.1, and the configuration of clients that trust it.
type certificate struct {
	certFile, keyFile string
	client            *tls.Config
}

// withTLS calls run, during which every new single server ends TLS itself, with the same certificate.
func (r *runner) withTLS(run func() error) error {
	dir, err := os.MkdirTemp("", "muster-tls-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if r.certificate, err = createCertificate(dir); err != nil {
		return err
	}
	defer func() { r.certificate = nil }()
	return run()
}

func createCertificate(dir string) (*certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	certDER, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
	c := &certificate{
		certFile: filepath.Join(dir, "cert.pem"), keyFile: filepath.Join(dir, "key.pem"),
		client: trustCertificate(certPEM),
	}
	return c, errors.Join(os.WriteFile(c.certFile, certPEM, 0o600), os.WriteFile(c.keyFile, keyPEM, 0o600))
}

// trustCertificate returns the configuration of clients that trust a self-signed certificate for 127.0.0.1.
func trustCertificate(certPEM []byte) *tls.Config {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certPEM)
	return &tls.Config{RootCAs: roots, ServerName: "127.0.0.1", NextProtos: []string{"http/1.1"}}
}

// tlsSession runs crypto/tls over two buffers, which the engine moves to and from a non-blocking socket. It is the
// net.Conn of its own tls.Conn.
//
// A handshake cannot be resumed after an error, so it runs as a coroutine that yields when it lacks input. After that,
// an empty buffer is a temporary error, which crypto/tls tolerates between and within records.
type tlsSession struct {
	net.Conn // nil: crypto/tls calls only Read and Write here
	conn     *tls.Conn
	in       bytes.Buffer
	out      []byte

	yield  func(error) bool     // nil once the handshake has ended
	resume func() (error, bool) // continues the handshake; returns its error, or false once it has succeeded
	stop   func()
}

func (s *tlsSession) Read(p []byte) (int, error) {
	for s.in.Len() == 0 {
		if s.yield == nil {
			return 0, unix.EAGAIN
		}
		if !s.yield(nil) {
			return 0, net.ErrClosed
		}
	}
	return s.in.Read(p)
}

func (s *tlsSession) Write(p []byte) (int, error) {
	s.out = append(s.out, p...)
	return len(p), nil
}

// startTLS begins the handshake on a socket that has just connected.
func (e *engine) startTLS(c *client) {
	s := &tlsSession{}
	s.conn = tls.Client(s, c.tlsConfig)
	s.resume, s.stop = iter.Pull(func(yield func(error) bool) {
		s.yield = yield
		if err := s.conn.Handshake(); err != nil {
			yield(err)
		}
		s.yield = nil
	})
	c.tls = s
	e.continueHandshake(c)
}

func (e *engine) continueHandshake(c *client) {
	switch err, waiting := c.tls.resume(); {
	case err != nil:
		e.drop(c, fmt.Errorf("TLS handshake: %w", err))
	case waiting:
		e.flushTLS(c)
	default:
		e.send(c, c.upgrade)
	}
}

func (e *engine) flushTLS(c *client) {
	e.write(c, c.tls.out)
	c.tls.out = c.tls.out[:0]
}

func (e *engine) sendTLS(c *client, data []byte) {
	if _, err := c.tls.conn.Write(data); err != nil {
		e.drop(c, fmt.Errorf("TLS: %w", err))
		return
	}
	e.flushTLS(c)
}

// receiveTLS handles bytes from the socket. They may be in e.buf, which it overwrites.
func (e *engine) receiveTLS(c *client, data []byte) {
	s := c.tls
	s.in.Write(data)
	if s.yield != nil {
		e.continueHandshake(c)
	}
	for s.yield == nil && c.phase != closed {
		n, err := s.conn.Read(e.buf[:])
		if n > 0 {
			e.receive(c, e.buf[:n])
		}
		switch {
		case errors.Is(err, unix.EAGAIN):
			return
		case errors.Is(err, io.EOF):
			e.drop(c, nil)
		case err != nil:
			e.drop(c, fmt.Errorf("TLS: %w", err))
		}
	}
}
