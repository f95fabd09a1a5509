package web

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"muster/node/push/queue"
)

// service is a push service. An endpoint is a URL that a client chose, so nothing is sent but to these.
type service struct {
	name  string   // of its cursor and in metrics
	hosts []string // as in a URL; "*." stands for any names before the rest
	named bool     // by the operator: it may have any address
}

var makers = []service{
	{name: "google", hosts: []string{"fcm.googleapis.com", "jmt17.google.com"}},
	{name: "mozilla", hosts: []string{"updates.push.services.mozilla.com"}},
	{name: "apple", hosts: []string{"*.push.apple.com"}},
	{name: "microsoft", hosts: []string{"*.notify.windows.com"}},
}

// Services are those of the browsers' makers, and those that the operator has named.
type Services struct{ all []service }

// NewServices adds hosts to those of the makers.
func NewServices(hosts []string) (Services, error) {
	var all []service
	for _, text := range hosts {
		u, err := url.Parse("https://" + text)
		if err != nil || u.Host != text || u.Hostname() == "" || len(text) > 255 ||
			strings.Contains(strings.TrimPrefix(text, "*."), "*") {
			return Services{}, fmt.Errorf("%q is not a host such as push.example:8443 or *.push.example", text)
		}
		host := hostOf(u)
		if !slices.ContainsFunc(all, func(s service) bool { return s.hosts[0] == host }) {
			all = append(all, service{name: "https://" + host, hosts: []string{host}, named: true})
		}
	}
	return Services{append(all, makers...)}, nil
}

// of is the name of the first service that has a host; "": none.
func (ss Services) of(host string) string {
	if i := slices.IndexFunc(ss.all, func(s service) bool { return s.has(host) }); i >= 0 {
		return ss.all[i].name
	}
	return ""
}

func (s service) has(host string) bool {
	return slices.ContainsFunc(s.hosts, func(pattern string) bool {
		rest, any := strings.CutPrefix(pattern, "*")
		return host == pattern || any && strings.HasSuffix(host, rest)
	})
}

// hostOf is the host of an https URL as it is in the origin.
func hostOf(u *url.URL) string { return strings.TrimSuffix(strings.ToLower(u.Host), ":443") }

// client makes what talks to a service. roots nil: those of the system.
func (s service) client(roots *x509.CertPool) *http.Client {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost, transport.MaxConnsPerHost = queue.Parallel, queue.Parallel
	transport.MaxResponseHeaderBytes = queue.MaxAnswer
	if s.named {
		transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		dialer := net.Dialer{Timeout: queue.Timeout}
		if !s.named && s.has(hostOf(&url.URL{Host: address})) { // else it is the operator's proxy
			dialer.Control = onlyPublic
		}
		return dialer.DialContext(ctx, network, address)
	}
	return queue.NewClient(transport)
}

// onlyPublic sees the address that is really connected to, whatever a name was resolved to before.
func onlyPublic(_, address string, _ syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !public(to.Addr()) {
		return fmt.Errorf("%s is not a public address; list the host in --webpush-hosts to allow it", address)
	}
	return nil
}

var (
	nat64 = netip.MustParsePrefix("64:ff9b::/96")
	// Of IANA's registries of special addresses: what package netip takes for global and is not.
	special = []netip.Prefix{
		netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"),
		netip.MustParsePrefix("192.0.0.0/24"), netip.MustParsePrefix("198.18.0.0/15"),
		netip.MustParsePrefix("240.0.0.0/4"), netip.MustParsePrefix("::/3"), netip.MustParsePrefix("2001::/32"),
		netip.MustParsePrefix("2002::/16"), netip.MustParsePrefix("fec0::/10"),
	}
)

func public(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	if b := a.As16(); nat64.Contains(a) {
		a = netip.AddrFrom4([4]byte(b[12:]))
	}
	return a.IsGlobalUnicast() && !a.IsPrivate() &&
		!slices.ContainsFunc(special, func(p netip.Prefix) bool { return p.Contains(a) })
}
