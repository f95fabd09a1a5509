package stream

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"muster/test/testkit/wait"
)

const was, is = "the secret of long ago", "the secret of tomorrow"

// TestOldConnectionsAreOver keeps a connection from the time before the secret was replaced, of no peer, and a call on it whose request
// has not been sent. Neither is good for anything when the old secret is good no more.
func TestOldConnectionsAreOver(t *testing.T) {
	old := func(cfg *Config) { cfg.Keys = secrets(t, was) }
	core, other := startNode(t, 1, old), startNode(t, 2, old)
	core.Handle("m", false, func(context.Context, Peer, []byte) ([]byte, error) { return nil, nil })
	sock := socket{}
	conn, err := other.newClient(core.self.Addr, sock.set)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	md := other.hello(0, other.cfg.Wire, 0).metadata()
	md.Set(keyMethod, "m")
	open := func() grpcStream {
		s, err := conn.NewStream(metadata.NewOutgoingContext(t.Context(), md), bidiStream, callMethod)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	ask := func(s grpcStream) error {
		if err := s.SendMsg(&message{out: frameBuffer(nil)}); err != nil {
			return err
		}
		return s.RecvMsg(&message{})
	}
	early := open()
	if err := ask(open()); err != nil {
		t.Fatal(err)
	}
	if err := core.SetKeys(secrets(t, is)); err != nil {
		t.Fatal(err)
	}
	if ask(early) == nil {
		t.Error("a call that was begun before is answered")
	}
	if ask(open()) == nil {
		t.Error("a new call on an old connection is answered")
	}
}

// TestKeysReplacedMeanwhile replaces the secret when a peer has come back under the old one and nobody was told of it yet.
func TestKeysReplacedMeanwhile(t *testing.T) {
	told, hold := make(chan struct{}), make(chan struct{})
	release := sync.OnceFunc(func() { close(hold) })
	defer release()
	old := func(cfg *Config) { cfg.Keys = secrets(t, was) }
	a := startNode(t, 1, old)
	b := startNode(t, 2, old, func(cfg *Config) {
		down := cfg.Down
		first := sync.OnceFunc(func() { close(told); <-hold })
		cfg.Down = func(p Peer, refused bool) { first(); down(p, refused) }
	})
	through(t, a, b).cut()
	<-told
	wait.Until(t, "the peer is back", func() bool {
		b.Net.mu.Lock()
		p := b.peers[1]
		b.Net.mu.Unlock()
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.offered != nil
	})
	if err := b.SetKeys(secrets(t, is)); err != nil {
		t.Fatal(err)
	}
	release()
	wait.Until(t, "the peer is refused", func() bool { return a.logged("unknown authority") || b.was("up 1") > 1 })
	if b.was("up 1") > 1 {
		t.Error("it is taken with the old secret")
	}
}

// TestConnectionOutlivesCertificate: one that has expired opens no new connection, and ends none.
func TestConnectionOutlivesCertificate(t *testing.T) {
	k := secrets(t, was)
	made, err := k.issueCertificate(identity{"c", 7}, time.Now().Add(-certLifetime-time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(made.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	if k.verify(&tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert}}) == nil {
		t.Error("it opens a new connection")
	}
	if !k.trusts(cert) || !secrets(t, is, was).trusts(cert) || secrets(t, is).trusts(cert) {
		t.Error("a connection lasts as long as the secret is believed, and no longer")
	}
}
