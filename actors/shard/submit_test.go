package shard

import (
	"reflect"
	"testing"

	"muster/actors/row"
)

func TestMergedProposalsKeepTheLastValueOfEachRow(t *testing.T) {
	put := func(key, value string) row.Write { return row.Put([]byte(key), []byte(value)) }
	deleteAll, deleteB := row.Write{Key: []byte("a"), End: []byte("z")}, row.Delete([]byte("b"))
	got := mergeWrites([]*Proposal{
		{Writes: []row.Write{put("a", "1"), put("b", "1"), put("c", "1")}},
		{Writes: []row.Write{deleteAll, put("d", "2")}},
		{Writes: []row.Write{put("a", "3"), deleteB}},
	})
	want := []row.Write{put("c", "1"), deleteAll, put("d", "2"), put("a", "3"), deleteB}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("merged %q, want %q", got, want)
	}
}
