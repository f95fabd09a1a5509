package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
)

// Error is the body of every error response. It also reports a failed item of a batch. docs/reference/errors.md lists
// the codes.
type Error struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Code         uint32     `json:"code" doc:"The numeric error code. It never changes." example:"107"`
	Name         string     `json:"name" doc:"The name of the error code. It never changes." example:"BAD_REQUEST"`
	Message      string     `json:"message" doc:"An explanation for developers. The wording can change."`
	Retryable    bool       `json:"retryable" doc:"Whether the same request can succeed if you send it again later."`
	RetryAfterMs uint64     `json:"retry_after_ms,omitempty" doc:"The minimum time to wait before retrying, in milliseconds."`
	Data         Document   `json:"data,omitempty" doc:"Details of the error. For CONFLICT, the current state, in the format of the operation's normal response."`
	Reason       string     `json:"reason,omitempty" doc:"Distinguishes errors that have the same name, for example room_closed. A reason never changes its meaning."`
	Until        uint64     `json:"until,omitempty" doc:"When the mute or ban that caused the error ends, in Unix milliseconds. Absent if it has no end."`
	Lobbies      []Document `json:"lobbies,omitempty" doc:"For a failed join that set others, up to 3 alternative lobbies." nullable:"false"`

	status int
}

// TransformSchema implements huma.SchemaTransformer. It gives the lobbies, which are already encoded, their type.
func (*Error) TransformSchema(r huma.Registry, s *huma.Schema) *huma.Schema {
	s.Properties["lobbies"].Items = component(r, nameOf(&wire.ListedLobby{}))
	return s
}

func (e *Error) Error() string  { return e.Name + ": " + e.Message }
func (e *Error) GetStatus() int { return e.status }

// GetHeaders returns the Retry-After header, for HTTP clients that do not read the body.
func (e *Error) GetHeaders() http.Header {
	h := http.Header{}
	if e.RetryAfterMs > 0 {
		h.Set("Retry-After", strconv.FormatUint((e.RetryAfterMs+999)/1000, 10))
	}
	return h
}

// Fail returns an error with the given code and that code's HTTP status.
func Fail(code wire.Code, retryAfter time.Duration, format string, args ...any) *Error {
	return errorOf(code.Error(fmt.Sprintf(format, args...), retryAfter))
}

// errorOf converts an error of the client protocol.
func errorOf(e *wire.Error) *Error {
	info, _ := wire.Code(e.Code).Info()
	out := &Error{
		Code: e.Code, Name: e.Name, Message: e.Message, Retryable: e.Retryable, RetryAfterMs: e.RetryAfterMs,
		Reason: e.Reason, Until: e.Until, status: info.HTTP,
	}
	out.Data = append(out.Data, e.Data...)
	for _, l := range e.Lobbies {
		out.Lobbies = append(out.Lobbies, l.AppendJSON(nil))
	}
	return out
}

func badRequest(format string, args ...any) *Error {
	return Fail(wire.CodeBadRequest, 0, format, args...)
}

// httpError returns an error for an HTTP status. The response keeps that status instead of the error code's usual one.
func httpError(status int, message string) *Error {
	code := wire.CodeBadRequest
	switch {
	case status == http.StatusNotFound || status == http.StatusMethodNotAllowed:
		code = wire.CodeMethodNotFound
	case status == http.StatusRequestEntityTooLarge:
		code = wire.CodeTooLarge
	case status >= 500:
		code = wire.CodeInternal
	}
	e := Fail(code, 0, "%s", message)
	if status != http.StatusUnprocessableEntity { // huma's status for a schema violation, which becomes 400
		e.status = status
	}
	return e
}

// newHumaError replaces huma.NewError, so that huma's errors have Muster's format. The message names the invalid
// fields, but does not echo their values.
func newHumaError(status int, message string, errs ...error) huma.StatusError {
	var details []string
	for _, err := range errs {
		var d huma.ErrorDetailer
		if errors.As(err, &d) {
			detail := d.ErrorDetail()
			details = append(details, detail.Location+": "+detail.Message)
		} else if err != nil {
			details = append(details, err.Error())
		}
	}
	if status >= 500 {
		return httpError(status, "internal server error")
	}
	if len(details) > 0 {
		message = strings.Join(details[:min(len(details), 5)], "; ")
	}
	return httpError(status, message)
}

// coreError converts a shard's result code to an error, or to nil for OK.
func coreError(code link.Code, message string) error {
	if code == link.Code_OK {
		return nil
	}
	return errorOf(coreRefusal(code, message))
}

func coreRefusal(code link.Code, message string) *wire.Error {
	wait := time.Duration(0)
	switch code {
	case link.Code_BUSY, link.Code_MOVING, link.Code_UNKNOWN_OUTCOME:
		wait = 200 * time.Millisecond
	case link.Code_OUTBOX_FULL, link.Code_UNAVAILABLE:
		wait = time.Second
	}
	return publish.Refusal(code).Error(message, wait)
}

func isBusy(err error) bool { return err != nil && callError(err).Code == uint32(wire.CodeBusy) }

// afterWrite converts the error, which may be nil, of a call that followed a write. BUSY would mean that the request
// had no effect.
func afterWrite(err error) error {
	if isBusy(err) {
		return unknownOutcome()
	}
	return err
}

// callError returns the *Error in err, if there is one. Any other error means that a shard did not respond, although
// the command may have reached it.
func callError(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return unknownOutcome()
}

func unknownOutcome() *Error {
	return Fail(wire.CodeNotReady, time.Second, "the shard did not respond; the change may or may not have been applied")
}

// unconfirmedError returns the error for a linearizable read that the shard did not answer.
func unconfirmedError() *Error {
	return Fail(wire.CodeNotReady, 200*time.Millisecond, "the shard could not confirm in time that its data is current")
}

// unexpectedResponse returns the error for a shard's response whose type does not match the request.
func unexpectedResponse() *Error {
	return Fail(wire.CodeInternal, 0, "the shard returned an unexpected response")
}

func writeError(w http.ResponseWriter, e *Error) {
	maps.Copy(w.Header(), e.GetHeaders())
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.status)
	_ = json.NewEncoder(w).Encode(e)
}
