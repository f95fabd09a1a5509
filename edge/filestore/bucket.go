package filestore

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"muster/internal/bucket"
)

// BucketConfig is how to reach a bucket.
type BucketConfig struct {
	bucket.Config
	PublicURL string   // the URL for clients; empty if it is the same
	Node      string   // this node's name, which keeps the probes of different nodes apart
	Origins   []string // of the pages that upload, for the probe
}

// Bucket is the backend for an S3-compatible bucket.
//
// An upload URL cannot be revoked, and must not replace a file that has been sent. If the store enforces conditional
// writes, the URL is a PUT with If-None-Match. Otherwise it is that of a part; see multipart.go.
type Bucket struct {
	cfg    BucketConfig
	client *bucket.Bucket

	support atomic.Pointer[Support] // for conditional writes; nil until a probe has found out
	probed  chan struct{}           // is closed when the first probe has ended
	seals   singleflight.Group
}

// NewBucket returns a bucket whose URLs have passed bucket.CheckURL.
func NewBucket(cfg BucketConfig) *Bucket {
	return &Bucket{cfg: cfg, client: bucket.New(cfg.Config), probed: make(chan struct{})}
}

// isConditional reports whether uploads are known to be conditional PUT requests.
func (b *Bucket) isConditional() bool {
	support := b.support.Load()
	return support != nil && *support == Enforced
}

func (b *Bucket) sign(ctx context.Context, g grant) (ticket, error) {
	if g.method == http.MethodGet {
		return b.presign(ctx, b.cfg.PublicURL, g, nil, url.Values{
			"response-content-type": {g.mediaType}, "response-content-disposition": {g.disposition},
			"response-cache-control": {cacheControl},
		})
	}
	if !b.isConditional() {
		select {
		case <-b.probed:
		case <-ctx.Done():
		}
	}
	if b.isConditional() {
		return b.presign(ctx, b.cfg.PublicURL, g, g.conditionalHeaders(), nil)
	}
	if b.support.Load() == nil {
		return ticket{}, errors.New("uploads wait until a probe of the bucket succeeds")
	}
	return b.signPart(ctx, b.cfg.PublicURL, g)
}

func (b *Bucket) presign(
	ctx context.Context, base string, g grant, header http.Header, query url.Values,
) (t ticket, err error) {
	t.header = header
	t.url, t.expires, err = b.client.SignURL(ctx, bucket.Grant{
		Method: g.method, Key: g.key, Base: base, Query: query, Header: header, Size: int64(g.size),
		From: g.from, Lasts: g.lasts,
	})
	return t, err
}

func (b *Bucket) seal(ctx context.Context, key string, want uint64) (uint64, error) {
	if b.isConditional() {
		return b.size(ctx, key)
	}
	// Completing a large upload can outlast the request, and a store may lose it if that is interrupted.
	done := b.seals.DoChan(key, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Minute)
		defer cancel()
		return b.sealParts(ctx, key, want)
	})
	select {
	case result := <-done:
		return result.Val.(uint64), result.Err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// size returns 0 if there is no object.
func (b *Bucket) size(ctx context.Context, key string) (uint64, error) {
	size, err := b.client.Size(ctx, key)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	return uint64(size), err
}

func (b *Bucket) remove(ctx context.Context, key string) error {
	var aborted error
	if !b.isConditional() {
		aborted = b.abortUploads(ctx, key)
	}
	if err := b.client.Delete(ctx, key); err != nil {
		return err
	}
	return aborted
}
