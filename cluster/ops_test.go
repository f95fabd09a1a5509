package cluster

import (
	"reflect"
	"slices"
	"testing"

	"muster/persistence"
)

func TestMergedOpsKeepTheLastWriteOfEachRow(t *testing.T) {
	put := func(key, value string) persistence.Op { return persistence.Op{Key: []byte(key), Value: []byte(value)} }
	remove := func(key string) persistence.Op { return persistence.Op{Key: []byte(key)} }
	removeRange := persistence.Op{Key: []byte("a"), End: []byte("c")}
	entries := [][]persistence.Op{
		{put("a", "1"), put("b", "1"), put("d", "1"), remove("e")},
		nil,
		{put("a", "2"), removeRange, remove("d")},
		{put("b", "3"), put("e", "3")},
	}
	before := slices.Concat(entries...)
	want := []persistence.Op{put("a", "2"), removeRange, remove("d"), put("b", "3"), put("e", "3")}
	if got := mergeOps(entries); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if !reflect.DeepEqual(slices.Concat(entries...), before) {
		t.Error("the entries were modified")
	}
}
