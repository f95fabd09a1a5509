package bucket

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"time"
)

// The values of Config.Credentials. Only the last two read the environment or contact a metadata service.
const (
	KeyCredentials    = "key"    // Config.AccessKey and Config.Secret
	AWSCredentials    = "aws"    // the AWS SDK's default chain
	GoogleCredentials = "google" // Google's Application Default Credentials
)

// CheckCredentials validates a value of Config.Credentials.
func CheckCredentials(source string) error {
	switch source {
	case "", KeyCredentials, AWSCredentials, GoogleCredentials:
		return nil
	}
	return errors.New("must be key, aws or google")
}

// UsesKey reports whether the credentials are AccessKey and Secret.
func (c Config) UsesKey() bool { return cmp.Or(c.Credentials, KeyCredentials) == KeyCredentials }

// Grant is a request that a signed URL permits.
type Grant struct {
	Method, Key string
	Base        string // replaces the bucket's URL, if clients reach it at another address
	Query       url.Values
	Header      http.Header // that the request must have
	Size        int64       // that its body must have, or 0
	From        time.Time
	Lasts       time.Duration
}

// signer authenticates requests with one kind of credentials.
type signer interface {
	// authorize adds credentials to a request of the SDK.
	authorize(r *http.Request) error
	// presign returns the URL for a request, and when it stops working.
	presign(r *http.Request, from time.Time, lasts time.Duration) (string, time.Time, error)
}

// SignURL returns the URL for a grant, and when it stops working. That is earlier than requested if temporary
// credentials expire first. It may block to fetch credentials or a signature.
func (b *Bucket) SignURL(ctx context.Context, g Grant) (signed string, expires time.Time, err error) {
	if err := b.CheckMethod(g.Method); err != nil {
		return "", time.Time{}, err
	}
	r, err := http.NewRequestWithContext(ctx, g.Method, ObjectURL(cmp.Or(g.Base, b.url), g.Key), nil)
	if err != nil {
		return "", time.Time{}, err
	}
	r.URL.RawQuery, r.ContentLength = encodeQuery(g.Query), g.Size
	maps.Copy(r.Header, g.Header)
	if signed, expires, err = b.signer.presign(r, g.From, g.Lasts); err != nil {
		err = &Error{Method: "signing a URL for", URL: b.url, Cause: NoCredentials, Err: err}
	}
	return signed, expires, err
}

func newSigner(cfg Config) signer {
	if cfg.Credentials == GoogleCredentials {
		return newGoogleSigner()
	}
	return newAWSSigner(cfg)
}
