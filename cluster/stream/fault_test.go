package stream

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

// through makes a and b peers, where a, who dials, reaches b through a proxy.
func through(t testing.TB, a, b *node) *proxy {
	t.Helper()
	p := startProxy(t, b.self.Addr)
	far := b.self
	far.Addr = p.addr()
	b.SetPeers([]Peer{a.self})
	a.SetPeers([]Peer{far})
	connected(t, a, b)
	return p
}

func connected(t testing.TB, a, b *node) {
	t.Helper()
	wait.Until(t, "connected", func() bool { return a.up(b.self.Node) && b.up(a.self.Node) })
}

func TestReconnects(t *testing.T) {
	a, b := startNode(t, 1), startNode(t, 2)
	p := through(t, a, b)
	for round := range 5 {
		p.cut()
		wait.Until(t, "a new epoch", func() bool { return a.was("up 2") >= round+2 && b.was("up 1") >= round+2 })
		connected(t, a, b)
		if err := a.Send(2, 0, byte(round), nil); err != nil {
			t.Fatal(err)
		}
		wait.Until(t, "received", func() bool { return len(b.received()) == round+1 })
	}
	for i, told := range a.history() {
		if want := []string{"up 2", "down 2"}[i%2]; told != want {
			t.Errorf("the dialling end was told %q", a.history())
			break
		}
	}
}

func TestPeersAreLetGo(t *testing.T) {
	a, b := startNode(t, 1), startNode(t, 2)
	join(t, a, b)
	a.SetPeers(nil)
	wait.Until(t, "down", func() bool { return a.was("down 2") == 1 && b.was("down 1") == 1 })
	wait.Until(t, "forgotten", func() bool {
		a.Net.mu.Lock()
		defer a.Net.mu.Unlock()
		return len(a.peers) == 0
	})
	a.SetPeers([]Peer{b.self})
	connected(t, a, b)
}

// TestUninvited: an edge dials a core that has not heard of it.
func TestUninvited(t *testing.T) {
	core, edge := startNode(t, 1), startNode(t, 2)
	core.SetPeers(nil)
	far := core.self
	far.Dial = Here
	edge.SetPeers([]Peer{far})
	connected(t, core, edge)
	edge.Stop()
	wait.Until(t, "the edge is gone", func() bool { return core.was("refused 2") == 1 })
}

func TestRefusals(t *testing.T) {
	other, err := NewKeys([]byte("the secret of another cluster"))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change      func(*Config)
		forge       bool
		logA, logB  string
		wrongNodeID bool
	}{
		"another cluster": {change: func(cfg *Config) { cfg.Cluster = "d" },
			logA: `node n1 belongs to cluster \"d\", but node n2 belongs to cluster \"c\"`, logB: `node n1 belongs to cluster \"d\", but node n2 belongs to cluster \"c\"`},
		"another secret": {change: func(cfg *Config) { cfg.Keys = other }, logA: "unknown authority", logB: "rejected a connection"},
		"plain text":     {change: plain, logA: "cannot connect to a node", logB: "rejected a connection"},
		"no cluster yet": {change: func(cfg *Config) { cfg.Cluster = "" }},
		"a forged id":    {forge: true, logA: "its certificate is for node 9", logB: "its certificate is for node 9"},
		"another node":   {wrongNodeID: true, logA: "expected node 3 at this address, but node 2 answered"},
		"newer versions": {change: func(cfg *Config) { cfg.Wire = [2]uint8{2, 3} }, logA: "versions 2 to 3, but node n2 supports 1 to 1", logB: "versions 2 to 3, but node n2 supports 1 to 1"},
	} {
		t.Run(name, func(t *testing.T) {
			change := c.change
			if change == nil {
				change = func(*Config) {}
			}
			a, b := startNode(t, 1, change), startNode(t, 2)
			if c.forge {
				cert, err := testKeys(t).issueCertificate(identity{"c", 9}, time.Now())
				if err != nil {
					t.Fatal(err)
				}
				a.certs = certCache{cert: cert, issuer: a.keys.Load(), subject: identity{"c", 1}, issuedAt: time.Now()}
			}
			far := b.self
			if c.wrongNodeID {
				far.Node = 3
			}
			b.SetPeers([]Peer{a.self})
			a.SetPeers([]Peer{far})
			if c.logA == "" { // it does not even dial
				if a.Connected(2) {
					t.Error("connected")
				}
				a.SetCluster("c")
				connected(t, a, b)
				return
			}
			wait.Until(t, "said why", func() bool { return a.logged(c.logA) && (c.logB == "" || b.logged(c.logB)) })
			if a.Connected(2) || b.Connected(1) || len(a.history())+len(b.history()) > 0 {
				t.Error("connected", a.history(), b.history())
			}
		})
	}
}

