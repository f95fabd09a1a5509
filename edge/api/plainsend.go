package api

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/go-faster/jx"

	"muster/clients/wire"
	"muster/edge/largebody"
)

// Sending a message is by far the most frequent request, and huma's reflection and its two passes over the body are a
// third of its cost on an edge node. A simple, valid request therefore bypasses huma. All others are left to the
// operation in routes.go, so that only huma reports invalid input.

const (
	sendPath        = "/v1/rooms/{room}/messages"
	sendRoute       = "POST " + sendPath
	bodyReadTimeout = 5 * time.Second // as in huma
)

// servePlainSend serves a simple request for sendRoute. For any other, it returns false and leaves the body readable.
func servePlainSend(a *API, w http.ResponseWriter, r *http.Request) bool {
	before, after, _ := strings.Cut(sendPath, "{room}")
	room := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, before), after)
	user, named := strings.CutPrefix(r.URL.RawQuery, "user=")
	plainQuery := r.URL.RawQuery == "" || named && !strings.ContainsAny(user, "&;%+") && a.validateUser(user) == nil
	if !plainQuery || !wire.ValidRoom(room) || r.ContentLength <= 0 || r.ContentLength > largebody.MaxSmall {
		return false
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyReadTimeout))
	data, m := make([]byte, r.ContentLength), new(wire.Send)
	n, err := io.ReadFull(r.Body, data)
	if err != nil {
		r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(data[:n]), failedReader{err}))
		return false
	}
	if !isPlainSend(data) || wire.Decode(data, m) != nil || m.Body == "" || len(m.Body) > wire.MaxBody {
		r.Body = io.NopCloser(bytes.NewReader(data))
		return false
	}
	m.Room, m.ClientId = room, defaultID(r.Context(), m.ClientId)
	reply, err := a.sendCommand(r.Context(), user, &wire.Command{Method: &wire.Command_Send{Send: m}})
	if err != nil {
		failure := Fail(wire.CodeInternal, 0, "")
		errors.As(err, &failure)
		writeError(w, failure)
		return true
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(append(reply.GetSend().AppendJSON(make([]byte, 0, 256)), '\n'))
	return true
}

type failedReader struct{ err error }

func (f failedReader) Read([]byte) (int, error) { return 0, f.err }

// isPlainSend reports whether a body has only the most common fields, and none of them is null.
func isPlainSend(data []byte) bool {
	plain := utf8.Valid(data) && wire.HalfCharacter(data) == nil
	err := jx.DecodeBytes(data).ObjBytes(func(d *jx.Decoder, key []byte) error {
		name := string(key)
		plain = plain && (name == "body" || name == "client_id" || name == "preview") && d.Next() != jx.Null
		return d.Skip()
	})
	return plain && err == nil
}
