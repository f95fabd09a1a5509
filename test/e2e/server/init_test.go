package server

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	muster "muster/clients/go"
	"muster/test/testkit"
)

// What init makes is all that a server, a token for it and a look at it need, whatever the folder is called.
func TestInit(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "my, first $server")
	out, err := testkit.Run(t, "init", dir, "--host", "presence.example", "--origin",
		"https://app.example,*.app.example")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "muster.yaml")
	if !strings.Contains(out, "muster serve --config '"+file+"'") {
		t.Errorf("no word of how to go on:\n%s", out)
	}
	p := testkit.Start(t, "serve", "--config", file, "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0")
	listen, api := p.WaitReady()

	token, err := testkit.Run(t, "token", "ann", "--config", file)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := os.ReadFile(filepath.Join(dir, "tls.crt"))
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(certificate) {
		t.Fatalf("tls.crt: %v", err)
	}
	trusting := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	options := muster.Options{Token: strings.TrimSpace(token), HTTPClient: trusting}
	client, err := muster.Dial(t.Context(), "wss://"+listen, options)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	testkit.Start(t, "watch", "ann", "--config", file, "--listen", listen).WaitLine("ann online")
	testkit.Start(t, "explain", "ann", "--config", file, "--api-listen", api).WaitLine("online")
}
