package pusher

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/actions"
	"muster/edge/largebody"
	"muster/edge/publish"
	"muster/edge/request"
)

const maxSkew = 600 // seconds of clock skew allowed between the backend and Muster

// call is an HTTP request with a verified signature.
type call struct {
	*http.Request
	query url.Values
	body  []byte
	lease *largebody.Lease
}

// decode decodes the body, when it is its turn. what names it in an error.
func (c call) decode(what string, into any) error {
	if err := c.lease.BeginDecoding(); err != nil {
		return err
	}
	defer c.lease.EndDecoding()
	if err := json.Unmarshal(c.body, into); err != nil {
		return badRequest("the body is not a valid %s: %v", what, err)
	}
	return nil
}

type operation func(context.Context, call) (object, error)

// refusal is a response with a status other than 200. Its body is a line of text.
type refusal struct {
	status int
	why    string
}

func (r refusal) Error() string { return r.why }

func badRequest(format string, args ...any) error {
	return refusal{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

// refused converts a fault into a refusal. It returns nil for a nil fault.
func refused(f *request.Fault) error {
	if f == nil {
		return nil
	}
	about, _ := f.Code.Info()
	return refusal{about.HTTP, f.Message}
}

func unauthorized(why string) error { return refusal{http.StatusUnauthorized, why} }

// requireSignature returns a handler that runs an operation only for correctly signed requests.
func (s *Server) requireSignature(do operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), callTimeout)
		defer cancel()
		var answer object
		lease := s.largeBodies.Lease(app)
		defer lease.Release()
		c, err := s.verify(w, r, lease)
		if err == nil {
			answer, err = do(ctx, c)
		}
		if err == nil {
			s.requests.WithLabelValues("200").Inc()
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, toJSON(answer))
			return
		}
		failure := refusal{http.StatusServiceUnavailable, err.Error()}
		errors.As(err, &failure)
		s.requests.WithLabelValues(strconv.Itoa(failure.status)).Inc()
		http.Error(w, failure.why, failure.status)
	}
}

// withActionLog returns an operation that runs do and records the call as its route declares.
func (s *Server) withActionLog(route access.Route, do operation) operation {
	if err := route.Check(); err != nil {
		panic("pusher: " + err.Error())
	}
	if route.Log.What == "" {
		return do
	}
	return func(ctx context.Context, c call) (object, error) {
		answer, err := do(ctx, c)
		action := actions.Action{
			By: "pusher", Client: c.RemoteAddr, What: route.Log.What, Outcome: actions.Done,
			Target: cmp.Or(c.PathValue("user"), c.PathValue("channel")),
		}
		if err != nil {
			action.Outcome = wire.CodeNotReady.String()
		}
		if failure, _ := errors.AsType[refusal](err); failure.status != http.StatusBadRequest {
			s.cfg.Actions.RecordCall(ctx, app, route.Log, action)
		}
		return answer, err
	}
}

// verify checks the signature of a request, and only then reads its body.
func (s *Server) verify(w http.ResponseWriter, r *http.Request, lease *largebody.Lease) (c call, err error) {
	c.Request, c.lease = r, lease
	// Channel names may contain a semicolon, which some libraries do not escape.
	if c.query, err = url.ParseQuery(strings.ReplaceAll(r.URL.RawQuery, ";", "%3B")); err != nil {
		return c, badRequest("the query cannot be read: %v", err)
	}
	at, _ := strconv.ParseInt(c.query.Get("auth_timestamp"), 10, 64)
	switch now := s.cfg.Now().Unix(); {
	case r.PathValue("app") != s.cfg.ID || c.query.Get("auth_key") != s.cfg.Key:
		return c, unauthorized("unknown app ID or auth_key")
	case at < now-maxSkew || at > now+maxSkew:
		return c, unauthorized(fmt.Sprintf("auth_timestamp is more than %d s from the server's %d", maxSkew, now))
	case !s.cfg.signed(requestText(r.Method, r.URL.Path, c.query), c.query.Get("auth_signature")):
		return c, unauthorized("auth_signature does not match the request")
	}
	c.body, err = lease.ReadAll(http.MaxBytesReader(w, r.Body, largebody.MaxBody), r.ContentLength)
	switch sum, signed := md5.Sum(c.body), c.query.Get("body_md5"); {
	case errors.Is(err, largebody.ErrBusy):
		return c, err
	case errors.As(err, new(*http.MaxBytesError)):
		return c, refusal{http.StatusRequestEntityTooLarge, "the body is larger than 1 MiB"}
	case err != nil || !utf8.Valid(c.body):
		return c, badRequest("the body cannot be read as UTF-8")
	case len(c.body)+len(signed) > 0 && signed != hex.EncodeToString(sum[:]):
		return c, unauthorized("body_md5 does not match the body")
	}
	return c, nil
}

// callShard sends a request to a shard, and retries until the shard answers or ctx is done. Each attempt needs a new
// message, which newRequest builds.
func (s *Server) callShard(ctx context.Context, newRequest func() *link.Up) (*link.Down, error) {
	for {
		d, err := s.cfg.Edge.Call(ctx, newRequest())
		if err == nil {
			code, why := d.GetAnswer().GetCode(), d.GetAnswer().GetMessage()
			if result := d.GetResult(); result != nil {
				code, why = result.Code, result.Message
			}
			if code == link.Code_OK || code == link.Code_NOT_FOUND {
				return d, nil
			}
			err = errors.New(why)
			if !publish.ShouldRetry(code) {
				return nil, refusal{http.StatusInternalServerError, why}
			}
		}
		select {
		case <-time.After(retryDelay):
		case <-ctx.Done():
			return nil, err
		}
	}
}