func TestStartingNodeIsNotCalledForeign(t *testing.T) {
	a, b := startNode(t, 1), startNode(t, 2, func(cfg *Config) { cfg.Cluster = "" })
	b.SetPeers([]Peer{a.self})
	a.SetPeers([]Peer{b.self})
	wait.Until(t, "logged why", func() bool { return b.logged("node n2 has not joined its cluster yet") })
}

func TestListenRefuses(t *testing.T) {
	open, err := net.Listen("tcp", "0.0.0.0:0")
	if err != nil {
		t.Fatal(err)
	}
	defer open.Close()
	local := listen(t)
	defer local.Close()
	for name, cfg := range map[string]Config{
		"plain beyond loopback": {Self: Peer{Node: 1}, Listener: open, Classes: 1},
		"no node":               {Listener: local, Classes: 1},
		"no listener":           {Self: Peer{Node: 1}, Classes: 1},
		"no class":              {Self: Peer{Node: 1}, Listener: local},
		"many classes":          {Self: Peer{Node: 1}, Listener: local, Classes: 17},
	} {
		if n, err := Listen(cfg); err == nil {
			n.Stop()
			t.Error(name)
		}
	}
	n := startNode(t, 1, plain)
	if _, err := n.CallAddr(t.Context(), "192.0.2.1:1", "m", nil); !errors.Is(err, errPlain) {
		t.Error("plain text to a machine elsewhere:", err)
	}
}

