package pushtest

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"time"
)

var b64 = base64.RawURLEncoding

// keys are what a browser decrypts with.
type keys struct {
	private *ecdh.PrivateKey
	auth    []byte
}

func newKeys() keys {
	private, _ := ecdh.P256().GenerateKey(rand.Reader) // it does not fail
	return keys{private, []byte(rand.Text()[:16])}
}

func (k keys) public() map[string]string {
	return map[string]string{
		"p256dh": b64.EncodeToString(k.private.PublicKey().Bytes()), "auth": b64.EncodeToString(k.auth),
	}
}

func mac(key []byte, parts ...[]byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(bytes.Join(parts, nil))
	return h.Sum(nil)
}

// decrypt follows RFC 8291, section 3.4. A message is one record of RFC 8188.
func (k keys) decrypt(body []byte) ([]byte, error) {
	const header = 16 + 4 + 1 + 65
	if len(body) < header || body[20] != 65 {
		return nil, errors.New("no header with the sender's key")
	}
	salt, size, theirs, record := body[:16], binary.BigEndian.Uint32(body[16:]), body[21:header], body[header:]
	if len(record) > int(size) {
		return nil, errors.New("more than one record")
	}
	sender, err := ecdh.P256().NewPublicKey(theirs)
	if err != nil {
		return nil, err
	}
	secret, err := k.private.ECDH(sender)
	if err != nil {
		return nil, err
	}
	ikm := mac(mac(k.auth, secret), []byte("WebPush: info\x00"), k.private.PublicKey().Bytes(), theirs, []byte{1})
	prk := mac(salt, ikm)
	block, _ := aes.NewCipher(mac(prk, []byte("Content-Encoding: aes128gcm\x00\x01"))[:16]) // the sizes are right
	gcm, _ := cipher.NewGCM(block)
	padded, err := gcm.Open(nil, mac(prk, []byte("Content-Encoding: nonce\x00\x01"))[:12], record, nil)
	if err != nil {
		return nil, err
	}
	text, last := bytes.CutSuffix(bytes.TrimRight(padded, "\x00"), []byte{2})
	if !last {
		return nil, errors.New("the record does not say that it is the last")
	}
	return text, nil
}

var (
	vapid       = regexp.MustCompile(`^vapid t=(([\w-]+)\.([\w-]+))\.([\w-]{86}), ?k=([\w-]+)$`)
	goodSubject = regexp.MustCompile(`^(mailto:[^:@ ]+@[^:@ ]+|https://\S+)$`)
)

// verify checks the header Authorization as RFC 8292 says, and returns who the sender says it is.
func verify(authorization, key, origin string, now time.Time) (subject string, err error) {
	m := vapid.FindStringSubmatch(authorization)
	if m == nil {
		return "", fmt.Errorf("bad Authorization %q", authorization)
	}
	if m[5] != key {
		return "", errors.New("not the key that was subscribed with")
	}
	public, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), decode(key))
	if err != nil {
		return "", err
	}
	sum, signature := sha256.Sum256([]byte(m[1])), decode(m[4])
	if !ecdsa.Verify(public, sum[:], new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])) {
		return "", errors.New("bad signature")
	}
	var head struct{ Alg string }
	var claims struct {
		Aud, Sub string
		Exp      int64
	}
	err = errors.Join(json.Unmarshal(decode(m[2]), &head), json.Unmarshal(decode(m[3]), &claims))
	switch left := time.Unix(claims.Exp, 0).Sub(now); {
	case err != nil:
		return "", err
	case head.Alg != "ES256":
		return "", fmt.Errorf("alg is %q", head.Alg)
	case claims.Aud != origin:
		return "", fmt.Errorf("aud is %q, not %q", claims.Aud, origin)
	case left <= 0 || left > 24*time.Hour:
		return "", fmt.Errorf("exp is %v ahead", left)
	case !goodSubject.MatchString(claims.Sub):
		return "", fmt.Errorf("sub is %q", claims.Sub)
	}
	return claims.Sub, nil
}

// decode returns only the valid prefix of invalid base64url, which then fails where it is used.
func decode(text string) []byte {
	b, _ := b64.DecodeString(text)
	return b
}
