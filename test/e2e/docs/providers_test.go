package docs

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	muster "muster/clients/go"
	"muster/test/testkit"
)

// providerKey is a key with a certificate, as login providers have them.
type providerKey struct {
	id   string
	key  crypto.Signer // RSA or P-256
	cert []byte
}

func newProviderKey(t *testing.T, id string) providerKey {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	own := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	cert, err := x509.CreateCertificate(rand.Reader, own, own, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return providerKey{id, key, cert}
}

func (k providerKey) jwk(alg, use string) map[string]any {
	word, short, long := base64.RawURLEncoding.EncodeToString, sha1.Sum(k.cert), sha256.Sum256(k.cert)
	return map[string]any{
		"kid": k.id, "kty": "RSA", "alg": alg, "use": use, "n": word(k.key.(*rsa.PrivateKey).N.Bytes()),
		"e": "AQAB", "x5c": [][]byte{k.cert}, "x5t": word(short[:]), "x5t#S256": word(long[:]),
	}
}

func (k providerKey) pem() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: k.cert}))
}

// providerToken is claims that stand in the place of the provider's usual ones, and the user or the refusal.
type providerToken struct {
	typ, claims   string
	key           providerKey
	user, refusal string
}

type provider struct {
	name, path string
	keys       any
	claims     string
	tokens     []providerToken
}

// supabase signs with P-256 by default. Like the other providers below, it has keys and tokens in the shapes that its
// documentation shows.
func supabase(t *testing.T) provider {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, _ := key.PublicKey.Bytes() // 4, x and y
	own, word := providerKey{id: "3a18cfe2-7226-43b0-bbb4-7c5242f2406e", key: key}, base64.RawURLEncoding.EncodeToString
	const user = "5b1c9e0e-7d41-4a53-9f3a-2c6f1e8d7a10"
	return provider{
		"Supabase", "/auth/v1/.well-known/jwks.json",
		map[string]any{"keys": []any{map[string]any{
			"kid": own.id, "kty": "EC", "alg": "ES256", "crv": "P-256", "x": word(point[1:33]), "y": word(point[33:]),
			"use": "sig", "key_ops": []string{"verify"}, "ext": true,
		}}},
		`{"iss":"https://abcdefghijklmnopqrst.supabase.co/auth/v1","sub":"` + user + `","aud":"authenticated",
		"role":"authenticated","aal":"aal1","session_id":"9d0f6c52-1b7e-4c0a-8e55-0a4b7c3d2e19","is_anonymous":false,
		"email":"ann@shop.example","phone":"","amr":[{"method":"password","timestamp":1766902979}],
		"app_metadata":{"provider":"email","providers":["email"]},"user_metadata":{"caps":[],"app":"else"}}`,
		[]providerToken{
			{"JWT", `{}`, own, user, ""}, // what users write into user_metadata has no effect
			{"JWT", `{"sub":"b7","aud":["authenticated"],"is_anonymous":true,"email":""}`, own, "b7", ""},
			{"JWT", `{"aud":"anon","role":"anon"}`, own, "", "token: audience"},
			{"JWT", `{"iss":"supabase"}`, own, "", "is not accepted"}, // as in an API key
		},
	}
}

func clerk(key providerKey) provider {
	jwk := key.jwk("RS256", "sig")
	maps.DeleteFunc(jwk, func(name string, _ any) bool { return strings.HasPrefix(name, "x5") })
	return provider{
		"Clerk", "/.well-known/jwks.json", map[string]any{"keys": []any{jwk}},
		`{"iss":"https://clerk.shop.example","sub":"user_2xK7mQ4vTn8bWc1dRz5hLp9sYfA","azp":"https://shop.example",
		"jti":"4c1f0b7e92d35a68e0c7","nbf":1766902979}`,
		[]providerToken{
			{"JWT", `{"aud":"muster"}`, key, "user_2xK7mQ4vTn8bWc1dRz5hLp9sYfA", ""},
			{"JWT", `{"sid":"sess_2xK7","v":2,"fva":[7,-1],"sts":"active"}`, key, "", "token: audience"}, // no template
		},
	}
}

