package listen

import (
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Proxies are the networks that are trusted to report a client's address.
type Proxies []netip.Prefix

// ParseProxies parses networks (10.0.0.0/8, fd00::/8) and single addresses.
func ParseProxies(list []string) (Proxies, error) {
	var p Proxies
	for _, s := range list {
		prefix, err := netip.ParsePrefix(s)
		if err != nil {
			addr, err := netip.ParseAddr(s)
			if err != nil || addr.Zone() != "" {
				return nil, fmt.Errorf("trusted proxy %q is invalid; use an IP address or a network such as "+
					"10.0.0.0/8", s)
			}
			prefix = netip.PrefixFrom(addr, addr.BitLen())
		}
		if prefix.Bits() == 0 {
			return nil, fmt.Errorf("trusted proxy %q covers every address, so any client could forge its own; list "+
				"only your proxies", s)
		}
		p = append(p, prefix.Masked())
	}
	return p, nil
}

func (p Proxies) trusts(addr netip.Addr) bool {
	return slices.ContainsFunc(p, func(prefix netip.Prefix) bool { return prefix.Contains(addr) })
}

// Client returns the address of a request's client. That is the peer's address, unless the peer is a trusted proxy. In
// that case it is the last untrusted address in X-Forwarded-For or Forwarded.
//
// Both headers are read from the right, because an untrusted host can forge everything to the left of its own address.
// If both are present and disagree, Client ignores both: the proxy wrote one, and the client may have written the
// other.
func (p Proxies) Client(r *http.Request) netip.Addr {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}
	}
	addr := peer.Addr().Unmap().WithZone("")
	if !p.trusts(addr) {
		return addr
	}
	xff, forwarded := r.Header.Values("X-Forwarded-For"), r.Header.Values("Forwarded")
	byXFF := p.lastUntrusted(addr, xff, bare)
	byForwarded := p.lastUntrusted(addr, forwarded, forParam)
	switch {
	case len(forwarded) == 0:
		return byXFF
	case len(xff) == 0:
		return byForwarded
	case byXFF == byForwarded:
		return byXFF
	}
	return addr
}

// lastUntrusted scans a header from the right, and returns the first address that is not a trusted proxy. If it reaches
// an invalid entry, it returns the proxy that wrote the entry.
func (p Proxies) lastUntrusted(peer netip.Addr, lines []string, read func(string) string) netip.Addr {
	found := peer
	for _, line := range slices.Backward(lines) {
		for _, entry := range slices.Backward(strings.Split(line, ",")) {
			addr, ok := parseAddr(read(strings.TrimSpace(entry)))
			if !ok {
				return found
			}
			found = addr
			if !p.trusts(addr) {
				return found
			}
		}
	}
	return found
}

func bare(entry string) string { return entry }

// forParam returns the value of for= in an element of Forwarded (RFC 7239).
func forParam(element string) string {
	for pair := range strings.SplitSeq(element, ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if strings.EqualFold(name, "for") {
			return strings.Trim(value, `"`)
		}
	}
	return ""
}

// parseAddr parses an address, with or without brackets and a port.
func parseAddr(s string) (netip.Addr, bool) {
	if ap, err := netip.ParseAddrPort(s); err == nil {
		return ap.Addr().Unmap().WithZone(""), true
	}
	if rest, ok := strings.CutPrefix(s, "["); ok {
		s = strings.TrimSuffix(rest, "]")
	}
	addr, err := netip.ParseAddr(s)
	return addr.Unmap().WithZone(""), err == nil
}

// Handler returns middleware that sets a request's RemoteAddr to the client's address before it calls next.
func (p Proxies) Handler(next http.Handler) http.Handler {
	if len(p) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peer, err := netip.ParseAddrPort(r.RemoteAddr)
		if client := p.Client(r); err == nil && client != peer.Addr().Unmap().WithZone("") {
			r = r.WithContext(r.Context())
			r.RemoteAddr = netip.AddrPortFrom(client, 0).String()
		}
		next.ServeHTTP(w, r)
	})
}
