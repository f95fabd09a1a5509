package stream

import (
	"crypto"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MinSecret is the length of the shortest secret, in bytes.
const MinSecret = 16

const (
	certRenewAge = 24 * time.Hour      // a node reissues its certificate when it is this old
	certLifetime = 30 * 24 * time.Hour // a certificate's lifetime
	certBackdate = 24 * time.Hour      // certificates are backdated by this much, for clock skew
)

// Keys holds the CA that issues this node's certificate, and the CAs that the node trusts.
type Keys struct {
	ca     *x509.Certificate
	signer crypto.Signer
	cas    []*x509.Certificate // the trusted CAs
}

// String returns a fingerprint of the issuing CA. Nodes with the same secret have the same fingerprint.
func (k *Keys) String() string {
	id := sha256.Sum256(k.ca.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(id[:4])
}

// TrustedCAs returns the number of trusted CAs.
func (k *Keys) TrustedCAs() int { return len(k.cas) }

// deriveKey derives a 32-byte key for one purpose from the secret.
func deriveKey(secret []byte, purpose string) ([]byte, error) {
	if len(secret) < MinSecret {
		return nil, fmt.Errorf("stream: the cluster secret has %d bytes, but needs at least %d",
			len(secret), MinSecret)
	}
	return hkdf.Key(sha256.New, secret, []byte("muster"), purpose, 32)
}

// GossipKey derives the 32-byte gossip encryption key from the cluster secret, which must have at least 16 bytes.
func GossipKey(secret []byte) ([]byte, error) { return deriveKey(secret, "gossip key 1") }

// NewKeys derives a cluster's keys from its secret, which must have at least 16 bytes. Every node computes an identical
// CA. The CAs of the other secrets are trusted too, which allows rotating the secret.
func NewKeys(secret []byte, others ...[]byte) (*Keys, error) {
	k, err := keysFrom(secret)
	if err != nil {
		return nil, err
	}
	for _, s := range others {
		other, err := keysFrom(s)
		if err != nil {
			return nil, err
		}
		k.cas = append(k.cas, other.ca)
	}
	return k, nil
}

func keysFrom(secret []byte) (*Keys, error) {
	seed, err := deriveKey(secret, "node ca 1")
	if err != nil {
		return nil, err
	}
	signer := ed25519.NewKeyFromSeed(seed)
	public := signer.Public().(ed25519.PublicKey)
	id := sha256.Sum256(public)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "muster cluster"}, SubjectKeyId: id[:20],
		NotBefore: time.Unix(0, 0).UTC(), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, signer)
	if err != nil {
		return nil, err
	}
	ca, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	return &Keys{ca: ca, signer: signer, cas: []*x509.Certificate{ca}}, nil
}

// KeysFromCA loads an operator's CA from PEM data with its certificate first and its PKCS #8 private key. The node
// issues its own certificate from that CA, as it does with a secret. Any further CAs in the file are trusted too.
func KeysFromCA(file []byte) (*Keys, error) {
	var cas []*x509.Certificate
	var signer crypto.Signer
	for b, rest := pem.Decode(file); b != nil; b, rest = pem.Decode(rest) {
		switch b.Type {
		case "CERTIFICATE":
			ca, err := x509.ParseCertificate(b.Bytes)
			if err != nil {
				return nil, fmt.Errorf("stream: invalid CA certificate: %w", err)
			}
			if !ca.IsCA {
				return nil, fmt.Errorf("stream: the certificate of %q is not a CA certificate", ca.Subject)
			}
			cas = append(cas, ca)
		case "PRIVATE KEY":
			private, err := x509.ParsePKCS8PrivateKey(b.Bytes)
			if err != nil {
				return nil, fmt.Errorf("stream: invalid CA key: %w", err)
			}
			signer, _ = private.(crypto.Signer)
		}
	}
	if len(cas) == 0 || signer == nil {
		return nil, errors.New("stream: the CA file needs a CERTIFICATE block and one PRIVATE KEY block (PEM, PKCS " +
			"#8)")
	}
	if public, ok := signer.Public().(interface{ Equal(crypto.PublicKey) bool }); !ok || !public.Equal(cas[0].PublicKey) {
		return nil, errors.New("stream: the CA key does not match the first certificate in the file")
	}
	return &Keys{ca: cas[0], signer: signer, cas: cas}, nil
}

// identity is the node that a certificate names, in the URI muster:/<cluster>/<node in hex>.
type identity struct {
	cluster string // "" if the node has no cluster yet
	node    uint64
}

func (id identity) url() *url.URL {
	return &url.URL{Scheme: "muster", Path: "/" + id.cluster + "/" + strconv.FormatUint(id.node, 16)}
}

func identityOf(c *x509.Certificate) (identity, error) {
	for _, u := range c.URIs {
		at := strings.LastIndexByte(u.Path, '/')
		if u.Scheme != "muster" || at < 0 {
			continue
		}
		node, err := strconv.ParseUint(u.Path[at+1:], 16, 64)
		if err != nil || node == 0 {
			break
		}
		return identity{strings.Trim(u.Path[:at], "/"), node}, nil
	}
	return identity{}, errors.New("the certificate contains no node ID")
}

// issueCertificate issues a node certificate that is valid for certLifetime.
func (k *Keys) issueCertificate(id identity, now time.Time) (*tls.Certificate, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: "muster node"}, URIs: []*url.URL{id.url()},
		NotBefore: now.Add(-certBackdate), NotAfter: now.Add(certLifetime), KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, k.ca, public, k.signer)
	if err != nil {
		return nil, err
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, nil
}

// verify checks the peer's certificate, on both clients and servers. It checks no host name.
func (k *Keys) verify(cs *tls.ConnectionState) error {
	if len(cs.PeerCertificates) == 0 {
		return errors.New("no certificate")
	}
	leaf, roots := cs.PeerCertificates[0], x509.NewCertPool()
	for _, ca := range k.cas {
		roots.AddCert(ca)
	}
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}); err != nil {
		return err
	}
	_, err := identityOf(leaf)
	return err
}

// trusts reports whether a currently trusted CA signed an established connection's certificate. It ignores expiry,
// because connections outlive certificates.
func (k *Keys) trusts(cert *x509.Certificate) bool {
	return slices.ContainsFunc(k.cas, func(ca *x509.Certificate) bool { return cert.CheckSignatureFrom(ca) == nil })
}