func providers(one, other providerKey) []provider {
	return []provider{{
		"Auth0", "/.well-known/jwks.json",
		map[string]any{"keys": []any{other.jwk("RS256", "sig"), one.jwk("RS256", "sig")}},
		`{"iss":"https://shop.eu.auth0.com/","sub":"auth0|6553da60a54af58e29493993","scope":"openid profile",
		"aud":["https://chat.example","https://shop.eu.auth0.com/userinfo"],"permissions":[]}`,
		[]providerToken{
			{"JWT", `{"azp":"K1AUPhZq8mRi0Q0p"}`, one, "auth0|6553da60a54af58e29493993", ""},
			{"at+jwt", `{"client_id":"K1AUPhZq8mRi0Q0p","jti":"73WakrfVbNJBaAmhQtEeDv","sub":"google-oauth2|1083"}`,
				other, "google-oauth2|1083", ""},
			{"JWT", `{"aud":"K1AUPhZq8mRi0Q0p","nonce":"n"}`, one, "", "token: audience"}, // an ID token
			{"JWT", `{"iss":"https://shop.eu.auth0.com"}`, one, "", "is not accepted"},
		},
	}, {
		"Keycloak", "/realms/shop/protocol/openid-connect/certs",
		map[string]any{"keys": []any{other.jwk("RSA-OAEP", "enc"), one.jwk("RS256", "sig")}},
		`{"iss":"https://login.example/realms/shop","sub":"bd790258-82c9-41bd-aecc-90488aec2f78","typ":"Bearer",
		"jti":"onrtac:c84eda21-1ca9-173e-d4a2-58e3af3631f4","aud":["muster","account"],"azp":"web","acr":"1",
		"sid":"d4ea6dfb-d9bf-808f-2990-fbe93a05e18b","allowed-origins":["https://shop.example"],"auth_time":1766902979,
		"realm_access":{"roles":["offline_access","default-roles-shop"]},"scope":"openid email profile",
		"resource_access":{"account":{"roles":["manage-account"]}},"email_verified":true,"preferred_username":"ann"}`,
		[]providerToken{
			{"JWT", `{}`, one, "bd790258-82c9-41bd-aecc-90488aec2f78", ""},
			{"JWT", `{"aud":"account"}`, one, "", `token: audience ["account"]`}, // without the mapper
			{"JWT", `{}`, other, "", "no key with kid"},
		},
	}, {
		"Firebase", "/robot/v1/metadata/x509/securetoken@system.gserviceaccount.com",
		map[string]string{one.id: one.pem(), other.id: other.pem()},
		`{"iss":"https://securetoken.google.com/shop-4f2a","aud":"shop-4f2a","auth_time":1766902979,
		"user_id":"Xq3bT9kLmN2pR7sV1wY5zA8cD4e2","sub":"Xq3bT9kLmN2pR7sV1wY5zA8cD4e2","email_verified":true,
		"firebase":{"identities":{"email":["ann@shop.example"]},"sign_in_provider":"password"}}`,
		[]providerToken{
			{"JWT", `{}`, one, "Xq3bT9kLmN2pR7sV1wY5zA8cD4e2", ""},
			{"JWT", `{"sub":"b7","user_id":"b7","provider_id":"anonymous",
				"firebase":{"identities":{},"sign_in_provider":"anonymous"}}`, other, "b7", ""},
			{"JWT", `{"iss":"https://securetoken.google.com/else","aud":"else"}`, one, "", "is not accepted"},
			{"JWT", `{}`, providerKey{id: one.id, key: other.key}, "", "the signature is invalid"},
		},
	}}
}

