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

// Error is the body of every answer that is not a success, and of an item of a
// batch that failed. docs/reference/errors.md lists the codes.
type Error struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Code         uint32     `json:"code" doc:"The numeric error code. It never changes." example:"107"`
	Name         string     `json:"name" doc:"The name of the error code. It never changes." example:"BAD_REQUEST"`
	Message      string     `json:"message" doc:"An explanation for developers. The wording can change."`
	Retryable    bool       `json:"retryable" doc:"Whether the same request can succeed if you send it again later."`
	RetryAfterMs uint64     `json:"retry_after_ms,omitempty" doc:"The minimum time to wait before retrying, in milliseconds."`
	Data         Document   `json:"data,omitempty" doc:"Details of the error. For CONFLICT, the current state, in the format of the operation's normal response."`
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

// GetHeaders tells HTTP clients that know no body when to come again.
func (e *Error) GetHeaders() http.Header {
	h := http.Header{}
	if e.RetryAfterMs > 0 {
		h.Set("Retry-After", strconv.FormatUint((e.RetryAfterMs+999)/1000, 10))
	}
	return h
}

// Fail makes the error of a code, with its HTTP status.
func Fail(code wire.Code, retryAfter time.Duration, format string, args ...any) *Error {
	return errorOf(code.Error(fmt.Sprintf(format, args...), retryAfter))
}

// errorOf converts an error of the client protocol.
func errorOf(e *wire.Error) *Error {
	info, _ := wire.Code(e.Code).Info()
	out := &Error{
		Code: e.Code, Name: e.Name, Message: e.Message, Retryable: e.Retryable, RetryAfterMs: e.RetryAfterMs,
		status: info.HTTP,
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

// httpError is an error that HTTP itself defines; it keeps HTTP's status.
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
	if status != http.StatusUnprocessableEntity { // huma's for a body that does not fit the schema
		e.status = status
	}
	return e
}

// newHumaError makes huma speak our errors. Details name the field; the value that
// was sent is not echoed.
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

// coreError is the refusal of a shard.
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

// callError is a shard that did not answer. A command may have reached it all the same.
func callError(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return Fail(wire.CodeNotReady, time.Second, "the shard did not respond; the change may or may not have been applied")
}

// unconfirmed is a linearizable read that the shard did not answer.
func unconfirmed() *Error {
	return Fail(wire.CodeNotReady, 200*time.Millisecond, "the shard could not confirm in time that its data is current")
}

// wrongAnswer is an answer of a kind that the request does not have.
func wrongAnswer() *Error {
	return Fail(wire.CodeInternal, 0, "the shard returned an unexpected response")
}

func writeError(w http.ResponseWriter, e *Error) {
	maps.Copy(w.Header(), e.GetHeaders())
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.status)
	_ = json.NewEncoder(w).Encode(e)
}
