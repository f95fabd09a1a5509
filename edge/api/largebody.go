package api

import (
	"bytes"
	"encoding/json"
	"strings"
	"time"

	"github.com/go-faster/jx"

	"muster/clients/wire"
	"muster/clients/wire/rawjson"
	"muster/edge/largebody"
)

const largeBodyRetry = 200 * time.Millisecond

// beginDecoding waits for a large body's turn, and then rejects it if its message cannot be valid.
func beginDecoding(lease *largebody.Lease, text []byte) *Error {
	if err := lease.BeginDecoding(); err != nil {
		return bodyReadError(err)
	}
	if lease.IsLarge() && hasOversizedMessage(text) {
		return Fail(wire.CodeTooLarge, 0, "body.body: must be at most %d bytes", wire.MaxBody)
	}
	return nil
}

// hasOversizedMessage reports whether a request's field body exceeds wire.MaxBody, even without white space and
// needless escapes. It builds no tree of values, and leaves invalid JSON for huma to report.
func hasOversizedMessage(text []byte) (oversized bool) {
	err := jx.DecodeBytes(text).ObjBytes(func(d *jx.Decoder, name []byte) error {
		isMessage := strings.EqualFold(string(name), "body")
		value, err := d.Raw()
		if isMessage && len(value) > wire.MaxBody {
			var compact bytes.Buffer
			err = json.Compact(&compact, rawjson.Unescape(value))
			oversized = compact.Len() > wire.MaxBody
		}
		return err
	})
	return oversized && err == nil
}
