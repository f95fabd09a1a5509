package auth

import (
	"fmt"

	"muster/clients/wire"
)

// Reason is a short label for why a token was rejected, used in metrics and tests.
type Reason string

const (
	Malformed   Reason = "malformed"   // not three base64url segments of JSON
	TooLarge    Reason = "too_large"   // more than maxToken bytes
	Unsigned    Reason = "unsigned"    // alg "none", or an empty signature
	Algorithm   Reason = "algorithm"   // the server has no key for the token's algorithm
	UnknownKey  Reason = "unknown_key" // no key has the token's kid
	Signature   Reason = "signature"   // none of the server's keys verifies the signature
	Expired     Reason = "expired"     // exp has passed
	NotYet      Reason = "not_yet"     // nbf or iat is in the future
	NoExpiry    Reason = "no_expiry"   // exp is missing and required
	Audience    Reason = "audience"    // aud does not name this server
	Issuer      Reason = "issuer"      // iss is not the configured issuer
	BadClaim    Reason = "bad_claim"   // a claim is missing, duplicated, of the wrong type or out of bounds
	Unavailable Reason = "unavailable" // the JWK set could not be fetched; the client should retry
)

// Error describes a rejected token. Message is sent to the client, so it never contains key material.
type Error struct {
	Reason  Reason
	Message string
}

func (e *Error) Error() string { return e.Message }

// Code returns the protocol's error code.
func (e *Error) Code() wire.Code {
	switch e.Reason {
	case Expired:
		return wire.CodeTokenExpired
	case Unavailable:
		return wire.CodeNotReady
	}
	return wire.CodeUnauthorized
}

// needsOtherKey reports whether the token might be valid under a different key.
func (e *Error) needsOtherKey() bool {
	return e != nil && (e.Reason == Signature || e.Reason == UnknownKey || e.Reason == Algorithm)
}

func reject(r Reason, format string, args ...any) *Error {
	return &Error{Reason: r, Message: fmt.Sprintf(format, args...)}
}
