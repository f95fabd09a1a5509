package auth

import (
	"crypto/ecdh"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"regexp"
	"strings"

	"muster/edge/secret"
)

const derSequence = 0x30

// foreignKey matches public keys in unsupported formats: OpenSSH, PGP, XML, and the text output of openssl.
var foreignKey = regexp.MustCompile(
	`(?i)(ssh-(rsa|dss|ed25519)|ecdsa-sha2-[a-z0-9-]+|sk-[a-z0-9-]+@openssh\.com)\s+AAAA|` +
		`BEGIN [A-Z0-9 ]*(KEY|CERTIFICATE)|<Modulus>|Modulus:|Public-Key: \(`)

// rejectPublicKey returns an error if a text contains a public key, and therefore cannot be a secret.
func rejectPublicKey(text string) error {
	if containsPublicKey(text, 0) {
		return errors.New("this is a public key in an unsupported format; convert it to PEM " +
			"(ssh-keygen -e -m PKCS8 -f key.pub, openssl pkey -pubin -in key.der) or JWK")
	}
	return nil
}

// containsPublicKey reports whether a public key appears anywhere in a text, including inside hex or base64.
func containsPublicKey(text string, wrapped int) bool {
	if foreignKey.MatchString(text) || jwkMember.MatchString(text) {
		return true
	}
	short := secret.Base64(text)
	for i := range len(short) {
		if startsWithPublicKey(short[i:]) {
			return true
		}
	}
	if wrapped == maxWrapped {
		return false
	}
	for _, word := range append(strings.FieldsFunc(text, notEncoded), short) {
		for _, inner := range decodings(word) {
			if isP256Point(inner) || containsPublicKey(string(inner), wrapped+1) ||
				startsWithPublicKey(base64.RawStdEncoding.EncodeToString(inner)) {
				return true
			}
		}
	}
	return false
}

func notEncoded(r rune) bool { return !secret.InBase64(r) }

// minEncoded is the base64 length of the shortest public key that can be distinguished from a secret: an Ed25519 key
// with its algorithm identifier, which takes 44 bytes.
const minEncoded = 58

func decodings(word string) (all [][]byte) {
	if len(word) < minEncoded {
		return nil
	}
	if b, err := hex.DecodeString(word); err == nil {
		all = append(all, b)
	}
	if b, err := base64.RawStdEncoding.DecodeString(secret.Base64(word)); err == nil {
		all = append(all, b)
	}
	return all
}

// startsWithPublicKey reports whether a base64 text begins with a key in DER or in SSH's wire format. Both formats
// include their length.
func startsWithPublicKey(text string) bool {
	if strings.HasPrefix(text, "AAAA") {
		head, _ := base64.RawStdEncoding.DecodeString(text[:min(len(text), 24)])
		return len(head) >= 8 && binary.BigEndian.Uint32(head) < 64 && sshName.Match(head[4:])
	}
	der := decodeDERSequence(text)
	if der == nil {
		return false
	}
	var key struct {
		Algorithm pkix.AlgorithmIdentifier
		Key       asn1.BitString
	}
	_, err := asn1.Unmarshal(der, &key)
	return err == nil || parseDER(der) != nil
}

// decodeDERSequence returns the DER sequence at the start of a base64 text, or nil if there is none.
func decodeDERSequence(text string) []byte {
	if !strings.HasPrefix(text, "M") || len(text) < minEncoded {
		return nil
	}
	head, _ := base64.RawStdEncoding.DecodeString(text[:8])
	size := 2 + int(head[1])
	switch head[1] {
	case 0x81:
		size = 3 + int(head[2])
	case 0x82:
		size = 4 + int(binary.BigEndian.Uint16(head[2:]))
	}
	letters := (size*4 + 2) / 3
	if head[0] != derSequence || len(text) < letters {
		return nil
	}
	// The last character may include bits of the following data, so decode whole groups and truncate the result.
	der, err := base64.RawStdEncoding.DecodeString((text[:letters] + "AAA")[:(letters+3)/4*4])
	if err != nil {
		return nil
	}
	return der[:size]
}

var sshName = regexp.MustCompile(`^(ssh-|ecdsa-|sk-)`)

// isP256Point reports whether b is a P-256 point, the form that browsers and Web Push use for public keys.
func isP256Point(b []byte) bool {
	_, err := ecdh.P256().NewPublicKey(b)
	return err == nil
}

// checkSymmetricKey rejects a symmetric JWK whose secret is a public key.
func checkSymmetricKey(secret []byte) error {
	if keys, _, err := readKeys(string(secret), 1); keys != nil || err != nil || containsPublicKey(string(secret), 0) {
		return errors.New("the secret contains a public key")
	}
	return nil
}
