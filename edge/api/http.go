package api

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"muster/clients/wire"
	"muster/edge/largebody"
	"muster/internal/charset"
)

// TrimExtraSlashes returns r without extra slashes at the start and end of its path, such as a base URL that ends in a
// slash produces. Repeated slashes in the middle stay, because they mean that an ID is missing. So does the trailing
// slash of a DELETE: if an ID is missing there, the shorter path would delete more than the caller intended. A user's
// path without its ID must not return the list of all users either.
func TrimExtraSlashes(r *http.Request) *http.Request {
	path := r.URL.EscapedPath()
	plain := "/" + strings.TrimLeft(path, "/")
	if r.Method != http.MethodDelete && plain != "/v1/users/" {
		plain = "/" + strings.Trim(path, "/")
	}
	if plain == path {
		return r
	}
	to, err := url.PathUnescape(plain)
	if err != nil {
		return r
	}
	u := *r.URL
	u.Path, u.RawPath = to, plain
	with := *r
	with.URL = &u
	return &with
}

// normalizeRequest handles preconditions, content codings and charsets, so that handlers see only plain JSON.
func normalizeRequest(w http.ResponseWriter, r *http.Request, route string, lease *largebody.Lease) *Error {
	if static := strings.HasPrefix(route, "GET /v1/openapi."); static || !strings.Contains(route, " /v1/") {
		return nil
	}
	// API resources have no ETag, so no If-Match value other than * can match.
	if match := r.Header.Get("If-Match"); match != "" && match != "*" {
		return httpError(http.StatusPreconditionFailed, "If-Match: not supported, because API resources have no ETag")
	}
	return normalizeBody(w, r, lease)
}

// decompressors has the content codings that a request may use. Old aliases such as x-gzip are looked up without "x-".
var decompressors = map[string]func(io.Reader) (io.ReadCloser, error){
	"gzip": func(r io.Reader) (io.ReadCloser, error) { return gzip.NewReader(r) }, "deflate": zlib.NewReader,
}

// normalizeBody converts a request's body to uncompressed JSON in UTF-8, if the headers declare anything else. It
// accepts JSON under any Content-Type, because curl -d and fetch label it as a form or plain text by default. It
// reads every body that may be large, so that the lease covers it.
func normalizeBody(w http.ResponseWriter, r *http.Request, lease *largebody.Lease) *Error {
	if r.Body == nil || r.Body == http.NoBody || r.ContentLength == 0 {
		return nil
	}
	kind, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	isJSON := kind == "" || strings.HasSuffix(kind, "/json") || strings.HasSuffix(kind, "+json")
	label := strings.ToLower(params["charset"])
	coded := strings.Join(r.Header.Values("Content-Encoding"), ",")
	isSmall := r.ContentLength > 0 && r.ContentLength <= largebody.MaxSmall
	if isSmall && isJSON && coded == "" && (label == "" || label == "utf-8") {
		r.Header.Set("Content-Type", "application/json")
		return nil
	}
	from, size := bufio.NewReader(http.MaxBytesReader(w, r.Body, maxBody+1)), r.ContentLength
	for _, name := range reversedCodings(coded) {
		// Ignore the coding if the body already looks like JSON. Some clients send "UTF-8" as the coding, and some
		// proxies decompress a body without removing the header.
		if first, _ := from.Peek(1); bytes.ContainsAny(first, "{ \t\r\n") {
			break
		}
		open := decompressors[strings.TrimPrefix(name, "x-")]
		if open == nil {
			w.Header().Set("Accept-Encoding", "gzip, deflate")
			return httpError(http.StatusUnsupportedMediaType,
				fmt.Sprintf("Content-Encoding: must be gzip or deflate, not %.64q", name))
		}
		plain, err := open(from)
		if err != nil {
			return bodyReadError(err)
		}
		from, size = bufio.NewReader(io.LimitReader(plain, maxBody+2)), -1
	}
	text, err := lease.ReadAll(from, size)
	if err != nil {
		return bodyReadError(err)
	}
	text, _ = charset.Decode(text, label) // decoding the JSON reports the error
	if start := bytes.TrimLeft(text, " \t\r\n"); !isJSON && len(start) > 0 && start[0] != '{' {
		w.Header().Set("Accept", "application/json")
		return httpError(http.StatusUnsupportedMediaType,
			fmt.Sprintf("Content-Type: must be application/json, not %.64q", kind))
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Del("Content-Encoding")
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
	return beginDecoding(lease, text)
}

// reversedCodings returns the codings in a Content-Encoding header in the order in which to undo them.
func reversedCodings(coded string) (list []string) {
	for _, name := range strings.Split(coded, ",") {
		if name = strings.ToLower(strings.TrimSpace(name)); name != "" && name != "identity" {
			list = append([]string{name}, list...)
		}
	}
	return list
}

func bodyReadError(err error) *Error {
	var late net.Error
	switch {
	case errors.Is(err, largebody.ErrBusy):
		return Fail(wire.CodeBusy, largeBodyRetry, "%v", err)
	case errors.As(err, new(*http.MaxBytesError)):
		return httpError(http.StatusRequestEntityTooLarge, fmt.Sprintf("body: larger than %d bytes", maxBody))
	case errors.As(err, &late) && late.Timeout():
		return httpError(http.StatusRequestTimeout, "timed out reading the request body")
	}
	return badRequest("body: %v", err)
}

// decodeJSON is json.Unmarshal, except that an integer may be written as a float that wire.WholeNumber accepts.
func decodeJSON(data []byte, v any) error {
	for {
		err := json.Unmarshal(data, v)
		wrong := (*json.UnmarshalTypeError)(nil)
		if parsed, untyped := v.(*any); untyped {
			roundTimes(*parsed)
		}
		if !errors.As(err, &wrong) {
			return err
		}
		text, isNumber := strings.CutPrefix(wrong.Value, "number ")
		whole, _ := wire.WholeNumber(wrong.Field, text)
		end := int(wrong.Offset)
		if !isNumber || whole == text || !bytes.HasSuffix(data[:end], []byte(text)) {
			return err
		}
		data = slices.Concat(data[:end-len(text)], []byte(whole), data[end:])
	}
}

// wantsStream reports whether the Accept header lists event streams, with at least the quality value of JSON.
func wantsStream(r *http.Request) bool {
	accept := strings.Join(r.Header.Values("Accept"), ",")
	stream, named := acceptQuality(accept, "text", "event-stream")
	other, _ := acceptQuality(accept, "application", "json")
	return named && stream > 0 && stream >= other
}

// acceptQuality returns the quality value that an Accept header gives to the media type group/kind. named reports
// whether the header lists that type or group/*, rather than only */*.
func acceptQuality(accept, group, kind string) (quality float64, named bool) {
	best := 0
	for _, part := range strings.Split(accept, ",") {
		name, params, err := mime.ParseMediaType(part)
		if err != nil && !errors.Is(err, mime.ErrInvalidMediaParameter) {
			continue
		}
		specificity := slices.Index([]string{"*/*", group + "/*", group + "/" + kind}, name) + 1
		if specificity == 0 || specificity < best {
			continue
		}
		best, quality = specificity, 1
		if q, err := strconv.ParseFloat(params["q"], 64); err == nil {
			quality = q
		}
	}
	return quality, best > 1
}
