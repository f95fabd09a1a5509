package edge

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/idna"

	"muster/internal/repeats"
)

// opaque is the origin that browsers send for a page from a file, and for sandboxed frames.
const opaque = "null"

// What regular expressions, variables and quotes leave in a setting, and no page has.
var (
	noScheme = regexp.MustCompile(`[^a-z0-9+.*?[\]-]`)
	noHost   = regexp.MustCompile("^\\^|[$+`“”‘’]|\\.\\.")
)

// Slips of the hand. Apps have schemes of their own, so only what is nearly http or https is one; and ? stands for a
// character, but not behind the whole last word of a host.
var (
	nearHTTP = regexp.MustCompile(`^([htps]{3,}|\w?https?\w?|(\wttp|h\wtp|ht\wp|htt\w)s?)$`)
	hasQuery = regexp.MustCompile(`(\.[a-z]{3,}|^localhost)\?([a-z][^.]*)?$|[.:]\d+\?[a-z][^.]*$`)
)

// ofPage is the address of a page, as it is copied from a browser: its origin, then a path, a query or a fragment.
var ofPage = regexp.MustCompile(`^(https?://[^/?#*]+)([/#]|\?\w+=)`)

// ParseOrigins reads a list of origins. Those that can never match are left out, and an error if there are no others.
func ParseOrigins(texts []string) (patterns []string, skipped []error, err error) {
	for _, text := range texts {
		if pattern, err := ParseOrigin(text); err != nil {
			skipped = append(skipped, fmt.Errorf("origin: %q can never match a page: %w", text, err))
		} else {
			patterns = append(patterns, pattern)
		}
	}
	if patterns == nil {
		return nil, nil, errors.Join(skipped...)
	}
	return patterns, skipped, nil
}

// ParseOrigin reads a setting: an origin such as https://app.example, or a host; * and the rest of path.Match allowed
// within a name. It returns the pattern that matches what browsers send, which is lower case, in ASCII and without
// default port. What no page can have is an error.
func ParseOrigin(text string) (string, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	if text == opaque || strings.HasPrefix(text, "file:") {
		return opaque, nil
	}
	if page := ofPage.FindStringSubmatch(text); page != nil {
		text = page[1]
	}
	scheme, host, found := strings.Cut(text, "://")
	if !found {
		scheme, host = "", text
	}
	if noScheme.MatchString(scheme) || noHost.MatchString(host) {
		return "", errors.New("not an origin; use * as the wildcard, as in https://*.app.example")
	}
	switch scheme {
	case "ws":
		scheme = "http"
	case "wss":
		scheme = "https"
	}
	if scheme != "http" && scheme != "https" && nearHTTP.MatchString(scheme) {
		return "", errors.New("the scheme is misspelled; use the form https://app.example")
	}
	host = strings.TrimRight(host, "/")
	if hasQuery.MatchString(host) {
		return "", errors.New("an origin cannot have a query; use the form https://app.example")
	}
	if strings.ContainsAny(host, "/@#%=&,;\"'<>{}|() ") {
		return "", errors.New("an origin cannot have a path or user name; use the form https://app.example")
	}
	name, port := host, ""
	if _, err := netip.ParseAddr(host); err != nil { // not ::1
		if i := strings.LastIndexByte(host, ':'); i > strings.LastIndexByte(host, ']') {
			name, port = host[:i], host[i+1:]
		}
	}
	name, err := hostPattern(name)
	if err != nil {
		return "", err
	}
	if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) &&
		!strings.ContainsAny(port, "*?[") {
		return "", errors.New("the port must be a number from 1 to 65535")
	}
	switch port = strings.TrimLeft(port, "0"); {
	case port == "443" && scheme == "":
		scheme = "https"
	case port == "80" && scheme == "":
		scheme = "http"
	}
	pattern := withoutDefault(scheme, strings.TrimSuffix(name+":"+port, ":"))
	if scheme != "" {
		pattern = scheme + "://" + pattern
	}
	if _, err := path.Match(pattern, ""); err != nil {
		return "", errors.New("the brackets do not match")
	}
	return pattern, nil
}

// hostPattern is a host name or address without port.
func hostPattern(name string) (string, error) {
	if addr, err := netip.ParseAddr(strings.Trim(name, "[]")); err == nil && addr.Is6() {
		return `\[` + addr.String() + `\]`, nil // or else a class of characters
	}
	switch {
	case name == "":
		return "", errors.New("the host is missing; use the form https://app.example")
	case name[0] == '.' && name != ".":
		return "", errors.New("a host cannot start with a dot; use *" + name)
	}
	ascii, err := idna.New(idna.MapForLookup(), idna.StrictDomainName(false)).ToASCII(name) // lets a * pass
	if err != nil {
		return "", errors.New("invalid host name; use the form https://app.example")
	}
	return ascii, nil
}

// withoutDefault is a host without the port that browsers leave out.
func withoutDefault(scheme, host string) string {
	switch scheme {
	case "https":
		return strings.TrimSuffix(host, ":443")
	case "http":
		return strings.TrimSuffix(host, ":80")
	}
	return host
}

// originAllowed lets in requests without an origin (no browser), from the host itself, and from those configured.
func (e *Edge) originAllowed(r *http.Request) bool {
	origin := strings.ToLower(r.Header.Get("Origin"))
	if origin == "" {
		return true
	}
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}
	host := withoutDefault(u.Scheme, u.Host)
	switch {
	case origin == opaque || u.Scheme == "file":
		u.Scheme, host = "", opaque
	case host == "":
		return false
	case host == withoutDefault(u.Scheme, strings.ToLower(r.Host)), e.cfg.Loopback && loopback(u.Hostname()):
		return true
	}
	for _, p := range e.cfg.Origins {
		target := host
		if strings.Contains(p, "://") {
			target = u.Scheme + "://" + host
		}
		if ok, err := path.Match(p, target); ok && err == nil {
			return true
		}
	}
	return false
}

// loopback tells whether browsers reach a host on their own machine, whatever the network says.
func loopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	if err == nil {
		return ip.IsLoopback() || ip.IsUnspecified()
	}
	return host == "localhost" || strings.HasSuffix(host, ".localhost")
}

// Bounds of what strangers can have logged of their origins.
const (
	originsLogged = 16 // in originsAgain
	originsAgain  = time.Minute
	originShown   = 200 // bytes
)

// newOriginFilter returns the filter for the log lines about rejected origins.
func newOriginFilter() *repeats.Filter {
	return &repeats.Filter{Interval: originsAgain, MaxKeys: originsLogged, Strict: true}
}

// logForeign says once a minute which pages are refused and what would let them in: a browser tells its user nothing.
func (e *Edge) logForeign(r *http.Request) {
	origin := r.Header.Get("Origin")
	origin = origin[:min(len(origin), originShown)]
	if _, ok := e.foreign.Allow(origin); ok {
		e.cfg.Log.Warn("rejected a page because of its origin; to allow it, add it to --origin",
			"origin", origin, "host", r.Host[:min(len(r.Host), originShown)], "client", r.RemoteAddr)
	}
}
