package queue

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"muster/clients/wire"
	"muster/edge/hooks"
)

// Bounds of the requests to one service.
const (
	Parallel  = 64
	Timeout   = 10 * time.Second
	MaxAnswer = 16 << 10 // bytes of a response's headers, and of its body
)

// Family holds what the services of one kind have in common.
type Family struct {
	Title    string        // such as "Web Push"
	Metrics  string        // the prefix of the metrics' names
	Outcomes []Outcome     // besides those that all families have
	Late     time.Duration // how long after its expiry a push is still sent, unless it is from a lobby
	Patience time.Duration // a push that fails after it has waited this long is abandoned
}

// Service is one destination for pushes.
type Service struct {
	Name     string // in the key of its cursor, and in metrics
	Family   *Family
	TTL      time.Duration // how long a push is useful, at most
	Provider Provider
}

// Provider speaks the protocol of a service. It is safe for concurrent use.
type Provider interface {
	// Address returns what identifies a device at the service, or "" if the service does not send n to it.
	Address(n *Notification, d wire.PushDevice) string
	// Send makes at most one request to a device that has an address.
	Send(ctx context.Context, n *Notification, token string) Result
	// Close closes idle connections.
	Close()
}

// Outcome is the result of an attempt, as metrics and explain show it.
type Outcome string

// The outcomes. All but Retrying are final.
const (
	Retrying  Outcome = "retrying"
	Sent      Outcome = "sent"
	Gone      Outcome = "gone"      // the token is no longer valid, and is removed
	BadToken  Outcome = "bad_token" // the token may be valid for another key or environment, and is kept
	Refused   Outcome = "refused"   // the request is invalid
	Failed    Outcome = "failed"    // abandoned after retries
	Expired   Outcome = "expired"   // before it could be sent
	Withdrawn Outcome = "withdrawn" // erased, blocked, read or replaced before it could be sent

	notConfigured Outcome = "not_configured" // only for a test notification
)

// Result is a provider's answer, and what to do about it.
type Result struct {
	Outcome Outcome
	Status  string // the HTTP status, "error" if there was no response, or "" if there was no request
	Answer  string // for operators

	Repeat    bool  // the provider has corrected something: try again at once, unless this was the repetition
	InvalidAt int64 // with Gone: when the service last found the token invalid, in Unix ms, or 0

	After      time.Duration // the device gets nothing for at least this long
	Backoff    time.Duration // likewise, but doubled for each consecutive failure
	DeviceOnly bool          // the failure says nothing about the service, however many devices have it

	Pause time.Duration // the whole service gets nothing for at least this long, and then one push as a probe
	Stop  bool          // the credential or configuration is wrong: pause the service and alert the operator
}

// Response is an HTTP response whose body has been read.
type Response struct {
	Status     int
	Header     http.Header
	Body       []byte
	RetryAfter time.Duration
}

// NewClient returns a client that has the timeout and follows no redirects.
func NewClient(transport http.RoundTripper) *http.Client {
	return &http.Client{
		Transport: transport, Timeout: Timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// Do makes a request, and returns a result with the outcome Retrying for the caller to amend. The response is nil if
// none arrived.
func Do(client *http.Client, r *http.Request) (*Response, Result) {
	resp, err := client.Do(r)
	if err != nil {
		if wrapped, ok := errors.AsType[*url.Error](err); ok {
			err = wrapped.Err // without the URL, which can contain the token
		}
		return nil, Result{Outcome: Retrying, Status: "error", Answer: err.Error()}
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(resp.Body, MaxAnswer)) // the status is usable without it
	retryAfter, _ := hooks.ParseFailure(resp, time.Now())
	return &Response{resp.StatusCode, resp.Header, body, retryAfter},
		Result{Outcome: Retrying, Status: strconv.Itoa(resp.StatusCode), Answer: strconv.Itoa(resp.StatusCode)}
}
