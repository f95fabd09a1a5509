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
	tokenLasts = 12 * time.Hour // half of what is allowed, for clocks that are wrong either way
	tokenUsed  = time.Hour      // Apple wants no new one more often
	maxTokens  = 1000           // some services have many hosts, of which clients can make up more
)

// CheckSubject reports what is wrong with the contact that push services are given.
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

// vapid says to push services who sends. Safe for concurrent use.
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

// publicKey is what subscriptions are made with. The cluster is asked until it has answered once.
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

// authorization is the header for a host, once publicKey has answered.
func (v *vapid) authorization(host string, now time.Time) (string, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now = now.Round(0) // exp goes by the wall clock, which may be set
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
