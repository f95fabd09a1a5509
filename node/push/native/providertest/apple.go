package providertest

import (
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/golang-jwt/jwt/v5"
)

// checkApple decodes a request to APNs, or returns Apple's answer to an invalid one.
func (s *Server) checkApple(r *http.Request, body []byte) (p Push, invalid Answer) {
	token, isDevice := strings.CutPrefix(r.URL.Path, "/3/device/")
	p = Push{Token: token, Size: len(body), Headers: map[string]string{}}
	p.Bearer, _ = strings.CutPrefix(r.Header.Get("Authorization"), "bearer ")
	for name := range r.Header {
		if lower := strings.ToLower(name); strings.HasPrefix(lower, "apns-") {
			p.Headers[lower] = r.Header.Get(name)
		}
	}
	var payload struct {
		APS    *APS
		Muster map[string]string
	}
	_, notHex := hex.DecodeString(token)
	switch expires := s.verifyProviderToken(p.Bearer); {
	case r.ProtoMajor != 2 || r.Method != http.MethodPost:
		return p, Answer{Status: 405, Reason: "MethodNotAllowed"}
	case !isDevice:
		return p, Answer{Status: 404, Reason: "BadPath"}
	case expires.IsZero():
		return p, Answer{Status: 403, Reason: "InvalidProviderToken"}
	case time.Now().After(expires):
		return p, Answer{Status: 403, Reason: "ExpiredProviderToken"}
	case token == "" || notHex != nil:
		return p, Answer{Status: 400, Reason: "BadDeviceToken"}
	case p.Headers["apns-topic"] != Topic:
		return p, Answer{Status: 400, Reason: "BadTopic"}
	case len(body) > maxPayload:
		return p, Answer{Status: 413, Reason: "PayloadTooLarge"}
	case !utf8.Valid(body) || json.Unmarshal(body, &payload) != nil || payload.APS == nil:
		return p, Answer{Status: 400, Reason: "PayloadEmpty"}
	}
	p.APS, p.Data = *payload.APS, payload.Muster
	if reason := checkAppleHeaders(p); reason != "" {
		return p, Answer{Status: 400, Reason: reason}
	}
	return p, Answer{}
}

// checkAppleHeaders returns Apple's reason for rejecting a push's headers, or "".
func checkAppleHeaders(p Push) string {
	expiration, err := strconv.ParseUint(p.Headers["apns-expiration"], 10, 32) // seconds; milliseconds would overflow
	visible := p.APS.Alert != nil || p.APS.Badge != nil || p.APS.Sound != ""
	switch {
	case visible != (p.Headers["apns-push-type"] == "alert"):
		return "InvalidPushType"
	case !slices.Contains([]string{"10", "5", "1"}, p.Headers["apns-priority"]):
		return "BadPriority"
	case err != nil || expiration != 0 && int64(expiration) < time.Now().Add(-time.Hour).Unix():
		return "BadExpirationDate"
	case len(p.Headers["apns-collapse-id"]) > 64:
		return "BadCollapseId"
	}
	return ""
}

// verifyProviderToken returns when a provider token expires, or the zero time if it is invalid.
func (s *Server) verifyProviderToken(bearer string) time.Time {
	if expires := s.expiry(bearer); !expires.IsZero() {
		return expires
	}
	claims := &jwt.RegisteredClaims{}
	token, err := jwt.ParseWithClaims(bearer, claims,
		func(*jwt.Token) (any, error) { return &s.appleKey.PublicKey, nil },
		jwt.WithValidMethods([]string{"ES256"}), jwt.WithIssuer(Team), jwt.WithIssuedAt(), jwt.WithLeeway(time.Minute))
	if err != nil || token.Header["kid"] != KeyID || claims.IssuedAt == nil {
		return time.Time{}
	}
	s.setExpiry(bearer, claims.IssuedAt.Add(time.Hour))
	return s.expiry(bearer)
}

func writeApple(w http.ResponseWriter, a Answer) {
	w.Header().Set("apns-id", "eabeae54-14a8-11e5-b60b-1697f925ec7b")
	if a.Status == 0 {
		return
	}
	writeJSON(w, a.Status, struct {
		Reason    string `json:"reason"`
		Timestamp int64  `json:"timestamp,omitempty"`
	}{a.Reason, a.Timestamp})
}
