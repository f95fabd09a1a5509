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

// opaqueOrigin is the origin that browsers send for a local file and for a sandboxed frame.
const opaqueOrigin = "null"

// These patterns match text that no origin contains, but that a regular expression, an unexpanded variable or quotes
// leave in a setting.
var (
	invalidScheme = regexp.MustCompile(`[^a-z0-9+.*?[\]-]`)
	invalidHost   = regexp.MustCompile("^\\^|[$+`“”‘’]|\\.\\.")
)

// These patterns match typing errors. Native apps have their own schemes, so a scheme counts as misspelled only if it
// is close to http or https. A ? is a wildcard for one character, except after a host's complete last label or its
// port, where it starts a query.
var (
	nearHTTP = regexp.MustCompile(`^([htps]{3,}|\w?https?\w?|(\wttp|h\wtp|ht\wp|htt\w)s?)$`)
	hasQuery = regexp.MustCompile(`(\.[a-z]{3,}|^localhost)\?([a-z][^.]*)?$|[.:]\d+\?[a-z][^.]*$`)
)

// pageURL matches a page's URL as copied from a browser: its origin, followed by a path, a query or a fragment.
var pageURL = regexp.MustCompile(`^(https?://[^/?#*]+)([/#]|\?\w+=)`)

// ParseOrigins parses a list of origins with ParseOrigin. It skips invalid ones, and fails only if all are invalid.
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

// ParseOrigin parses an origin such as https://app.example, or a host. Both may contain the wildcards of path.Match. It
// returns a pattern in the form that browsers send: lower case, ASCII and without the default port. It fails if the
// text can never match a page's origin.
func ParseOrigin(text string) (string, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	if text == opaqueOrigin || strings.HasPrefix(text, "file:") {
		return opaqueOrigin, nil
	}
	if page := pageURL.FindStringSubmatch(text); page != nil {
		text = page[1]
	}
	scheme, host, found := strings.Cut(text, "://")
	if !found {
		scheme, host = "", text
	}
	if invalidScheme.MatchString(scheme) || invalidHost.MatchString(host) {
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
	if _, err := netip.ParseAddr(host); err != nil { // a bare IPv6 address such as ::1 has no port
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
	pattern := trimDefaultPort(scheme, strings.TrimSuffix(name+":"+port, ":"))
	if scheme != "" {
		pattern = scheme + "://" + pattern
	}
	if _, err := path.Match(pattern, ""); err != nil {
		return "", errors.New("the brackets do not match")
	}
	return pattern, nil
}

// hostPattern returns the pattern for a host name or an IP address without a port.
func hostPattern(name string) (string, error) {
	if addr, err := netip.ParseAddr(strings.Trim(name, "[]")); err == nil && addr.Is6() {
		return `\[` + addr.String() + `\]`, nil // unescaped brackets would be a character class
	}
	switch {
	case name == "":
		return "", errors.New("the host is missing; use the form https://app.example")
	case name[0] == '.' && name != ".":
		return "", errors.New("a host cannot start with a dot; use *" + name)
	}
	ascii, err := idna.New(idna.MapForLookup(), idna.StrictDomainName(false)).ToASCII(name) // allows *
	if err != nil {
		return "", errors.New("invalid host name; use the form https://app.example")
	}
	return ascii, nil
}

// trimDefaultPort removes the scheme's default port from host, as browsers do.
func trimDefaultPort(scheme, host string) string {
	switch scheme {
	case "https":
		return strings.TrimSuffix(host, ":443")
	case "http":
		return strings.TrimSuffix(host, ":80")
	}
	return host
}

// originAllowed reports whether a request's origin is the node's own host or is allowed by the configuration. A request
// without an origin is not from a browser, and is allowed too.
func (e *Edge) originAllowed(r *http.Request) bool {
	origin := strings.ToLower(r.Header.Get("Origin"))
	if origin == "" {
		return true
	}
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}
	host := trimDefaultPort(u.Scheme, u.Host)
	switch {
	case origin == opaqueOrigin || u.Scheme == "file":
		u.Scheme, host = "", opaqueOrigin
	case host == "":
		return false
	case host == trimDefaultPort(u.Scheme, strings.ToLower(r.Host)), e.cfg.Loopback && IsLoopback(u.Hostname()):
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

// IsLoopback reports whether browsers resolve a host to their own machine, regardless of DNS.
func IsLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	if err == nil {
		return ip.IsLoopback() || ip.IsUnspecified()
	}
	return host == "localhost" || strings.HasSuffix(host, ".localhost")
}

// Limits on logging rejected origins, which unauthenticated clients choose.
const (
	maxLoggedOrigins  = 16 // distinct origins per originLogInterval
	originLogInterval = time.Minute
	maxLoggedLength   = 200 // bytes
)

// newOriginFilter returns the filter for the log lines about rejected origins.
func newOriginFilter() *repeats.Filter {
	return &repeats.Filter{Interval: originLogInterval, MaxKeys: maxLoggedOrigins, Strict: true}
}

// logRejectedOrigin logs a rejected origin and how to allow it, at most once a minute per origin. The log is the only
// hint, because browsers don't show why a handshake failed.
func (e *Edge) logRejectedOrigin(r *http.Request) {
	origin := r.Header.Get("Origin")
	origin = origin[:min(len(origin), maxLoggedLength)]
	if _, ok := e.rejectedOrigins.Allow(origin); ok {
		e.cfg.Log.Warn("rejected a page because of its origin; to allow it, add it to --origin",
			"origin", origin, "host", r.Host[:min(len(r.Host), maxLoggedLength)], "client", r.RemoteAddr)
	}
}
