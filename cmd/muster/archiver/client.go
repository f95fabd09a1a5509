// Package archiver implements muster export, muster import and muster restore --room on top of a server's HTTP API. Its
// memory does not grow with the number of messages, except by 8 bytes each in a room that was imported before.
//
// # Reading order
//
//	client.go  requests and their retries
//	export.go  writing an archive
//	reader.go  lines and records
//	import.go  turning records into batches
//	sender.go  sending batches, and reporting their problems by line
//	group.go   sending the batches of many small rooms in one request
//	update.go  rooms that were imported before
//	files.go   the bytes of files, in both directions
//
//	extract.go        taking one room out of a backup
//	restore.go        importing it
//	restore_files.go  making its files usable
package archiver

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"muster/clients/go/backend"
	"muster/clients/wire/backoff"
	"muster/edge/feature/archive"
)

const (
	requestTimeout = 15 * time.Second
	retryFor       = time.Minute // enough for a failover or a restart
	firstPause     = 20 * time.Millisecond
	longestPause   = 2 * time.Second
	maxResponse    = 64 << 20
)

// Client calls a server's HTTP API. All of its requests are idempotent, so it retries them.
type Client struct {
	url, key, app string
	http          *http.Client
	reached       atomic.Bool // the server has responded once, so a network error is no mistake in its address
}

// NewClient returns a client for the API at a URL. app may be empty, and secured may be nil.
func NewClient(url, key, app string, secured *tls.Config) *Client {
	return &Client{url: url, key: key, app: app, http: &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: maxRequests, TLSClientConfig: withoutALPN(secured),
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// withoutALPN returns a copy of a configuration that offers no HTTP/2, which the client's transport does not speak.
func withoutALPN(secured *tls.Config) *tls.Config {
	if secured = secured.Clone(); secured != nil {
		secured.NextProtos = nil
	}
	return secured
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// start records an export or an import in the action log.
func (c *Client) start(ctx context.Context, what, room, user string) error {
	query := url.Values{"what": {what}, "room": {room}, "user": {user}}
	return c.call(ctx, http.MethodPost, archive.StartPath, query, nil, &struct{}{})
}

// call sends a request and decodes its response. A server's rejection is a *backend.Error.
func (c *Client) call(ctx context.Context, method, path string, query url.Values, body []byte, response any) error {
	return c.retry(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return c.send(ctx, method, c.url+path+"?"+query.Encode(), "application/json", bytes.NewReader(body), response)
	})
}

// localError is a failure on this side of a request, which a retry would not help.
type localError struct{ error }

func (c *Client) retry(ctx context.Context, attempt func() error) error {
	deadline := time.Now().Add(retryFor)
	for n := 0; ; n++ {
		err := attempt()
		retryable := c.reached.Load()
		if rejection, ok := errors.AsType[*backend.Error](err); ok {
			retryable = rejection.Retryable
		}
		if local, ok := errors.AsType[localError](err); ok {
			return local.error
		}
		if err == nil || !retryable || time.Now().After(deadline) {
			return err
		}
		select {
		case <-time.After(backoff.Delay(n, firstPause, longestPause)):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// send sends one request. If into is an io.Writer, it receives a binary response.
func (c *Client) send(ctx context.Context, method, url, mediaType string, body io.Reader, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+c.key)
	request.Header.Set("Content-Type", mediaType)
	if c.app != "" {
		request.Header.Set("X-Muster-App", c.app)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if to, ok := into.(io.Writer); ok && response.StatusCode == http.StatusOK {
		_, err := io.Copy(to, response.Body)
		return err
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	rejection := &backend.Error{}
	switch {
	case err != nil:
		return err
	case response.StatusCode == http.StatusOK && json.Unmarshal(text, into) == nil:
		c.reached.Store(true)
		return nil
	case json.Unmarshal(text, rejection) == nil && rejection.Name != "":
		return rejection
	}
	return fmt.Errorf("%s returned %s without a response of the HTTP API; check --api", c.url, response.Status)
}
