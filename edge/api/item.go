package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
)

// Item is one of a batch: it is checked by itself, so that a bad one is answered as such and the others are done.
type Item[T any] struct{ raw []byte }

func (i *Item[T]) UnmarshalJSON(b []byte) error {
	i.raw = slices.Clone(b)
	return nil
}

// Schema accepts any value, so that a bad item does not fail the request. The OpenAPI document shows only the first
// alternative; see marshalOpenAPI.
func (Item[T]) Schema(r huma.Registry) *huma.Schema {
	return &huma.Schema{AnyOf: []*huma.Schema{r.Schema(reflect.TypeFor[T](), true, ""), {Description: invalidItem}}}
}

const invalidItem = "An invalid item gets an error in its own result and does not fail the request."

// halfOutsideItems finds half a character in a body, but not in the lists whose items are checked one by one.
func halfOutsideItems(body []byte) *wire.FieldError {
	half := wire.HalfCharacter(body)
	var fields map[string]json.RawMessage
	if half == nil || !strings.Contains(half.Path, "[") || json.Unmarshal(body, &fields) != nil {
		return half
	}
	for _, list := range []string{"rows", "contacts", "users", "add", "remove"} {
		if bytes.HasPrefix(fields[list], []byte("[")) {
			delete(fields, list)
		}
	}
	rest, _ := json.Marshal(fields) // they were just read
	return wire.HalfCharacter(rest)
}

func userItem(id string) Item[string] {
	raw, _ := json.Marshal(id)
	return Item[string]{raw}
}

// readUser returns the id in a list of users, "" if it is no string, and why it can be no user's.
func (a *API) readUser(i Item[string]) (id string, wrong *Error) {
	if !bytes.HasPrefix(i.raw, []byte(`"`)) || json.Unmarshal(i.raw, &id) != nil {
		return "", badRequest("%.64s is not a valid user ID: must be a string", i.raw)
	}
	return id, a.badUser(id) // half a character has become U+FFFD, which no id has
}

// readItem returns the item, or as much as can be read of it with what is wrong.
func readItem[T any](a *API, i *Item[T]) (item T, wrong *Error) {
	var v any
	_ = json.Unmarshal(i.raw, &v) // it was part of a whole document
	_ = decode(i.raw, &item)
	if half := wire.HalfCharacter(i.raw); half != nil {
		return item, badRequest("item: %v", half)
	}
	schemas := a.huma.OpenAPI().Components.Schemas
	path, found := huma.NewPathBuffer(nil, 0), &huma.ValidateResult{}
	path.Push("item")
	huma.Validate(schemas, schemas.Schema(reflect.TypeFor[T](), true, ""), path, huma.ModeWriteToServer, v, found)
	if len(found.Errors) > 0 {
		wrong, _ = newHumaError(http.StatusBadRequest, "", found.Errors...).(*Error)
	}
	return item, wrong
}
