//go:build linux

package bench

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"sync"
	"time"
)

// providerLatency is how long the push provider takes to answer.
const providerLatency = 100 * time.Millisecond

// pushProvider stands in for APNs on loopback. It accepts every notification, and checks no signature.
type pushProvider struct {
	*httptest.Server
	setting string // the value of --apns

	mu                  sync.Mutex
	chat                map[string]bool // by token and room
	firstChat, lastChat time.Time
	matches             map[string]matchPush // by token
	connections         int
	requests            int
}

// matchPush holds when Muster decided to notify a player, and when the provider got the notification.
type matchPush struct{ decided, received time.Time }

// startPushProvider writes a key and the provider's certificate to a directory.
func startPushProvider(dir string) (*pushProvider, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	p := &pushProvider{chat: map[string]bool{}, matches: map[string]matchPush{}}
	p.Server = httptest.NewUnstartedServer(p)
	p.EnableHTTP2, p.Config.ErrorLog = true, log.New(io.Discard, "", 0) // 0.3 abandons connections in the handshake
	p.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if state == http.StateNew {
			p.connections++
		}
	}
	p.StartTLS()
	keyFile, ca := filepath.Join(dir, "AuthKey_BENCH00001.p8"), filepath.Join(dir, "ca.pem")
	p.setting = keyFile + ",team=BENCH00002,topic=com.example.bench,url=" + p.URL + ",ca=" + ca
	if err := errors.Join(
		os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600),
		os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.Certificate().Raw}), 0o600),
	); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

func (p *pushProvider) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var payload struct {
		Muster struct {
			Kind, Room string
			Event      string `json:"lobby_event"`
			At         int64  `json:"at,string"`
		}
	}
	_ = json.NewDecoder(r.Body).Decode(&payload) // a notification that is not understood counts as missing
	m, token, now := payload.Muster, path.Base(r.URL.Path), time.Now()
	p.mu.Lock()
	p.requests++
	switch _, told := p.matches[token]; {
	case m.Kind != "notification":
	case m.Event == "match" && !told:
		p.matches[token] = matchPush{time.UnixMilli(m.At), now}
	case m.Room != "":
		if len(p.chat) == 0 {
			p.firstChat = now
		}
		p.chat[token+m.Room], p.lastChat = true, now
	}
	p.mu.Unlock()
	time.Sleep(providerLatency)
}

// counts returns how many different chat notifications have arrived, and how many players were told of a match.
func (p *pushProvider) counts() (chat, matches int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.chat), len(p.matches)
}

// received returns how many requests have arrived, including repeated notifications and cancellations.
func (p *pushProvider) received() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests
}
