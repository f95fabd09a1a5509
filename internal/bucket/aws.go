package bucket

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/smithy-go/logging"
)

const (
	hashHeader      = "X-Amz-Content-Sha256"
	unsignedPayload = "UNSIGNED-PAYLOAD"
)

// awsSigner signs with AWS Signature Version 4.
type awsSigner struct {
	v4     *v4.Signer
	region string
	key    func(context.Context) (aws.Credentials, time.Time, error)
}

func newAWSSigner(cfg Config) *awsSigner {
	s := &awsSigner{
		v4:     v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }), // as S3 requires
		region: cfg.Region,
		key: func(context.Context) (aws.Credentials, time.Time, error) {
			return aws.Credentials{AccessKeyID: cfg.AccessKey, SecretAccessKey: cfg.Secret}, time.Time{}, nil
		},
	}
	if cfg.Credentials == AWSCredentials {
		s.key = (&renewing[aws.Credentials]{fetch: s.fetchFromChain}).get
	}
	return s
}

// fetchFromChain builds a new chain each time. The SDK's own cache would renew credentials only once they have expired,
// and would never read a changed file.
func (s *awsSigner) fetchFromChain(ctx context.Context) (key aws.Credentials, expires time.Time, err error) {
	chain, err := config.LoadDefaultConfig(ctx, config.WithDefaultRegion(s.region), config.WithLogger(logging.Nop{}))
	if err == nil {
		key, err = chain.Credentials.Retrieve(ctx)
	}
	if key.CanExpire {
		expires = key.Expires
	}
	return key, expires, err
}

func (s *awsSigner) authorize(r *http.Request) error {
	key, _, err := s.key(r.Context())
	if err != nil {
		return err
	}
	bodyHash := cmp.Or(r.Header.Get(hashHeader), unsignedPayload)
	r.Header.Set(hashHeader, bodyHash)
	return s.v4.SignHTTP(r.Context(), key, r, bodyHash, "s3", s.region, time.Now())
}

// presign shortens a URL's life to that of the credentials, because the store rejects it after that anyway.
func (s *awsSigner) presign(r *http.Request, from time.Time, lasts time.Duration) (string, time.Time, error) {
	key, expires, err := s.key(r.Context())
	if err != nil {
		return "", time.Time{}, err
	}
	if !expires.IsZero() {
		lasts = max(time.Second, min(lasts, expires.Sub(from).Truncate(time.Second)))
	}
	query := r.URL.Query()
	query.Set("X-Amz-Expires", strconv.Itoa(int(lasts.Seconds())))
	r.URL.RawQuery = encodeQuery(query)
	signed, _, err := s.v4.PresignHTTP(r.Context(), key, r, unsignedPayload, "s3", s.region, from)
	return signed, from.Add(lasts), err
}
