package chaos

import (
	"fmt"
	"regexp"
	"strings"
)

// proxyProgram describes how to run one of the files in deploy/. Its strings can contain $ADDR, the address to
// listen on, $DIR, the directory of its files, and $CONNS, the number of clients that it must accept.
type proxyProgram struct {
	command        []string
	shipped, local string // the file's listening address, and its replacement
	main           string // the contents of $DIR/main, for the settings that belong to the machine
}

// proxyPrograms maps the names of the files to their programs.
var proxyPrograms = map[string]proxyProgram{
	"nginx.conf": {
		command: []string{"nginx", "-e", "stderr", "-c", "$DIR/main"},
		shipped: "listen 443", local: "listen $ADDR",
		main: `daemon off; master_process off; pid $DIR/pid; error_log stderr warn;
events { worker_connections 20000; }
http {
  access_log off; client_body_temp_path $DIR/tmp; proxy_temp_path $DIR/tmp;
  fastcgi_temp_path $DIR/tmp; uwsgi_temp_path $DIR/tmp; scgi_temp_path $DIR/tmp;
  include $DIR/nginx.conf;
}
`,
	},
	"haproxy.cfg": {
		command: []string{"haproxy", "-db", "-n", "$CONNS", "-f", "$DIR/haproxy.cfg"},
		shipped: "bind :443", local: "bind $ADDR",
	},
	"Caddyfile": {
		command: []string{"caddy", "run", "--adapter", "caddyfile", "--config", "$DIR/main"},
		shipped: "chat.example {",
		local:   "https://$ADDR {\nbind 127.0.0.1\ntls $DIR/../chat.example.pem $DIR/../chat.example.key",
		main:    "{\nadmin off\nauto_https off\n}\nimport $DIR/Caddyfile\n",
	},
}

// shippedUpstreams are the nodes' addresses in those files.
var shippedUpstreams = []string{"10.0.0.1:8000", "10.0.0.2:8000", "10.0.0.3:8000"}

// localize replaces the addresses and the certificate's directory in a proxy's file. It rejects a file with other
// addresses, which would send the test's traffic to other machines.
func (p proxyProgram) localize(text string, frontends []nodeSpec) (string, error) {
	for _, address := range append([]string{p.shipped}, shippedUpstreams...) {
		if !strings.Contains(text, address) {
			return "", fmt.Errorf("the file must contain %q, as the one in deploy/ does", address)
		}
	}
	for i, address := range shippedUpstreams {
		if i < len(frontends) {
			text = strings.ReplaceAll(text, address, frontends[i].listen())
			continue
		}
		quoted := regexp.QuoteMeta(address)
		text = regexp.MustCompile(`(?m)^\s*server .*`+quoted+`.*$| `+quoted).ReplaceAllString(text, "")
	}
	return strings.NewReplacer(p.shipped, p.local, "/etc/ssl", "$DIR/..").Replace(text), nil
}
