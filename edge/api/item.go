package api

import (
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

// Schema takes anything, but says what is wanted.
func (Item[T]) Schema(r huma.Registry) *huma.Schema {
	return &huma.Schema{AnyOf: []*huma.Schema{
		r.Schema(reflect.TypeFor[T](), true, ""),
		{Description: "Anything else is answered with an error of its own"},
	}}
}

// inItem reports that a place in a body is within an Item. Such bodies have nothing but their items.
func inItem(path string) bool {
	return strings.HasPrefix(path, "rows[") || strings.HasPrefix(path, "contacts[")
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
