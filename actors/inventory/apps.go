package inventory

import (
	"bytes"
	"slices"
	"strings"

	"muster/actors/row"
)

// App returns the app that a row belongs to, or "" if it belongs to the shard.
func (r Row) App() string {
	switch r.Kind {
	case Listing:
		return r.ID[:max(strings.LastIndexByte(r.ID, '/'), 0)]
	case Event, DeadLetter, Transfer:
		if m, err := r.decode(); err == nil {
			return appOf(m, "")
		}
	}
	return r.Owner.App
}

// SortedByApp reports whether the keys in the kind's Place.Span continue with the app.
func (k *Kind) SortedByApp() bool {
	return k != Listing && (k.Place.Section == durableSection || row.StartsWithApp(k.Place.Section))
}

// Spans returns the distinct values of Place.Span of the kinds that satisfy a condition, in the order of Kinds.
func Spans(include func(*Kind) bool) (spans []row.Range) {
	for _, kind := range Kinds {
		span := kind.Place.Span()
		same := func(other row.Range) bool { return bytes.Equal(other.From, span.From) }
		if include(kind) && !slices.ContainsFunc(spans, same) {
			spans = append(spans, span)
		}
	}
	return spans
}

// AppSpans returns ranges that include all rows of an app: own has no others, and shared has those of all apps.
func AppSpans(app string) (own, shared []row.Range) {
	for _, span := range Spans((*Kind).SortedByApp) {
		own = append(own, span.Under(app))
	}
	return own, Spans(func(k *Kind) bool { return !k.SortedByApp() })
}
