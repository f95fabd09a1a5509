package deploy

import (
	"bufio"
	"context"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/edge/auth"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

// Where .ci/packages.sh unpacks Debian's proxies.
var unpacked = testkit.Path("bin/proxies")

var proxiedKey = strings.Repeat("secret", 6)

// proxy is the program for one of the files in deploy/.
type proxy struct {
	file    string
	client  string                     // address from which the test comes
	command []string                   // gets the file as its last argument
	here    func(addr string) []string // old, new: the file is for a machine of its own
}

// Directories that nginx wants though it stores nothing in them here.
const temporary = "client_body_temp_path /etc/ssl/a; proxy_temp_path /etc/ssl/b; fastcgi_temp_path /etc/ssl/c;\n" +
	"uwsgi_temp_path /etc/ssl/d; scgi_temp_path /etc/ssl/e;\n"

var proxies = map[string]proxy{
	"nginx": {"nginx.conf", "127.0.0.2", []string{"usr/sbin/nginx", "-e", "stderr", "-c"}, func(addr string) []string {
		return []string{
			"listen 443", "listen " + addr,
			"upstream muster {",
			"daemon off;\nmaster_process off;\npid /etc/ssl/pid;\nevents {}\nhttp {\naccess_log off;\n" + temporary +
				"upstream muster {", "\n  }\n}\n", "\n  }\n}\n}\n",
		}
	}},
	"haproxy": {"haproxy.cfg", "127.0.0.3", []string{"usr/sbin/haproxy", "-db", "-f"}, func(addr string) []string {
		return []string{"bind :443", "bind " + addr, "maxconn 100000", "maxconn 100"}
	}},
	"caddy": {"Caddyfile", "127.0.0.4", []string{"usr/bin/caddy", "run", "--adapter", "caddyfile", "--config"},
		func(addr string) []string {
			return []string{"chat.example {", "{\nadmin off\nauto_https off\n}\nhttps://" + addr +
				" {\ntls /etc/ssl/chat.example.pem /etc/ssl/chat.example.key"}
		}},
}

// The proxies of Debian, with the settings of deploy/, let browsers with the site's own pages in, and no others,
// though two of the three nodes are down, and tell who they are.
func TestProxies(t *testing.T) {
	t.Parallel()
	m := testkit.Start(t, "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--api-listen",
		"127.0.0.1:0", "--trusted-proxy", "127.0.0.1", "--webpush-subject", "mailto:ops@app.example",
		"--pusher", "--pusher-key", "key", "--pusher-secret", proxiedKey,
		"--jwt-key", proxiedKey, "--api-key", strings.Repeat("key", 12))
	node, _ := m.WaitReady()
	for name, p := range proxies {
		t.Run(name, func(t *testing.T) {
			browser, addr := p.start(t, node, "127.0.0.1:"+testkit.FreePort(t), "127.0.0.1:"+testkit.FreePort(t))
			wait.Until(t, "the proxy to listen", func() bool { return visit(t, browser, addr, "https://"+addr) != 0 })
			for range 6 {
				if got := visit(t, browser, addr, "https://"+addr); got != http.StatusSwitchingProtocols {
					t.Errorf("its own page: status %d", got)
				}
			}
			if got := visit(t, browser, addr, "https://other.example"); got != http.StatusForbidden {
				t.Errorf("another site's page: status %d", got)
			}
			m.WaitLine("client=" + p.client + ":") // whose token was refused
			visitWithoutSocket(t, browser, addr)
			checkRoutes(t, browser, addr)
			checkFiles(t, browser, addr)
		})
	}
}

// visit opens a socket as a page of origin does, and returns the status of the answer; 0: there was none.
func visit(t *testing.T, browser *http.Client, addr, origin string) int {
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	ws, resp, err := rawsocket.Dial(t, "wss://"+addr+"/v1/ws", &websocket.DialOptions{
		HTTPClient: browser, HTTPHeader: http.Header{"Origin": {origin}}, Subprotocols: []string{"muster.v1.json"},
	})
	if err == nil {
		defer ws.CloseNow()
		_ = ws.Write(ctx, websocket.MessageText, []byte(`{"id":1,"connect":{"token":"x"}}`))
		_, _, _ = ws.Read(ctx)
	}
	if resp == nil {
		return 0
	}
	return resp.StatusCode
}

// visitWithoutSocket has a connect answered as an event. The stream is still open after its first one, or the POST
// would find none: so nothing is buffered.
func visitWithoutSocket(t *testing.T, browser *http.Client, addr string) {
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	token, _ := (&node.Config{JWTKey: proxiedKey}).Sign(auth.Claims{User: "ann"}, time.Hour)
	call := func(method, path, key, body string) *http.Response {
		r, _ := http.NewRequestWithContext(ctx, method, "https://"+addr+path, strings.NewReader(body))
		r.Header = http.Header{
			"Origin": {"https://" + addr}, "Authorization": {"Bearer " + token},
			"Muster-Stream": {key}, "Muster-Frame": {"1"},
		}
		resp, err := browser.Do(r)
		if err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
		t.Cleanup(func() { resp.Body.Close() })
		return resp
	}
	for call("POST", "/v1/command", "", `{"ping":{}}`).StatusCode != http.StatusOK { // until the node is ready
	}
	connect := `{"id":1,"connect":{"token":"` + token + `","device_id":"d"}}`
	for { // a machine that stands still misses the time for connect
		for events := bufio.NewScanner(call("GET", "/v1/sse", "", "").Body); events.Scan(); {
			if key, ok := strings.CutPrefix(events.Text(), `data: {"key":"`); ok {
				call("POST", "/v1/sse", strings.TrimSuffix(key, `"}`), connect)
			} else if strings.Contains(events.Text(), `"user":"ann"`) {
				return
			}
		}
	}
}

// start runs the proxy in front of three nodes and returns a client that trusts its certificate, and its address.
func (p proxy) start(t *testing.T, nodes ...string) (browser *http.Client, addr string) {
	dir, addr := t.TempDir(), "127.0.0.1:"+testkit.FreePort(t)
	site := httptest.NewTLSServer(nil) // has a certificate for 127.0.0.1
	t.Cleanup(site.Close)
	key, err := x509.MarshalPKCS8PrivateKey(site.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: site.Certificate().Raw})
	text := strings.NewReplacer(slices.Concat(p.here(addr), []string{
		"10.0.0.1:8000", nodes[0], "10.0.0.2:8000", nodes[1], "10.0.0.3:8000", nodes[2],
	})...).Replace(deployFile(t, p.file))
	text = strings.ReplaceAll(text, "/etc/ssl", dir)
	for name, content := range map[string][]byte{
		p.file: []byte(text), "chat.example.pem": slices.Concat(certPEM, keyPEM), "chat.example.key": keyPEM,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p.run(t, dir)
	browser = site.Client()
	from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(p.client)}}
	browser.Transport.(*http.Transport).DialContext = from.DialContext
	return browser, addr
}

