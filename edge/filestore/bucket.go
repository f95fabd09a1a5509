package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
)

// BucketConfig is how to reach a bucket. An object's URL is the bucket's URL followed by its key, which suits both
// addressing styles of S3.
type BucketConfig struct {
	URL               string
	PublicURL         string // the URL for clients; empty if it is the same
	Region            string
	AccessKey, Secret string
}

// Bucket is an S3-compatible bucket. It contacts only the configured URL, with the configured key: it reads nothing
// from the environment, uses no proxy and follows no redirect.
type Bucket struct {
	cfg    BucketConfig
	signer *v4.Signer
	client *http.Client
}

var plainPath = regexp.MustCompile(`^(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*/?$`)

// CheckURL validates the URL of a bucket, or the public URL of any store.
func CheckURL(text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil ||
		strings.ContainsAny(text, "?#") || !plainPath.MatchString(u.EscapedPath()) {
		return errors.New("must be a URL without credentials or a query, such as https://s3.example/bucket")
	}
	return nil
}

// NewBucket returns a bucket whose URLs have passed CheckURL.
func NewBucket(cfg BucketConfig) *Bucket {
	cfg.PublicURL = cmp.Or(cfg.PublicURL, cfg.URL)
	return &Bucket{
		cfg:    cfg,
		signer: v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }), // as S3 requires
		client: &http.Client{
			Transport:     &http.Transport{MaxIdleConnsPerHost: 32, MaxConnsPerHost: 128, IdleConnTimeout: time.Minute},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// objectURL escapes a key as S3 does for a signature.
func objectURL(base, key string) string {
	return strings.TrimSuffix(base, "/") + "/" + strings.ReplaceAll(url.QueryEscape(key), "%2F", "/")
}

func (b *Bucket) sign(g grant) string { return b.presign(b.cfg.PublicURL, g) }

func (b *Bucket) presign(base string, g grant) string {
	query, header := url.Values{"X-Amz-Expires": {strconv.Itoa(int(g.lasts.Seconds()))}}, http.Header{}
	switch g.method {
	case http.MethodPut:
		header.Set("Content-Type", g.mediaType)
		header.Set("If-None-Match", "*")
	case http.MethodGet:
		query.Set("response-content-type", g.mediaType)
		query.Set("response-content-disposition", g.disposition)
		query.Set("response-cache-control", cacheControl)
	}
	u, _ := url.Parse(objectURL(base, g.key) + "?" + query.Encode()) // the base is valid, and the rest is escaped
	r := &http.Request{Method: g.method, URL: u, Header: header, ContentLength: int64(g.size)}
	key := aws.Credentials{AccessKeyID: b.cfg.AccessKey, SecretAccessKey: b.cfg.Secret}
	signed, _, _ := b.signer.PresignHTTP(context.Background(), key, r, "UNSIGNED-PAYLOAD", "s3", b.cfg.Region, g.from)
	return signed
}

// do sends a request of the node's own, and returns the response with the start of its body.
func (b *Bucket) do(ctx context.Context, method, key string) (*http.Response, string, error) {
	signed := b.presign(b.cfg.URL, grant{method: method, key: key, from: time.Now(), lasts: 15 * time.Minute})
	r, err := http.NewRequestWithContext(ctx, method, signed, nil)
	var resp *http.Response
	if err == nil {
		resp, err = b.client.Do(r)
	}
	if err != nil { // a *url.Error would put the signature into the log
		return nil, "", fmt.Errorf("%s %s: %w", method, b.cfg.URL, cmp.Or(errors.Unwrap(err), err))
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10)) // it only explains the status
	return resp, string(body), nil
}

var errorCode = regexp.MustCompile(`<Code>(\w+)</Code>`)

func (b *Bucket) size(ctx context.Context, key string) (uint64, error) {
	switch resp, _, err := b.do(ctx, http.MethodHead, key); {
	case err != nil:
		return 0, err
	case resp.StatusCode == http.StatusNotFound:
		return 0, nil
	case resp.StatusCode != http.StatusOK || resp.ContentLength < 0:
		return 0, fmt.Errorf("HEAD %s: %s", b.cfg.URL, resp.Status)
	default:
		return uint64(resp.ContentLength), nil
	}
}

func (b *Bucket) remove(ctx context.Context, key string) error {
	resp, body, err := b.do(ctx, http.MethodDelete, key)
	if err != nil {
		return err
	}
	code := ""
	if match := errorCode.FindStringSubmatch(body); match != nil {
		code = match[1]
	}
	// Any other 404 means that the bucket is wrong, and the object may still exist in the right one.
	if resp.StatusCode/100 == 2 || resp.StatusCode == http.StatusNotFound && code == "NoSuchKey" {
		return nil
	}
	return fmt.Errorf("DELETE %s: %s %s", b.cfg.URL, resp.Status, code)
}
