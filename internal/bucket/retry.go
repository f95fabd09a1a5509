package bucket

import (
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"time"
)

const (
	attempts      = 3 // without patience
	retryDelay    = 200 * time.Millisecond
	maxRetryDelay = 10 * time.Second
	patience      = 5 * time.Minute
)

type patienceKey struct{}

// WithPatience returns a context for a long transfer. Its requests are retried for five minutes instead of a second.
// onRetry receives each failure that only patience survives, from any goroutine.
//
// A store that has never responded gets no patience, because its address is probably wrong.
func WithPatience(ctx context.Context, onRetry func(error)) context.Context {
	return context.WithValue(ctx, patienceKey{}, onRetry)
}

// retry repeats try after failures that may be temporary.
func (b *Bucket) retry(ctx context.Context, try func() error) error {
	onRetry, patient := ctx.Value(patienceKey{}).(func(error))
	var deadline time.Time
	for attempt := 1; ; attempt++ {
		err := try()
		if cause := CauseOf(err); cause != Unreachable && cause != Unavailable {
			return err
		}
		if attempt == 1 {
			deadline = time.Now().Add(patience)
		}
		delay := min(retryDelay*time.Duration(attempt*attempt), maxRetryDelay)
		if attempt >= attempts {
			if !patient || !b.responded.Load() || time.Now().After(deadline) {
				return err
			}
			onRetry(err)
			delay -= rand.N(delay / 2) // parallel requests should not return together
		}
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return err
		}
	}
}

// resumingBody is a download that continues at its offset after a lost connection. The object must not change.
type resumingBody struct {
	ctx    context.Context
	bucket *Bucket
	key    string
	offset int64
	body   io.ReadCloser // nil after a failure
}

func (r *resumingBody) Read(p []byte) (n int, err error) {
	err = r.bucket.retry(r.ctx, func() error {
		n, err = r.readOnce(p)
		return err
	})
	return n, err
}

func (r *resumingBody) connect() (err error) {
	if r.body == nil {
		r.body, err = r.bucket.open(r.ctx, r.key, r.offset)
	}
	return err
}

func (r *resumingBody) readOnce(p []byte) (int, error) {
	if err := r.connect(); err != nil {
		return 0, err
	}
	n, err := r.body.Read(p)
	r.offset += int64(n)
	if err == nil || err == io.EOF {
		return n, err
	}
	_ = r.Close()
	if n > 0 {
		return n, nil
	}
	return 0, &Error{Method: http.MethodGet, URL: r.bucket.url, Cause: Unreachable, Err: err}
}

func (r *resumingBody) Close() error {
	body := r.body
	if body == nil {
		return nil
	}
	r.body = nil
	return body.Close()
}
