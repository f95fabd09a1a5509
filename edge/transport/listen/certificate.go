package listen

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"muster/edge/secret"
	"muster/internal/repeats"
)

const (
	reloadEvery  = 10 * time.Second   // how often the files are checked
	expiresSoon  = 7 * 24 * time.Hour // a certificate this close to expiry causes a daily warning
	warningEvery = 24 * time.Hour
)

// Certificate is a TLS certificate in two PEM files that may change at any time. If the files are broken, do not match,
// or hold a certificate that is not currently valid, the last good certificate stays in use. It is safe for concurrent
// use.
type Certificate struct {
	certFile, keyFile string
	log               *slog.Logger
	current           atomic.Pointer[loadedCert]
	reloadNow         chan struct{} // signals Watch to check the files now
}

type loadedCert struct {
	tls     tls.Certificate
	expires time.Time
	content []byte // of both files
}

// LoadCertificate reads a certificate chain and its key. It rejects a certificate that is not currently valid.
func LoadCertificate(certFile, keyFile string, log *slog.Logger) (*Certificate, error) {
	log = cmp.Or(log, slog.Default())
	c := &Certificate{certFile: certFile, keyFile: keyFile, log: log, reloadNow: make(chan struct{}, 1)}
	content, err := c.readFiles()
	if err != nil {
		return nil, err
	}
	l, err := parseCertificate(content)
	if err != nil {
		return nil, err
	}
	c.current.Store(l)
	return c, nil
}

// Expires returns the time at which the current certificate expires.
func (c *Certificate) Expires() time.Time { return c.current.Load().expires }

// Config returns a configuration for TLS 1.2 or newer that uses the current certificate for each handshake.
func (c *Certificate) Config() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"http/1.1"},
		// Small first records help a browser to render a page early. A message is of no use until it is complete.
		DynamicRecordSizingDisabled: true,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &c.current.Load().tls, nil
		},
	}
}

// Watch reloads the files when they change, until ctx is done. It compares contents instead of modification times, so
// it also notices a mount that swaps symlinks, or two writes within one clock tick.
func (c *Certificate) Watch(ctx context.Context) {
	tick := time.NewTicker(reloadEvery)
	defer tick.Stop()
	var refused []byte // invalid content that has already been logged
	warnings := repeats.Filter{Interval: warningEvery, MaxKeys: 1}
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-c.reloadNow:
			refused = nil
		}
		refused = c.reload(refused)
		if time.Until(c.Expires()) >= expiresSoon {
			continue
		}
		if _, ok := warnings.Allow(""); ok {
			c.log.Warn("TLS certificate expires soon", "file", c.certFile, "expires", c.Expires())
		}
	}
}

// Reload makes Watch check the files now. If they are still invalid, Watch logs the error again.
func (c *Certificate) Reload() {
	select {
	case c.reloadNow <- struct{}{}:
	default:
	}
}

// reload loads the files if they have changed and are valid. It returns the content that it rejected, or nil.
func (c *Certificate) reload(refused []byte) []byte {
	content, err := c.readFiles()
	if err != nil {
		content = []byte(err.Error())
	} else if bytes.Equal(content, c.current.Load().content) {
		return nil
	}
	if bytes.Equal(content, refused) {
		return refused
	}
	var l *loadedCert
	if err == nil {
		l, err = parseCertificate(content)
	}
	if err != nil {
		c.log.Error("cannot load the new TLS certificate; keeping the previous one",
			"file", c.certFile, "error", err, "expires", c.Expires())
		return content
	}
	c.current.Store(l)
	c.log.Info("TLS certificate reloaded", "file", c.certFile, "expires", l.expires)
	return nil
}

// readFiles returns the contents of both files, separated by a NUL, which cannot occur in PEM.
func (c *Certificate) readFiles() ([]byte, error) {
	cert, err := os.ReadFile(c.certFile)
	if err != nil {
		return nil, fmt.Errorf("TLS certificate: %w", err)
	}
	key, err := os.ReadFile(c.keyFile)
	if err != nil {
		return nil, fmt.Errorf("TLS key: %w", err)
	}
	return bytes.Join([][]byte{secret.PEM(cert), secret.PEM(key)}, []byte{0}), nil
}

func parseCertificate(content []byte) (*loadedCert, error) {
	cert, key, _ := bytes.Cut(content, []byte{0})
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("TLS certificate: %w", err)
	}
	leaf := pair.Leaf
	if leaf == nil {
		if leaf, err = x509.ParseCertificate(pair.Certificate[0]); err != nil {
			return nil, fmt.Errorf("TLS certificate: %w", err)
		}
	}
	switch now := time.Now(); {
	case now.After(leaf.NotAfter):
		return nil, fmt.Errorf("TLS certificate: expired at %s", leaf.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(leaf.NotBefore):
		return nil, fmt.Errorf("TLS certificate: not valid before %s", leaf.NotBefore.UTC().Format(time.RFC3339))
	case leaf.IsCA && len(leaf.DNSNames)+len(leaf.IPAddresses) == 0:
		return nil, errors.New("TLS certificate: the first certificate in the file is a CA certificate; put the " +
			"server's certificate first")
	}
	return &loadedCert{tls: pair, expires: leaf.NotAfter, content: content}, nil
}