func secrets(t *testing.T, list ...string) *Keys {
	t.Helper()
	var others [][]byte
	for _, s := range list[1:] {
		others = append(others, []byte(s))
	}
	k, err := NewKeys([]byte(list[0]), others...)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// TestSetKeys replaces the secret of running nodes. What they are connected by lasts until its secret is good no more; then they come
// back under the new one, and who does not have it is left out.
func TestSetKeys(t *testing.T) {
	old := func(cfg *Config) { cfg.Keys = secrets(t, was) }
	a, b, late := startNode(t, 1, old), startNode(t, 2, old), startNode(t, 3, old)
	join(t, a, b, late)
	for _, step := range [][]string{{was, is}, {is, was}} {
		for _, n := range []*node{a, b} {
			if err := n.SetKeys(secrets(t, step...)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if a.was("down 2") != 0 || b.was("down 1") != 0 || !a.up(3) {
		t.Error("a connection ended before its secret did")
	}
	for _, n := range []*node{a, b} {
		if err := n.SetKeys(secrets(t, is)); err != nil {
			t.Fatal(err)
		}
	}
	wait.Until(t, "back under the new secret", func() bool { return a.was("down 2") > 0 && a.up(2) && b.up(1) })
	wait.Until(t, "the third is left out", func() bool { return !a.up(3) && !b.up(3) && a.logged("unknown authority") })
	if a.was("refused 2")+b.was("refused 1") != 0 {
		t.Error("a node that lives was held dead")
	}
	if err := startNode(t, 4, plain).SetKeys(secrets(t, is)); err == nil {
		t.Error("plain text has keys")
	}
}

// believe says whether a node with these keys lets one with others in.
func (k *Keys) believe(t *testing.T, other *Keys) bool {
	cert, err := other.issueCertificate(identity{"c", 7}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(cert.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	return k.verify(&tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}) == nil
}

// While a secret is replaced, nodes of two neighbouring steps believe each other, and those that are further apart do not.
func TestKeysOfTwoSecrets(t *testing.T) {
	steps := []*Keys{secrets(t, was), secrets(t, was, is), secrets(t, is, was), secrets(t, is)}
	for i, one := range steps {
		for j, two := range steps {
			if both, want := one.believe(t, two) && two.believe(t, one), max(i-j, j-i) <= 1; both != want {
				t.Errorf("step %d and step %d: %v", i, j, both)
			}
		}
	}
	if _, err := NewKeys([]byte(was), []byte("short")); err == nil {
		t.Error("a short second secret")
	}
}

func TestKeys(t *testing.T) {
	if _, err := NewKeys([]byte("short")); err == nil {
		t.Error("a short secret")
	}
	one, two := testKeys(t), testKeys(t)
	if !one.ca.Equal(two.ca) {
		t.Error("two nodes derive two CAs")
	}
	key, err := GossipKey(secret)
	if err != nil || len(key) != 32 {
		t.Error(key, err)
	}
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "own"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	secretKey := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8})
	own, err := KeysFromCA(slices.Concat(cert, secretKey))
	if err != nil {
		t.Fatal(err)
	}
	derived := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: two.ca.Raw})
	for name, file := range map[string][]byte{
		"no certificate": secretKey, "no key": cert, "another's key": slices.Concat(derived, cert, secretKey),
	} {
		if _, err := KeysFromCA(file); err == nil {
			t.Error(name)
		}
	}
	both, err := KeysFromCA(slices.Concat(cert, secretKey, derived))
	if err != nil {
		t.Fatal(err)
	}
	if !both.believe(t, two) || two.believe(t, both) || !both.believe(t, own) || !own.believe(t, both) {
		t.Error("who believes whom while the CA is replaced")
	}
	use := func(cfg *Config) { cfg.Keys = own }
	join(t, startNode(t, 1, use), startNode(t, 2, use))
}

// TestNewerBuild speaks a version more, has a class more, and sends what nobody knows yet.
func TestNewerBuild(t *testing.T) {
	for _, newer := range []uint64{1, 2} {
		t.Run(fmt.Sprint("node ", newer), func(t *testing.T) {
			var nodes []*node
			for id := uint64(1); id <= 2; id++ {
				nodes = append(nodes, startNode(t, id, func(cfg *Config) {
					if id == newer {
						cfg.Wire, cfg.Classes = [2]uint8{1, 2}, 3
					}
				}))
			}
			join(t, nodes...)
			n, o := nodes[newer-1], nodes[2-newer]
			e := n.epoch(o.self.Node)
			if e.version != 1 || n.wire() != 1 || o.wire() != 1 {
				t.Errorf("version %d was chosen", e.version)
			}
			for i, q := range e.queues {
				if err := q.put(envelope{form: 200, kind: 1, payload: []byte("?")}); err != nil {
					t.Fatal(err)
				}
				if i < firstClass {
					if err := q.put(envelope{kind: 200, payload: []byte("12345678")}); err != nil {
						t.Fatal(err)
					}
				}
			}
			if err := n.Send(o.self.Node, 2, 0, []byte("to a class that the other lacks")); err != nil {
				t.Error(err)
			}
			for c := range Class(2) {
				if err := n.Send(o.self.Node, c, 0, []byte("after")); err != nil {
					t.Error(err)
				}
			}
			wait.Until(t, "the rest arrives", func() bool { return len(o.received()) == 2 && o.Skipped() == 6 })
			if n.Skipped() != 1 {
				t.Error("skipped at the sender:", n.Skipped())
			}
			o.Handle("m", false, func(context.Context, Peer, []byte) ([]byte, error) { return nil, nil })
			if _, err := n.Call(t.Context(), o.self.Node, "m", nil); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestSlowReceiver: its class fills up and refuses, the other class passes, and memory stays bounded.
func TestSlowReceiver(t *testing.T) {
	release := make(chan struct{})
	var others atomic.Int64
	a := startNode(t, 1)
	b := startNode(t, 2, func(cfg *Config) {
		cfg.Receive = func(_ Peer, c Class, _ byte, _ []byte) {
			if c == 0 {
				<-release
			} else {
				others.Add(1)
			}
		}
	})
	join(t, a, b)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	sent := int64(0)
	fill := func() (full int) {
		for range 100_000 {
			if err := a.Send(2, 0, 0, make([]byte, 1024)); err != nil {
				if !errors.Is(err, ErrFull) {
					t.Fatal(err)
				}
				return 1
			}
			sent++
		}
		t.Fatal("100 MB were queued")
		return 0
	}
	full := 0
	for full < 20 { // the windows fill as well
		full += fill()
		if err := a.SendWait(t.Context(), 2, 1, 0, nil); err != nil {
			t.Fatal(err)
		}
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	if grown := int64(after.HeapAlloc) - int64(before.HeapAlloc); grown > 20<<20 {
		t.Errorf("%d MiB are held for a peer that hangs", grown>>20)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	for err := error(nil); err == nil; {
		err = a.SendWait(ctx, 2, 0, 0, make([]byte, 1024))
	}
	wait.Until(t, "the other class passes", func() bool { return others.Load() == 20 })
	close(release)
	wait.Until(t, "room again", func() bool { return a.Send(2, 0, 0, nil) == nil })
}

// TestHungPeer stops reading from the socket: what is sent meanwhile is bounded, and Stop does not wait for it.
func TestHungPeer(t *testing.T) {
	a, b := startNode(t, 1), startNode(t, 2)
	p := through(t, a, b)
	p.hang()
	for sent := 0; ; sent++ {
		if sent > 100_000 {
			t.Fatal("100 MB were queued")
		}
		if err := a.Send(2, 0, 0, make([]byte, 1024)); errors.Is(err, ErrFull) {
			break
		}
	}
	a.Stop()
}
