package shard

import (
	"slices"
	"strings"
	"testing"

	"muster/actors/row"
)

func putEvent(seq uint64, data string) row.Write {
	return row.Put(row.EventKey(seq), row.EncodeEvent(&row.Event{Json: data}))
}

func TestEventTailReturnsOnlyWhatTheStoreHas(t *testing.T) {
	for name, c := range map[string]struct {
		then  row.Write
		after uint64
		want  []string // nil: the store must be read
	}{
		"another row":              {row.Put(row.CountersKey(), []byte{1}), 5, []string{"a", "b"}},
		"a new event":              {putEvent(9, "c"), 6, []string{"b", "c"}},
		"more than the limit":      {putEvent(9, "c"), 5, []string{"a", "b"}},
		"nothing new":              {putEvent(9, "c"), 9, []string{}},
		"an earlier term":          {putEvent(9, "c"), 4, nil},
		"a rewritten event":        {putEvent(8, "erased"), 6, nil},
		"after a rewritten event":  {putEvent(6, "erased"), 8, []string{}},
		"a deleted event":          {row.Delete(row.EventKey(8)), 6, nil},
		"a deleted range":          {row.EventsFrom(0).Delete(), 6, nil},
		"a range around all":       {row.Write{Key: []byte{0}, End: []byte{255}}, 6, nil},
		"a range of other rows":    {row.DeadLettersFrom(0).Delete(), 6, []string{"b"}},
		"an event that is too big": {putEvent(9, strings.Repeat("x", maxTailBytes)), 8, nil},
	} {
		var tail eventTail
		tail.reset(true, 5)
		tail.committed([]row.Write{putEvent(6, "a"), putEvent(8, "b")})
		tail.committed([]row.Write{c.then})
		events, ok, err := tail.read(c.after, 2)
		var got []string
		for _, e := range events {
			got = append(got, e.Json)
		}
		if err != nil || ok != (c.want != nil) || !slices.Equal(got, c.want) {
			t.Errorf("%s: read %q, %v, %v; want %q", name, got, ok, err, c.want)
		}
		tail.reset(false, 0)
		if _, ok, _ := tail.read(c.after, 2); ok {
			t.Errorf("%s: the tail of a closed shard was read", name)
		}
	}
}
