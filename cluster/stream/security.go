package stream

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	grpcpeer "google.golang.org/grpc/peer"
)

var errPlain = errors.New("stream: a cluster secret is required for addresses other than loopback")

// isLoopback reports whether an address is reachable only from this machine.
func isLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// certCache issues this node's certificate when a handshake needs one, and caches it.
type certCache struct {
	mu       sync.Mutex
	cert     *tls.Certificate
	issuer   *Keys
	subject  identity
	issuedAt time.Time
}

func (p *certCache) certificate(k *Keys, id identity) (*tls.Certificate, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := time.Now(); p.cert == nil || p.issuer != k || p.subject != id || now.Sub(p.issuedAt) > certRenewAge {
		cert, err := k.issueCertificate(id, now)
		if err != nil {
			return nil, err
		}
		p.cert, p.issuer, p.subject, p.issuedAt = cert, k, id, now
	}
	return p.cert, nil
}

// credentials returns the credentials for both client and server. Each handshake uses the node's current keys and
// identity.
func (n *Net) credentials() credentials.TransportCredentials {
	if n.keys.Load() == nil {
		return &creds{insecure.NewCredentials(), n}
	}
	own := func() (*tls.Certificate, error) {
		return n.certs.certificate(n.keys.Load(), identity{n.cluster(), n.cfg.Self.Node})
	}
	return &creds{credentials.NewTLS(&tls.Config{
		MinVersion:             tls.VersionTLS13,
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // skips host names; VerifyConnection checks the chain and identity
		VerifyConnection:       func(cs tls.ConnectionState) error { return n.keys.Load().verify(&cs) },
		SessionTicketsDisabled: true,
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own() },
		GetClientCertificate:   func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own() },
	}), n}
}

// creds logs rejected handshakes, and records each socket so that it can be closed directly.
type creds struct {
	credentials.TransportCredentials
	net *Net
}

type authInfo struct {
	credentials.AuthInfo
	raw net.Conn
}

func (c *creds) Clone() credentials.TransportCredentials {
	return &creds{c.TransportCredentials.Clone(), c.net}
}

func (c *creds) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		if !errors.Is(err, io.EOF) { // EOF is just a peer's probe
			host, _, _ := net.SplitHostPort(raw.RemoteAddr().String())
			c.net.repeats.warn("rejected a connection", host, "from", raw.RemoteAddr().String(), "why", err.Error())
		}
		return nil, nil, err
	}
	return conn, authInfo{info, raw}, nil
}

// connectionState returns the TLS state of a stream's connection, which is nil for plaintext, and its socket.
func connectionState(ctx context.Context) (*tls.ConnectionState, net.Conn, error) {
	p, ok := grpcpeer.FromContext(ctx)
	if !ok {
		return nil, nil, errors.New("no peer")
	}
	info, raw := p.AuthInfo, net.Conn(nil)
	if a, ok := info.(authInfo); ok {
		info, raw = a.AuthInfo, a.raw
	}
	if t, ok := info.(credentials.TLSInfo); ok {
		return &t.State, raw, nil
	}
	return nil, raw, nil
}

// authenticate checks that the identity in a handshake matches the connection's certificate. It also checks that the
// certificate is still trusted, because the keys may have changed since the connection was made. It returns the socket.
func (n *Net) authenticate(ctx context.Context, claimed identity) (net.Conn, error) {
	state, raw, err := connectionState(ctx)
	if state == nil || err != nil {
		return raw, err
	}
	cert := state.PeerCertificates[0]
	if !n.keys.Load().trusts(cert) {
		return nil, errUntrusted
	}
	is, err := identityOf(cert)
	if err != nil {
		return nil, err
	}
	if is != claimed {
		return nil, fmt.Errorf("a peer claims to be node %x of cluster %q, but its certificate is for node %x of "+
			"cluster %q", claimed.node, claimed.cluster, is.node, is.cluster)
	}
	return raw, nil
}

// SetKeys replaces the node's issuing CA and its trusted CAs, and closes the connections whose certificates are no
// longer trusted. A peer that already has the new secret reconnects immediately with a new certificate.
func (n *Net) SetKeys(k *Keys) error {
	if n.keys.Load() == nil || k == nil {
		return errors.New("stream: cannot turn encryption on or off while the node is running")
	}
	n.keys.Store(k)
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.peers {
		p.checkCertificate()
	}
	return nil
}

// isTrusted reports whether the current keys trust the peer's certificate. For a relayed epoch, the relay has
// authenticated the peer.
func (e *epoch) isTrusted() bool {
	if e.first == nil {
		return true
	}
	state, _, err := connectionState(e.first)
	return err == nil && (state == nil || e.net.keys.Load().trusts(state.PeerCertificates[0]))
}
