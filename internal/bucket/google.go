package bucket

import (
	"bytes"
	"context"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"cloud.google.com/go/compute/metadata"
	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
)

const (
	googleAlgorithm = "GOOG4-RSA-SHA256"
	googleScope     = "https://www.googleapis.com/auth/cloud-platform" // for both Cloud Storage and signBlob
	maxSignatures   = 4096
)

// googleSigner sends its own requests to Cloud Storage with an OAuth token. A token cannot sign a URL. That takes a
// service account's private key, or else a call to the IAM method signBlob. Such a URL works for up to 12 hours,
// whenever the token expires.
type googleSigner struct {
	identity renewing[googleIdentity]
	iamURL   string
	client   *http.Client

	mu         sync.Mutex
	signatures map[string][]byte // by the signed text; everyone who downloads a file gets the same URL
}

type googleIdentity struct {
	token string
	email string          // of the service account; empty for a person
	key   *rsa.PrivateKey // nil: use signBlob
}

func newGoogleSigner() *googleSigner {
	s := &googleSigner{
		iamURL: "https://iamcredentials.googleapis.com", client: &http.Client{Timeout: fetchTimeout},
		signatures: map[string][]byte{},
	}
	s.identity.fetch = s.fetchIdentity
	return s
}

func (s *googleSigner) fetchIdentity(ctx context.Context) (id googleIdentity, expires time.Time, err error) {
	found, err := google.FindDefaultCredentials(context.WithValue(ctx, oauth2.HTTPClient, s.client), googleScope)
	if err != nil {
		return id, expires, err
	}
	token, err := found.TokenSource.Token()
	if err != nil {
		return id, expires, err
	}
	var file struct {
		Email        string `json:"client_email"`
		Key          string `json:"private_key"`
		Impersonated string `json:"service_account_impersonation_url"` // ends in EMAIL:generateAccessToken
	}
	_ = json.Unmarshal(found.JSON, &file) // there is none on a machine with a metadata server
	switch id.token = token.AccessToken; {
	case len(found.JSON) == 0:
		id.email, err = metadata.EmailWithContext(ctx, "default")
	case file.Impersonated != "":
		id.email, _, _ = strings.Cut(path.Base(file.Impersonated), ":")
	case file.Key != "":
		id.email = file.Email
		id.key, err = jwt.ParseRSAPrivateKeyFromPEM([]byte(file.Key))
	}
	return id, token.Expiry, err
}

func (s *googleSigner) authorize(r *http.Request) error {
	if source := r.Header.Get("X-Amz-Copy-Source"); source != "" { // a request with a token takes Google's headers
		r.Header.Set("X-Goog-Copy-Source", source)
	}
	maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return strings.HasPrefix(name, "X-Amz-") })
	id, _, err := s.identity.get(r.Context())
	r.Header.Set("Authorization", "Bearer "+id.token)
	r.Header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	return err
}

// presign implements Cloud Storage's V4 signing process.
func (s *googleSigner) presign(r *http.Request, from time.Time, lasts time.Duration) (string, time.Time, error) {
	id, _, err := s.identity.get(r.Context())
	if err != nil {
		return "", time.Time{}, err
	}
	headers := map[string]string{"host": r.URL.Host}
	for name := range r.Header {
		headers[strings.ToLower(name)] = r.Header.Get(name)
	}
	if r.ContentLength > 0 {
		headers["content-length"] = strconv.FormatInt(r.ContentLength, 10)
	}
	names := slices.Sorted(maps.Keys(headers))
	date := from.UTC().Format("20060102T150405Z")
	scope, query := date[:8]+"/auto/storage/goog4_request", r.URL.Query()
	query.Set("X-Goog-Algorithm", googleAlgorithm)
	query.Set("X-Goog-Credential", id.email+"/"+scope)
	query.Set("X-Goog-Date", date)
	query.Set("X-Goog-Expires", strconv.Itoa(int(lasts.Seconds())))
	query.Set("X-Goog-SignedHeaders", strings.Join(names, ";"))
	r.URL.RawQuery = encodeQuery(query)

	canonical := []string{r.Method, r.URL.EscapedPath(), r.URL.RawQuery}
	for _, name := range names {
		canonical = append(canonical, name+":"+headers[name])
	}
	canonical = append(canonical, "", strings.Join(names, ";"), unsignedPayload)
	hash := sha256.Sum256([]byte(strings.Join(canonical, "\n")))
	signature, err := s.sign(r.Context(), id, fmt.Sprintf("%s\n%s\n%s\n%x", googleAlgorithm, date, scope, hash))
	return r.URL.String() + "&X-Goog-Signature=" + hex.EncodeToString(signature), from.Add(lasts), err
}

func (s *googleSigner) sign(ctx context.Context, id googleIdentity, text string) (signature []byte, err error) {
	s.mu.Lock()
	signature = s.signatures[text]
	s.mu.Unlock()
	switch hash := sha256.Sum256([]byte(text)); {
	case signature != nil:
		return signature, nil
	case id.key != nil:
		signature, err = rsa.SignPKCS1v15(nil, id.key, crypto.SHA256, hash[:])
	case strings.Contains(id.email, "@"):
		signature, err = s.signBlob(ctx, id, text)
	default:
		err = errors.New("only a service account can sign URLs; attach or impersonate one")
	}
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.signatures) == maxSignatures {
		clear(s.signatures)
	}
	s.signatures[text] = signature
	return signature, nil
}

func (s *googleSigner) signBlob(ctx context.Context, id googleIdentity, text string) ([]byte, error) {
	body, _ := json.Marshal(map[string][]byte{"payload": []byte(text)})
	url := s.iamURL + "/v1/projects/-/serviceAccounts/" + id.email + ":signBlob"
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{"Authorization": {"Bearer " + id.token}, "Content-Type": {"application/json"}}
	resp, err := s.client.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	var result struct {
		SignedBlob []byte
		Error      struct{ Message string }
	}
	_ = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&result) // without a signature, it has failed
	if len(result.SignedBlob) == 0 {
		return nil, fmt.Errorf("signBlob: %s: %.300q; %s needs the role Service Account Token Creator on itself",
			resp.Status, result.Error.Message, id.email)
	}
	return result.SignedBlob, nil
}
