package backend

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
)

// Error is the error of a failed call or batch item. Use errors.Is to compare it with values such as ErrFull.
type Error struct {
	Code         int             `json:"code"` // see docs/reference/errors.md; 0 if not from a server
	Name         string          `json:"name"`
	Message      string          `json:"message"`   // for developers
	Retryable    bool            `json:"retryable"` // a retry may succeed; this attempt may have been applied
	RetryAfterMs int64           `json:"retry_after_ms,omitzero"`
	Data         json.RawMessage `json:"data,omitzero"`    // for CONFLICT, the current state
	Lobbies      []ListedLobby   `json:"lobbies,omitzero"` // alternatives, if a join with Others was rejected
	Reason       string          `json:"reason,omitzero"`  // distinguishes errors with the same name, such as "muted"
	Until        int64           `json:"until,omitzero"`   // when the mute or ban ends, in Unix ms; 0 if it has no end

	// ClientID is the request's client ID, if it has one. Reuse it to retry the request safely.
	ClientID string `json:"-"`
	// IdempotencyKey is the request's key, if it has one. Pass it to [Client.WithIdempotencyKey] to retry safely.
	IdempotencyKey string `json:"-"`

	cause error
}

// ErrUnreachable means that no response arrived, or that it came from something other than Muster, such as a proxy.
var ErrUnreachable = &Error{Name: "UNREACHABLE", Message: "no server responded", Retryable: true}

func (e *Error) Error() string { return "muster: " + e.Name + ": " + e.Message }

// Is reports whether target is an *Error with the same name. Names never change between releases.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Name == e.Name
}

// Unwrap returns the underlying cause, such as a network error.
func (e *Error) Unwrap() error { return e.cause }

// withMessage returns an error with the same code and a formatted message.
func (e *Error) withMessage(format string, args ...any) *Error {
	cause := fmt.Errorf(format, args...)
	return &Error{Code: e.Code, Name: e.Name, Retryable: e.Retryable, Message: cause.Error(), cause: cause}
}

// temporary reports whether a retry is likely to succeed soon. A full outbox stays full until its user connects.
func (e *Error) temporary() bool { return e != nil && e.Retryable && !e.Is(ErrOutboxFull) }

// readError converts an unsuccessful response into an *Error.
func readError(resp *http.Response) *Error {
	e := &Error{}
	if json.NewDecoder(io.LimitReader(resp.Body, maxResponse)).Decode(e) == nil && e.Code != 0 && e.Name != "" {
		return e
	}
	e = ErrUnreachable.withMessage("%s returned %s", resp.Request.URL.Host, resp.Status)
	e.Retryable = resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests ||
		resp.StatusCode == http.StatusRequestTimeout
	seconds, _ := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16)
	e.RetryAfterMs = int64(seconds) * 1000
	return e
}
