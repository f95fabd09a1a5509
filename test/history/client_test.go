//go:build history

package history

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"muster/node"
	"muster/test/testkit"
)

// client calls the HTTP API of any of some nodes, and retries as the manual tells a backend to.
type client struct {
	apis    []string
	retries atomic.Int64
}

var transport = &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{
	MaxIdleConnsPerHost: writers, DisableCompression: true,
}}

// call repeats a request until it succeeds, is rejected for good, or has failed for testkit.LongTimeout.
func (c *client) call(ctx context.Context, method, path, body string, response any) error {
	deadline := time.Now().Add(testkit.LongTimeout)
	for wait := 10 * time.Millisecond; ; wait = min(2*wait, 500*time.Millisecond) {
		retry, err := attempt(ctx, method, c.apis[rand.IntN(len(c.apis))]+path, body, response)
		if err == nil {
			return nil
		}
		if !retry || ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("%s %s: %w", method, path, err)
		}
		c.retries.Add(1)
		time.Sleep(wait)
	}
}

func attempt(ctx context.Context, method, url, body string, response any) (retry bool, err error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return false, err
	}
	req.Header.Set("Authorization", "Bearer "+node.DevSecret)
	req.Header.Set("Content-Type", "application/json")
	resp, err := transport.Do(req)
	if err != nil {
		return true, err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		return true, err
	}
	if resp.StatusCode != http.StatusOK {
		var failure struct{ Retryable bool }
		_ = json.Unmarshal(data, &failure) // anything else is not retryable
		return failure.Retryable, fmt.Errorf("%s: %s", resp.Status, data)
	}
	if response == nil {
		return false, nil
	}
	return false, json.Unmarshal(data, response)
}
