package kernel

import (
	"bytes"
	"slices"
)

// MaxOutcomes is the length of an Outcomes list. It bounds what one caller's rejected commands can store.
const MaxOutcomes = 100

// Find returns the outcome of a request, or nil.
func (x *Outcomes) Find(id ClientID, fingerprint uint64) *Outcome {
	for _, o := range x.List {
		if o.Fingerprint == fingerprint && bytes.Equal(o.Id, id[:]) {
			return o
		}
	}
	return nil
}

// MayHaveDropped reports whether the list may once have had an outcome for an ID.
func (x *Outcomes) MayHaveDropped(id ClientID) bool { return bytes.Compare(id[:], x.Floor) <= 0 }

// Add adds or replaces an outcome. A full list drops its oldest ID and raises the floor to it.
func (x *Outcomes) Add(o *Outcome) {
	replaced := x.Find(ClientID(o.Id), o.Fingerprint)
	x.List = append(slices.DeleteFunc(x.List, func(other *Outcome) bool { return other == replaced }), o)
	slices.SortStableFunc(x.List, func(a, b *Outcome) int { return bytes.Compare(a.Id, b.Id) })
	if len(x.List) > MaxOutcomes {
		x.Floor, x.List = []byte(max(string(x.Floor), string(x.List[0].Id))), x.List[1:]
	}
}
