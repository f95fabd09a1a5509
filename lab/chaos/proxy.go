//go:build linux

package chaos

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
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/lab/launch"
)

// spareConns is how many connections a proxy accepts in addition to two for each session.
const spareConns = 2000

// certificateFile returns the path of the certificate that all proxies use.
func (c *campaign) certificateFile() string { return filepath.Join(c.dir, "chat.example.pem") }

// startProxies starts the proxies of Options.Proxy, if that is set, and points the workload's clients at them.
func (c *campaign) startProxies(ctx context.Context, count int) error {
	if c.opt.Proxy == "" {
		return nil
	}
	roots, err := writeCertificate(c.certificateFile())
	if err != nil {
		return err
	}
	addrs := make([]string, count)
	for i := range addrs {
		name := "proxy"
		if i > 0 {
			name += fmt.Sprint(i + 1)
		}
		if addrs[i], err = c.startProxy(ctx, name); err != nil {
			return err
		}
	}
	addr := addrs[0]
	if count > 1 {
		if c.floatingAddress, err = openFloatingAddress(addrs); err != nil {
			return err
		}
		addr = c.floatingAddress.listener.Addr().String()
	}
	c.load.url = "wss://" + addr + "/v1/ws"
	resuming := &tls.Config{RootCAs: roots, ClientSessionCache: tls.NewLRUClientSessionCache(0)} // as browsers are
	c.load.transport = &http.Transport{TLSClientConfig: resuming, DisableKeepAlives: true}
	return nil
}

func (c *campaign) stopProxies() {
	inParallel(c.proxies, (*node).kill)
	if c.floatingAddress != nil {
		c.floatingAddress.close()
	}
}

// startProxy starts one proxy, and returns its address once it accepts connections.
func (c *campaign) startProxy(ctx context.Context, name string) (addr string, err error) {
	port, err := launch.ReservePort()
	if err != nil {
		return "", err
	}
	addr = fmt.Sprint("127.0.0.1:", port)
	command, err := c.configureProxy(addr, filepath.Join(c.dir, name))
	if err != nil {
		return "", fmt.Errorf("--proxy: %w", err)
	}
	proxy := &node{
		nodeSpec: nodeSpec{name: name}, program: "env", args: command, crashed: c.crashed,
		logFile: filepath.Join(c.dir, "logs", name+".log"),
	}
	if err := proxy.start(); err != nil {
		return "", err
	}
	c.proxies = append(c.proxies, proxy)
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for proxy.running() && sleep(ctx, pollInterval) {
		if conn, err := net.Dial("tcp4", addr); err == nil {
			return addr, conn.Close()
		}
	}
	return "", fmt.Errorf("the proxy did not start: %s", proxy.failure(nil).lastLine())
}

// configureProxy writes a proxy's configuration to dir. It returns its environment and command as arguments for env.
func (c *campaign) configureProxy(addr, dir string) (command []string, err error) {
	name := filepath.Base(c.opt.Proxy)
	program := proxyPrograms[name]
	shipped, err := os.ReadFile(c.opt.Proxy)
	if err != nil {
		return nil, err
	}
	text, err := program.localize(string(shipped), c.load.frontends)
	if err != nil {
		return nil, err
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	expand := strings.NewReplacer("$ADDR", addr, "$DIR", dir, "$CONNS", fmt.Sprint(2*c.opt.Sessions+spareConns)).Replace
	command = []string{"HOME=" + dir} // Caddy saves its state there
	for _, word := range program.command {
		command = append(command, expand(word))
	}
	return command, errors.Join(os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, name), []byte(expand(text)), 0o644),
		os.WriteFile(filepath.Join(dir, "main"), []byte(expand(program.main)), 0o644))
}

// writeCertificate writes a self-signed certificate for 127.0.0.1 and its key to a .pem file, and the key alone to a
// .key file. It returns a pool that trusts the certificate.
func writeCertificate(file string) (*x509.CertPool, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "muster chaos"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(2 * day),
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
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certPEM)
	return roots, errors.Join(os.WriteFile(file, slices.Concat(certPEM, keyPEM), 0o600),
		os.WriteFile(strings.TrimSuffix(file, ".pem")+".key", keyPEM, 0o600))
}
