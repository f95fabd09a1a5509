// Package largebody bounds the memory of the HTTP requests in flight.
//
// A request takes several times the size of its body in memory, and up to fifty times while that is being decoded.
// A node therefore holds a limited amount of large bodies, and decodes only a few at a time. Small bodies are exempt,
// so that bulk requests never delay a message. One of them costs about as much as its connection, which has a quota.
package largebody

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"sync"
	"time"
)

// The limits, in bytes.
const (
	MaxSmall    = 32 << 10
	MaxBody     = 1 << 20
	MaxInFlight = 48 << 20 // in a pool
	MaxOfOneApp = 32 << 20 // leaves room for other apps
)

const maxDecodeWait = 5 * time.Second

// ErrBusy means that a request should be repeated later.
var ErrBusy = fmt.Errorf("too many requests with a body of over %d KiB are in progress", MaxSmall>>10)

// Pool tracks a server's requests with a large body. It is safe for concurrent use.
type Pool struct {
	decoding chan struct{} // holds one item for each body that is being decoded

	mu    sync.Mutex
	total int
	byApp map[string]int
}

// NewPool leaves half of the processors to other requests.
func NewPool() *Pool {
	return &Pool{decoding: make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1)), byApp: map[string]int{}}
}

// reserve adds to an app's bytes in flight, unless that would exceed a limit. A negative size returns them.
func (p *Pool) reserve(app string, size int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.total+size > MaxInFlight || p.byApp[app]+size > MaxOfOneApp {
		return false
	}
	p.total += size
	p.byApp[app] += size
	if p.byApp[app] == 0 {
		delete(p.byApp, app)
	}
	return true
}

// Held returns the bytes in flight, and the number of bodies that are being decoded.
func (p *Pool) Held() (size, decoding int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.total, len(p.decoding)
}

// Lease is what one request holds of Pool. Only the request's goroutine uses it.
type Lease struct {
	pool     *Pool
	app      string
	reserved int
	decoding bool
}

// Lease returns a lease for a request of an app. The caller must release it.
func (p *Pool) Lease(app string) *Lease { return &Lease{pool: p, app: app} }

// IsLarge reports whether ReadAll has read a large body.
func (l *Lease) IsLarge() bool { return l.reserved > 0 }

// ReadAll reads a request's body from a reader that limits its size. The size is -1 if it is unknown.
func (l *Lease) ReadAll(body io.Reader, size int64) ([]byte, error) {
	var text bytes.Buffer
	if _, err := text.ReadFrom(io.LimitReader(body, MaxSmall+1)); err != nil {
		return nil, err
	}
	if text.Len() <= MaxSmall {
		return text.Bytes(), nil
	}
	if size < 0 || size > MaxBody {
		size = MaxBody
	}
	if !l.pool.reserve(l.app, int(size)) {
		_, _ = io.Copy(io.Discard, body) // many clients read no response until they have sent everything
		return nil, ErrBusy
	}
	l.reserved = int(size)
	text.Grow(l.reserved - text.Len() + bytes.MinRead)
	if _, err := text.ReadFrom(body); err != nil {
		return nil, err
	}
	if text.Len() > MaxBody {
		return nil, &http.MaxBytesError{Limit: MaxBody}
	}
	if text.Len() < l.reserved/2 { // its size was unknown
		l.pool.reserve(l.app, text.Len()-l.reserved)
		l.reserved = text.Len()
		return bytes.Clone(text.Bytes()), nil
	}
	return text.Bytes(), nil
}

// BeginDecoding waits for a large body's turn. It returns ErrBusy if that takes too long.
func (l *Lease) BeginDecoding() error {
	if !l.IsLarge() {
		return nil
	}
	select {
	case l.pool.decoding <- struct{}{}:
		l.decoding = true
	case <-time.After(maxDecodeWait):
		return ErrBusy
	}
	return nil
}

// EndDecoding lets the next large body be decoded. Call it before anything that can wait. The lease may be nil.
func (l *Lease) EndDecoding() {
	if l != nil && l.decoding {
		l.decoding = false
		<-l.pool.decoding
	}
}

// Release returns all that the request holds.
func (l *Lease) Release() {
	l.EndDecoding()
	if l.IsLarge() {
		l.pool.reserve(l.app, -l.reserved)
	}
}