// The settings of docs/guides/authentication.md, with an issuer on this machine in place of the provider's host.
func TestLoginProviders(t *testing.T) {
	t.Parallel()
	var settings []string
	for _, b := range testkit.CodeBlocks(t, "docs/guides/authentication.md") {
		if b.RunBy == t.Name() {
			settings = append(settings, b.Text)
		}
	}
	one, other := newProviderKey(t, "one"), newProviderKey(t, "other")
	all := append([]provider{supabase(t), clerk(one)}, providers(one, other)...) // in the order of the guide
	if len(settings) != len(all) {
		t.Fatalf("%d blocks of settings", len(settings))
	}
	host := regexp.MustCompile(`(?m)^jwks-url: https://[^/]+`)
	for i, p := range all {
		t.Run(p.name, func(t *testing.T) {
			routes := http.NewServeMux()
			routes.HandleFunc("GET "+p.path, func(w http.ResponseWriter, _ *http.Request) {
				json.NewEncoder(w).Encode(p.keys)
			})
			issuer, file := httptest.NewServer(routes), filepath.Join(t.TempDir(), "muster.yaml")
			defer issuer.Close()
			local := host.ReplaceAllString(settings[i], "jwks-url: "+issuer.URL)
			if local == settings[i] {
				t.Fatal("no jwks-url")
			}
			if err := os.WriteFile(file, []byte(local), 0o600); err != nil {
				t.Fatal(err)
			}
			server, _ := testkit.Start(t, "serve", "--config", file, "--data", t.TempDir(), "--listen", "127.0.0.1:0",
				"--api-listen", "127.0.0.1:0", "--api-key", "a-key-for-the-application").WaitReady()
			for _, token := range p.tokens {
				err := signIn(t.Context(), server, p.claims, token)
				if (err == nil) != (token.refusal == "") || !strings.Contains(fmt.Sprint(err), token.refusal) {
					t.Errorf("%s: %v", token.claims, err)
				}
			}
		})
	}
}

// signIn connects, writes in a room, and wants the token's user to be online.
func signIn(ctx context.Context, server, usual string, of providerToken) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	claims := jwt.MapClaims{"iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
	err := errors.Join(json.Unmarshal([]byte(usual), &claims), json.Unmarshal([]byte(of.claims), &claims))
	if err != nil {
		return err
	}
	var method jwt.SigningMethod = jwt.SigningMethodRS256
	if _, ok := of.key.key.(*ecdsa.PrivateKey); ok {
		method = jwt.SigningMethodES256
	}
	token := jwt.NewWithClaims(method, claims)
	token.Header["typ"], token.Header["kid"] = of.typ, of.key.id
	token.Header["cat"] = "cl_B7d4PD222AAA" // Clerk's own header, for a token from a template
	signed, err := token.SignedString(of.key.key)
	if err != nil {
		return err
	}
	client, err := muster.Dial(ctx, "ws://"+server+"/v1/ws", muster.Options{Token: signed})
	if err != nil {
		return err
	}
	defer client.Close()
	room, err := client.CreateRoom(ctx, muster.NewRoom{Kind: "team"})
	if err != nil {
		return err
	}
	if _, err := client.Send(ctx, room, "hi"); err != nil {
		return err
	}
	who, err := client.Query(ctx, of.user)
	if err == nil && who[0].State != "online" {
		err = fmt.Errorf("%s is %s", of.user, who[0].State)
	}
	return err
}

// The Next.js route handler of docs/guides/authentication.md, with a stand-in for the app's login.
func TestNextRoute(t *testing.T) {
	t.Parallel()
	blocks, folder := testkit.CodeBlocks(t, "docs/guides/authentication.md"), t.TempDir()
	route := blocks[slices.IndexFunc(blocks, func(b testkit.Block) bool { return b.RunBy == t.Name() })].Text
	installClient(t, folder)
	const key = "a-secret-of-at-least-thirty-two-bytes"
	node := exec.CommandContext(t.Context(), "node", "--input-type=module")
	node.Dir, node.Env = folder, append(os.Environ(), "MUSTER_JWT_KEY="+key)
	login := `"data:text/javascript,export const auth = async () => globalThis.session"`
	node.Stdin = strings.NewReader(strings.Replace(route, `"@/auth"`, login, 1) + `
		const anonymous = await GET();
		globalThis.session = { user: { id: "ann" } };
		console.log(anonymous.status, await (await GET()).text());`)
	out, err := node.CombinedOutput()
	token, refused := strings.CutPrefix(strings.TrimSpace(string(out)), "401 ")
	if err != nil || !refused {
		t.Fatalf("%v: %s", err, out)
	}
	_, url, _ := testkit.Serve(t, "--jwt-key", key)
	client, err := muster.Dial(t.Context(), url, muster.Options{Token: token})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if user := client.Session().User; user != "ann" {
		t.Errorf("connected as %q", user)
	}
}
