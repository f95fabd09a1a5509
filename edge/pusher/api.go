package pusher

import (
	"context"
	"crypto/md5"
	"encoding/hex"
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
	"muster/edge/publish"
	"muster/edge/request"
)

const (
	maxBody = 1 << 20
	maxSkew = 600 // seconds between the clocks of application and server
)

// call is a request whose signature is good.
type call struct {
	*http.Request
	query url.Values
	body  []byte
}

type operation func(context.Context, call) (object, error)

// refusal is an answer other than 200. Its body is a line of text.
type refusal struct {
	status int
	why    string
}

func (r refusal) Error() string { return r.why }

func bad(format string, args ...any) error {
	return refusal{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

// refused is a fault as an answer; nil stays nil.
func refused(f *request.Fault) error {
	if f == nil {
		return nil
	}
	about, _ := f.Code.Info()
	return refusal{about.HTTP, f.Message}
}

func unauthorized(why string) error { return refusal{http.StatusUnauthorized, why} }

// signed serves an operation to those who have the secret.
func (s *Server) signed(do operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), askFor)
		defer cancel()
		var answer object
		c, err := s.verify(w, r)
		if err == nil {
			answer, err = do(ctx, c)
		}
		if err == nil {
			s.requests.WithLabelValues("200").Inc()
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, text(answer))
			return
		}
		no := refusal{http.StatusServiceUnavailable, err.Error()}
		errors.As(err, &no)
		s.requests.WithLabelValues(strconv.Itoa(no.status)).Inc()
		http.Error(w, no.why, no.status)
	}
}

// verify checks the signature of a request, and only then reads its body.
func (s *Server) verify(w http.ResponseWriter, r *http.Request) (c call, err error) {
	c.Request = r
	// Names of channels may have a semicolon, which not all libraries escape.
	if c.query, err = url.ParseQuery(strings.ReplaceAll(r.URL.RawQuery, ";", "%3B")); err != nil {
		return c, bad("the query cannot be read: %v", err)
	}
	at, _ := strconv.ParseInt(c.query.Get("auth_timestamp"), 10, 64)
	switch now := s.cfg.Now().Unix(); {
	case r.PathValue("app") != s.cfg.ID || c.query.Get("auth_key") != s.cfg.Key:
		return c, unauthorized("unknown app ID or auth_key")
	case at < now-maxSkew || at > now+maxSkew:
		return c, unauthorized(fmt.Sprintf("auth_timestamp is more than %d s from the server's %d", maxSkew, now))
	case !s.cfg.signed(requestText(r.Method, r.URL.Path, c.query), c.query.Get("auth_signature")):
		return c, unauthorized("auth_signature does not match the request")
	case !s.cfg.Upgraded():
		return c, errors.New(notUpgraded)
	}
	c.body, err = io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	switch sum, signed := md5.Sum(c.body), c.query.Get("body_md5"); {
	case errors.As(err, new(*http.MaxBytesError)):
		return c, refusal{http.StatusRequestEntityTooLarge, "the body is larger than 1 MiB"}
	case err != nil || !utf8.Valid(c.body):
		return c, bad("the body cannot be read as UTF-8")
	case len(c.body)+len(signed) > 0 && signed != hex.EncodeToString(sum[:]):
		return c, unauthorized("body_md5 does not match the body")
	}
	return c, nil
}

// ask puts a question to a shard until it is answered or ctx ends. Each try needs a message of its own.
func (s *Server) ask(ctx context.Context, question func() *link.Up) (*link.Down, error) {
	for {
		d, err := s.cfg.Edge.Call(ctx, question())
		if err == nil {
			code, why := d.GetAnswer().GetCode(), d.GetAnswer().GetMessage()
			if acted := d.GetResult(); acted != nil {
				code, why = acted.Code, acted.Message
			}
			if code == link.Code_OK || code == link.Code_NOT_FOUND {
				return d, nil
			}
			err = errors.New(why)
			if !publish.Unsettled(code) {
				return nil, refusal{http.StatusInternalServerError, why}
			}
		}
		select {
		case <-time.After(askAgain):
		case <-ctx.Done():
			return nil, err
		}
	}
}
