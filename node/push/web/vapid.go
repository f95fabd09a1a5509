package web

import (
	"context"
	"crypto/ecdsa"
	"encoding/base64"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/sync/singleflight"
)

const (
	tokenLasts = 12 * time.Hour // half of the maximum, to tolerate clock skew in both directions
	tokenUsed  = time.Hour      // Apple allows no more than one new token an hour
	maxTokens  = 1000           // some services have many hosts, and clients can invent more
)

// CheckSubject validates the contact address that is sent to push services.
func CheckSubject(subject string) error {
	u, err := url.Parse(subject)
	if err == nil && !strings.Contains(subject, " ") {
		user, domain, _ := strings.Cut(u.Opaque, "@")
		mail := u.Scheme == "mailto" && user != "" && domain != "" && !strings.Contains(u.Opaque, ":")
		if mail || u.Scheme == "https" && u.Host != "" {
			return nil
		}
	}
	return fmt.Errorf("%q is not a contact such as mailto:ops@app.example or https://app.example", subject)
}

// isLocalSubject reports whether a valid subject's host exists only on a local network.
func isLocalSubject(subject string) bool {
	u, _ := url.Parse(subject)
	_, domain, _ := strings.Cut(u.Opaque, "@")
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()+domain), ".")
	if address, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return !public(address)
	}
	return !strings.Contains(host, ".") || strings.HasSuffix(host, ".localhost") || strings.HasSuffix(host, ".local")
}

// vapid signs the tokens that identify the sender to push services. It is safe for concurrent use.
type vapid struct {
	subject string
	fetch   func(context.Context) (*ecdsa.PrivateKey, error)
	asking  singleflight.Group

	mu     sync.Mutex
	key    *ecdsa.PrivateKey
	public string
	tokens map[string]token // by host
}

type token struct {
	header string
	signed time.Time
}

// publicKey returns the key that browsers subscribe with. It fetches the key from the cluster until that succeeds once.
func (v *vapid) publicKey(ctx context.Context) (string, error) {
	public, err, _ := v.asking.Do("", func() (any, error) {
		if v.public != "" {
			return v.public, nil
		}
		key, err := v.fetch(ctx)
		if err != nil {
			return "", err
		}
		point, err := key.PublicKey.Bytes()
		v.key, v.public = key, base64.RawURLEncoding.EncodeToString(point)
		return v.public, err
	})
	return public.(string), err
}

// authorization returns the Authorization header for a host. publicKey must have succeeded first.
func (v *vapid) authorization(host string, now time.Time) (string, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now = now.Round(0) // exp is wall-clock time, which can jump
	if t, ok := v.tokens[host]; ok && now.Sub(t.signed).Abs() < tokenUsed {
		return t.header, nil
	}
	claims := jwt.MapClaims{"aud": "https://" + host, "exp": now.Add(tokenLasts).Unix(), "sub": v.subject}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodES256, claims).SignedString(v.key)
	if err != nil {
		return "", err
	}
	if v.tokens == nil || len(v.tokens) >= maxTokens {
		v.tokens = map[string]token{}
	}
	v.tokens[host] = token{"vapid t=" + signed + ", k=" + v.public, now}
	return v.tokens[host].header, nil
}
