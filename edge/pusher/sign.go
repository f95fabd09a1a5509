package pusher

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"slices"
	"strings"
)

// Credentials identify and authenticate a Pusher app.
type Credentials struct{ ID, Key, Secret string }

func (c Credentials) sign(text string) string {
	mac := hmac.New(sha256.New, []byte(c.Secret))
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil))
}

func (c Credentials) signed(text, signature string) bool {
	return hmac.Equal([]byte(c.sign(text)), []byte(signature))
}

// authorizes reports whether auth, which a client got from the backend, is a valid signature of parts.
func (c Credentials) authorizes(auth string, parts ...string) bool {
	signature, ok := strings.CutPrefix(auth, c.Key+":")
	return ok && c.signed(strings.Join(parts, ":"), signature)
}

// requestText returns the string that is signed for an HTTP API request. Nothing in it is escaped.
func requestText(method, path string, query url.Values) string {
	var pairs [][2]string
	for key, values := range query {
		if key = strings.ToLower(key); key != "auth_signature" {
			pairs = append(pairs, [2]string{key, strings.Join(values, ",")})
		}
	}
	slices.SortFunc(pairs, func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	words := make([]string, len(pairs))
	for i, p := range pairs {
		words[i] = p[0] + "=" + p[1]
	}
	return method + "\n" + path + "\n" + strings.Join(words, "&")
}
