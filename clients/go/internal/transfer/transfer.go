// Package transfer uploads files to Muster's file store, for the client and for package backend.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

// Resolve makes a file URL absolute. A single node returns only a path, which is relative to the address of the server
// that sent it.
func Resolve(server, ref string) string {
	base, err := url.Parse(server)
	if err != nil || !strings.HasPrefix(ref, "/") {
		return ref
	}
	scheme := strings.Replace(base.Scheme, "ws", "http", 1)
	return scheme + "://" + base.Host + ref
}

// Put is the upload of one file to a presigned URL.
type Put struct {
	URL        string
	Header     http.Header
	Data       io.ReaderAt
	Size       int64
	OnProgress func(sent, total int64) // optional
}

// Try makes one attempt with the transport of client. If it fails, retry reports whether another one may succeed.
func (p Put) Try(ctx context.Context, client *http.Client) (retry bool, err error) {
	body := &bodyReader{put: p}
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, p.URL, body)
	if err != nil {
		return false, errors.New("the upload URL is invalid")
	}
	req.Header, req.ContentLength = p.Header.Clone(), p.Size
	// The store must get no cookies, a large file outlasts any timeout, and a redirect would turn the PUT into a GET.
	plain := http.Client{
		Transport:     client.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	resp, err := plain.Do(req)
	readErr := body.stop()
	if failed, ok := errors.AsType[*url.Error](err); ok {
		if readErr != nil {
			return false, fmt.Errorf("reading the file: %w", readErr)
		}
		return true, fmt.Errorf("uploading to %s: %w", req.URL.Host, failed.Err) // the whole URL is a credential
	}
	defer resp.Body.Close()
	status := resp.StatusCode
	if status/100 == 2 || status == http.StatusPreconditionFailed { // an earlier attempt has stored the file
		return false, nil
	}
	retry = status >= 500 || status == http.StatusConflict || status == http.StatusRequestTimeout ||
		status == http.StatusTooManyRequests
	return retry, fmt.Errorf("the file store at %s returned HTTP status %d", req.URL.Host, status)
}

// bodyReader reads the file for one attempt. A transport can keep reading after the response, so stop cuts it off from
// the caller's file and callback.
type bodyReader struct {
	put Put

	mu      sync.Mutex
	sent    int64
	err     error
	stopped bool
}

func (b *bodyReader) Read(buffer []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.stopped || b.sent == b.put.Size {
		return 0, io.EOF
	}
	buffer = buffer[:min(int64(len(buffer)), b.put.Size-b.sent)]
	if n, err := b.put.Data.ReadAt(buffer, b.sent); n < len(buffer) {
		b.err = err
		if err == io.EOF {
			b.err = fmt.Errorf("it is shorter than %d bytes", b.put.Size)
		}
		return 0, b.err
	}
	b.sent += int64(len(buffer))
	if b.put.OnProgress != nil {
		b.put.OnProgress(b.sent, b.put.Size)
	}
	return len(buffer), nil
}

// stop ends the reading, and returns the file's error, if any.
func (b *bodyReader) stop() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stopped = true
	return b.err
}
