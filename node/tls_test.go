package node_test

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/test/testkit/rawsocket"
)

// With a certificate, the port for clients serves requests and both kinds of WebSockets over TLS.
func TestTLSPort(t *testing.T) {
	site := httptest.NewTLSServer(nil) // has a certificate for 127.0.0.1, and a client that trusts it
	defer site.Close()
	cfg, dir := pusherConfig(), t.TempDir()
	cfg.JWTKey, cfg.TLSCert, cfg.TLSKey = sseSecret, filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	key := must(x509.MarshalPKCS8PrivateKey(site.TLS.Certificates[0].PrivateKey))
	for file, block := range map[string]*pem.Block{
		cfg.TLSCert: {Type: "CERTIFICATE", Bytes: site.Certificate().Raw},
		cfg.TLSKey:  {Type: "PRIVATE KEY", Bytes: key},
	} {
		if err := os.WriteFile(file, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	url := fmt.Sprint("https://", start(t, cfg).Addr())
	answers(t, func() string { return inWords(must(site.Client().Get(url + "/healthz"))) }, "200 ")

	connect := fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"d"}}`, signed(auth.Claims{User: "ann"}))
	for _, c := range []struct{ path, send, want string }{
		{wire.Path, connect, `"id":1`},
		{"/app/key?protocol=7", `{"event":"pusher:ping"}`, "pusher:pong"},
	} {
		ws := rawsocket.OpenWith(t, url+c.path, &websocket.DialOptions{HTTPClient: site.Client()})
		ws.Send(c.send)
		ws.Until(c.want)
	}
}
