package auth

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/MicahParks/jwkset"
)

// parseJWKS parses a JWK set, a list of JWKs, a single JWK, or a map from kid to certificate. It skips unusable keys
// and returns an error for each. secrets allows symmetric keys, and must be false for a set fetched from a URL.
func parseJWKS(text string, secrets bool) (keys []Key, skipped []error, err error) {
	var set struct {
		Keys []json.RawMessage `json:"keys"`
		Kty  string            `json:"kty"`
	}
	start := max(0, strings.IndexAny(text, "{[")) // skip a leading comment
	if strings.HasPrefix(text[start:], "[") {
		err = json.NewDecoder(strings.NewReader(text[start:])).Decode(&set.Keys)
	} else {
		var one json.RawMessage
		if err = json.NewDecoder(strings.NewReader(text[start:])).Decode(&one); err == nil {
			err = json.Unmarshal(one, &set)
		}
		if set.Kty != "" {
			set.Keys = []json.RawMessage{one}
		} else if set.Keys == nil && err == nil {
			keys, skipped = parseCertificates(one)
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("JWK set: %w", err)
	}
	for i, raw := range set.Keys {
		key, err := parseJWK(raw)
		if err == nil && key.Alg == HS256 && !secrets {
			err = errors.New("a fetched key set must not contain symmetric keys")
		}
		if err != nil {
			skipped = append(skipped, fmt.Errorf("key %d, kid %.64q: %w", i, key.ID, err))
			continue
		}
		keys = append(keys, key)
	}
	return keys, skipped, nil
}

// parseCertificates reads {"KID": "-----BEGIN CERTIFICATE…"}, the form in which Firebase publishes its keys.
func parseCertificates(object []byte) (keys []Key, skipped []error) {
	var byID map[string]string
	_ = json.Unmarshal(object, &byID) // values that are not strings are ignored
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		if !strings.HasPrefix(byID[id], "-----BEGIN CERTIFICATE-----") {
			continue
		}
		chain, err := parsePEM(byID[id])
		if err != nil {
			skipped = append(skipped, fmt.Errorf("kid %.64q: %w", id, err))
			continue
		}
		chain[0].ID = id
		keys = append(keys, chain[0])
	}
	return keys, skipped
}

// jwk holds the members of a JWK that Muster uses (RFC 7517, and section 6 of RFC 7518). Other members are ignored,
// even if they are invalid.
type jwk struct {
	Kty, Crv, N, E, X, Y, K string
	D, P, Q, DP, DQ, QI     string
	Kid, Use, Alg           string
	Ops                     []string `json:"key_ops"`
}

func parseJWK(raw []byte) (Key, error) {
	var m jwk
	err := json.Unmarshal(raw, &m)
	unusable := Key{ID: m.Kid}
	if err != nil {
		return unusable, err
	}
	if err := m.checkPurpose(); err != nil {
		return unusable, err
	}
	read, err := jwkset.NewJWKFromMarshal(jwkset.JWKMarshal{
		KTY: jwkset.KTY(m.Kty), CRV: jwkset.CRV(m.Crv), N: m.N, E: m.E, X: m.X, Y: m.Y, K: m.K,
		D: m.D, P: m.P, Q: m.Q, DP: m.DP, DQ: m.DQ, QI: m.QI,
	}, jwkset.JWKMarshalOptions{Private: true}, jwkset.JWKValidateOptions{SkipAll: true})
	if err != nil {
		return unusable, err
	}
	key, err := newKey(read.Key())
	if err != nil {
		return unusable, err
	}
	if m.Alg != "" && canonicalAlg(m.Alg) != key.Alg {
		return unusable, fmt.Errorf("alg %q is not supported: this key type requires %s", m.Alg, key.Alg)
	}
	key.ID = m.Kid
	return key, nil
}

// checkPurpose rejects a key that is not meant for signatures. An empty key_ops is treated as absent, because some
// providers write an empty list into every key.
func (m *jwk) checkPurpose() error {
	if m.Use != "" && m.Use != "sig" {
		return fmt.Errorf("use %q is not for signatures", m.Use)
	}
	signs := (m.D != "" || m.K != "") && slices.Contains(m.Ops, "sign")
	if len(m.Ops) > 0 && !signs && !slices.Contains(m.Ops, "verify") {
		return fmt.Errorf("key_ops %.64q does not allow verifying signatures", m.Ops)
	}
	return nil
}