// run starts the program with its file in dir.
func (p proxy) run(t *testing.T, dir string) {
	program := filepath.Join(unpacked, p.command[0])
	if _, err := os.Stat(program); err != nil {
		t.Fatal(err, "; sh .ci/packages.sh brings it")
	}
	cmd := exec.Command(program, append(p.command[1:], filepath.Join(dir, p.file))...)
	libraries, _ := filepath.Glob(filepath.Join(unpacked, "usr/lib/*-linux-gnu"))
	cmd.Env = append(os.Environ(), "HOME="+dir, "LD_LIBRARY_PATH="+strings.Join(libraries, ":"))
	running := testkit.StartCommand(t, cmd)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(running.Output())
		}
	})
}

// Plain settings for the HTTP API, which say nothing of streams; ADDR is the proxy's address, NODE muster's, DIR for
// files.
var plainProxies = map[string]string{
	"nginx": "daemon off;\nmaster_process off;\npid DIR/pid;\nevents {}\nhttp {\naccess_log off;\n" +
		strings.ReplaceAll(temporary, "/etc/ssl", "DIR") +
		"server {\nlisten ADDR;\nlocation / { proxy_pass http://NODE; }\n}\n}\n",
	"haproxy": "defaults\n  mode http\n  timeout connect 5s\n  timeout client 30s\n  timeout server 30s\nlisten " +
		"api\n  bind ADDR\n  server n NODE\n",
	"caddy": "{\nadmin off\nauto_https off\n}\nhttp://ADDR {\nreverse_proxy NODE\n}\n",
}

// A stream of events comes through proxies that know nothing of it, and a HEAD of it ends.
func TestStreamThroughProxies(t *testing.T) {
	t.Parallel()
	m := testkit.Start(t, "serve", "--dev", "--events", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0")
	_, node := m.WaitReady()
	for name, text := range plainProxies {
		t.Run(name, func(t *testing.T) {
			dir, addr := t.TempDir(), "127.0.0.1:"+testkit.FreePort(t)
			text = strings.NewReplacer("ADDR", addr, "NODE", node, "DIR", dir).Replace(text)
			if err := os.WriteFile(filepath.Join(dir, proxies[name].file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			proxies[name].run(t, dir)
			ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
			defer cancel()
			ask := func(method string) *http.Response {
				r, err := http.NewRequestWithContext(ctx, method, "http://"+addr+"/v1/events?cursor=now", nil)
				if err != nil {
					t.Fatal(err)
				}
				r.Header.Set("Authorization", "Bearer muster-dev")
				r.Header.Set("Accept", "text/event-stream")
				for {
					resp, err := http.DefaultClient.Do(r)
					if ctx.Err() != nil {
						t.Fatalf("%s: %v", method, err)
					}
					if err == nil { // else the proxy does not listen yet
						return resp
					}
				}
			}
			head := ask(http.MethodHead)
			head.Body.Close()
			stream := ask(http.MethodGet)
			defer stream.Body.Close()
			line, err := bufio.NewReader(stream.Body).ReadString('\n')
			if head.StatusCode != http.StatusOK || !strings.HasPrefix(line, "id: ") {
				t.Errorf("HEAD: %s; the stream begins with %q, %v", head.Status, line, err)
			}
		})
	}
}
