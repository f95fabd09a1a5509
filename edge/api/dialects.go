package api

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-faster/jx"

	"muster/clients/wire/rawjson"
	"muster/internal/release"
)

// userFields are the fields of requests that hold a user ID, or a list of them, if their schema has strings.
var userFields = []string{
	"add", "author", "bot", "contact", "friend", "members", "mentions", "reactor", "remove", "sender", "successors",
	"to", "unwatch", "user", "users", "watch",
}

// normalizeJSON is middleware that accepts a body as other languages write it: with escapes for all non-ASCII text, and
// with integers as user IDs.
func (a *API) normalizeJSON(ctx huma.Context, next func(huma.Context)) {
	if body := ctx.Operation().RequestBody; body != nil && body.Content["application/json"] != nil {
		ctx = normalizedBody{ctx, a, body.Content["application/json"].Schema}
	}
	next(ctx)
}

type normalizedBody struct {
	humaContext
	api    *API
	schema *huma.Schema
}

// Unwrap returns the context for huma's adapters.
func (c normalizedBody) Unwrap() huma.Context { return c.humaContext }

// BodyReader implements huma.Context. It leaves all errors for huma to report.
func (c normalizedBody) BodyReader() io.Reader {
	body := c.humaContext.BodyReader()
	data, err := io.ReadAll(io.LimitReader(body, maxBody+1))
	if err != nil {
		return io.MultiReader(bytes.NewReader(data), failedReader{err})
	}
	if len(data) > maxBody {
		return io.MultiReader(bytes.NewReader(data), body)
	}
	data = c.api.unescape(toUTF8(data, ""))
	quoted := idQuoter{schemas: c.api.huma.OpenAPI().Components.Schemas}
	if jx.Valid(data) && quoted.copyValue(jx.DecodeBytes(data), c.schema, false) == nil && quoted.changed {
		data = quoted.Bytes()
	}
	return bytes.NewReader(data)
}

// unescape removes needless escapes, so that limits count the text itself. Release 0.4 keeps them, and a retry through
// one of its nodes would no longer match the first attempt.
func (a *API) unescape(body []byte) []byte {
	if a.cfg.Level != nil && a.cfg.Level() < release.V05 {
		return body
	}
	return rawjson.Unescape(body)
}

// idQuoter copies a body, and turns the integers in userFields into strings. It follows the schema, so it never changes
// an application's own JSON.
type idQuoter struct {
	jx.Encoder
	schemas huma.Registry
	changed bool
}

func (q *idQuoter) copyValue(from *jx.Decoder, schema *huma.Schema, holdsUsers bool) error {
	schema = q.resolve(schema)
	switch kind := from.Next(); {
	case kind == jx.Array && schema.Items != nil:
		q.ArrStart()
		defer q.ArrEnd()
		return from.Arr(func(from *jx.Decoder) error { return q.copyValue(from, schema.Items, holdsUsers) })
	case kind == jx.Object && len(schema.Properties) > 0:
		q.ObjStart()
		defer q.ObjEnd()
		return from.Obj(func(from *jx.Decoder, name string) error {
			q.FieldStart(name)
			name = strings.ToLower(name)
			return q.copyValue(from, schema.Properties[name], slices.Contains(userFields, name))
		})
	}
	value, err := from.Raw()
	if err != nil {
		return err
	}
	digits := bytes.TrimSpace(value)
	isInteger := len(bytes.TrimLeft(digits, "-0123456789")) == 0
	if holdsUsers && schema.Type == huma.TypeString && isInteger {
		q.ByteStr(digits)
		q.changed = true
		return nil
	}
	q.Raw(value)
	return nil
}

// resolve returns the schema that describes a valid value, which is empty for an unknown field.
func (q *idQuoter) resolve(schema *huma.Schema) *huma.Schema {
	switch {
	case schema == nil:
		return &huma.Schema{}
	case schema.Ref != "":
		return q.resolve(q.schemas.SchemaFromRef(schema.Ref))
	case len(schema.AnyOf) > 0: // an Item
		return q.resolve(schema.AnyOf[0])
	}
	return schema
}
