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
	"math"
	"mime"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// PlainPath takes a request whose path has one slash too many, as when a base address that ends with one was put
// before it. Slashes in the middle stay: between them an id is missing. So does the last one of a DELETE, behind
// which a name may be missing: without it more would be deleted.
func PlainPath(r *http.Request) *http.Request {
	path := r.URL.EscapedPath()
	plain := "/" + strings.TrimLeft(path, "/")
	if r.Method != http.MethodDelete {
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

// plainRequest takes from a request what HTTP leaves to its sender, so that handlers need not know it.
func plainRequest(w http.ResponseWriter, r *http.Request, route string) *Error {
	if static := strings.HasPrefix(route, "GET /v1/openapi."); static || !strings.Contains(route, " /v1/") {
		return nil
	}
	// What is answered here has no versions that HTTP knows, so it cannot be the one that is asked for.
	if match := r.Header.Get("If-Match"); match != "" && match != "*" {
		return httpError(http.StatusPreconditionFailed, "If-Match: not supported, because API resources have no ETag")
	}
	return plainBody(w, r)
}

// The content codings of requests, with their names of old.
var codings = map[string]func(io.Reader) (io.ReadCloser, error){
	"gzip": func(r io.Reader) (io.ReadCloser, error) { return gzip.NewReader(r) }, "deflate": zlib.NewReader,
}

// plainBody makes a request's body one of JSON, in UTF-8 and not compressed, if it says that it is another one.
// Programs that do not say what they send, such as curl -d and fetch, call it a form or plain text.
func plainBody(w http.ResponseWriter, r *http.Request) *Error {
	if r.Body == nil || r.Body == http.NoBody || r.ContentLength == 0 {
		return nil
	}
	kind, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	isJSON := kind == "" || strings.HasSuffix(kind, "/json") || strings.HasSuffix(kind, "+json")
	charset := strings.ToLower(params["charset"])
	coded := strings.Join(r.Header.Values("Content-Encoding"), ",")
	if isJSON && coded == "" && (charset == "" || charset == "utf-8") {
		r.Header.Set("Content-Type", "application/json")
		return nil
	}
	from := bufio.NewReader(http.MaxBytesReader(w, r.Body, maxBody+1))
	for _, name := range backwards(coded) {
		// Some name UTF-8 there, and some undo gzip without a word.
		if first, _ := from.Peek(1); bytes.ContainsAny(first, "{ \t\r\n") {
			break
		}
		open := codings[strings.TrimPrefix(name, "x-")]
		if open == nil {
			w.Header().Set("Accept-Encoding", "gzip, deflate")
			return httpError(http.StatusUnsupportedMediaType,
				fmt.Sprintf("Content-Encoding: must be gzip or deflate, not %.64q", name))
		}
		plain, err := open(from)
		if err != nil {
			return unread(err)
		}
		from = bufio.NewReader(io.LimitReader(plain, maxBody+2))
	}
	text, err := io.ReadAll(from)
	if err != nil {
		return unread(err)
	}
	text = inUTF8(text, charset)
	if start := bytes.TrimLeft(text, " \t\r\n"); !isJSON && len(start) > 0 && start[0] != '{' {
		w.Header().Set("Accept", "application/json")
		return httpError(http.StatusUnsupportedMediaType,
			fmt.Sprintf("Content-Type: must be application/json, not %.64q", kind))
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Del("Content-Encoding")
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
	return nil
}

// backwards are the codings to undo, the last one first.
func backwards(coded string) (list []string) {
	for _, name := range strings.Split(coded, ",") {
		if name = strings.ToLower(strings.TrimSpace(name)); name != "" && name != "identity" {
			list = append([]string{name}, list...)
		}
	}
	return list
}

func unread(err error) *Error {
	var late net.Error
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return httpError(http.StatusRequestEntityTooLarge, fmt.Sprintf("body: larger than %d bytes", maxBody))
	case errors.As(err, &late) && late.Timeout():
		return httpError(http.StatusRequestTimeout, "timed out reading the request body")
	}
	return badRequest("body: %v", err)
}

// windows are the characters by which Windows-1252 differs from ISO 8859-1: 80 to 9F, where that has none.
var windows = []rune("€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ")

// inUTF8 reads JSON text as it was written: in UTF-8, whatever charset says, as JSON has none; in UTF-16, which shows
// in the first character; or in the one byte for each character that charset names. Other text is returned as it is.
func inUTF8(text []byte, charset string) []byte {
	text = bytes.TrimPrefix(text, []byte("\xef\xbb\xbf"))
	if len(text) >= 2 {
		high := -1 // of a unit, the byte that is 0 in ASCII
		switch mark := string(text[:2]); {
		case mark == "\xfe\xff", text[0] == 0 && text[1] != 0:
			high = 0
		case mark == "\xff\xfe", text[1] == 0 && text[0] != 0:
			high = 1
		}
		if high >= 0 && len(text)%2 == 0 {
			units := make([]uint16, len(text)/2)
			for i := range units {
				units[i] = uint16(text[2*i+high])<<8 | uint16(text[2*i+1-high])
			}
			return bytes.TrimPrefix(fromUTF16(units), []byte("\ufeff"))
		}
	}
	switch charset {
	case "iso-8859-1", "latin1", "windows-1252":
		if !utf8.Valid(text) {
			letters := make([]rune, len(text))
			for i, b := range text {
				letters[i] = rune(b)
				if b >= 0x80 && b < 0xa0 {
					letters[i] = windows[b-0x80]
				}
			}
			return []byte(string(letters))
		}
	}
	return text
}

// fromUTF16 leaves half a character in JSON text what it is, by an escape.
func fromUTF16(units []uint16) (text []byte) {
	for _, r := range utf16.Decode(units) {
		if r == utf8.RuneError {
			text = fmt.Appendf(text, `\u%04x`, units[0])
		} else {
			text = utf8.AppendRune(text, r)
		}
		units = units[utf16.RuneLen(r):]
	}
	return text
}

// decode reads JSON into v. A whole number may be written as 60000.0 or 6e4, as by programs that count in floats.
func decode(data []byte, v any) error {
	for {
		err := json.Unmarshal(data, v)
		wrong := (*json.UnmarshalTypeError)(nil)
		if !errors.As(err, &wrong) {
			return err
		}
		text, isNumber := strings.CutPrefix(wrong.Value, "number ")
		n, _ := strconv.ParseFloat(text, 64)
		whole, end := strconv.FormatFloat(n, 'f', -1, 64), int(wrong.Offset)
		if !isNumber || n != math.Trunc(n) || math.Abs(n) >= 1<<53 || whole == text ||
			!bytes.HasSuffix(data[:end], []byte(text)) {
			return err
		}
		data = slices.Concat(data[:end-len(text)], []byte(whole), data[end:])
	}
}

// wantsStream reports whether a reader names streams of events, and likes them no less than JSON.
func wantsStream(r *http.Request) bool {
	accept := strings.Join(r.Header.Values("Accept"), ",")
	stream, named := quality(accept, "text", "event-stream")
	other, _ := quality(accept, "application", "json")
	return named && stream > 0 && stream >= other
}

// quality is how much Accept likes a type; named: it says so of this type or its group.
func quality(accept, group, kind string) (most float64, named bool) {
	closest := 0
	for _, part := range strings.Split(accept, ",") {
		name, params, err := mime.ParseMediaType(part)
		if err != nil && !errors.Is(err, mime.ErrInvalidMediaParameter) {
			continue
		}
		near := slices.Index([]string{"*/*", group + "/*", group + "/" + kind}, name) + 1
		if near == 0 || near < closest {
			continue
		}
		closest, most = near, 1
		if q, err := strconv.ParseFloat(params["q"], 64); err == nil {
			most = q
		}
	}
	return most, closest > 1
}
