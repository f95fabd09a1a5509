package rowcache

import (
	"slices"
	"strings"
	"testing"

	"muster/actors/domain"
	"muster/actors/row"
)

func TestPreloadedRowsEqualTheStoresAndTakeOneRead(t *testing.T) {
	owner := domain.Actor{Kind: "room", Key: domain.Key{App: "app", ID: "1"}}
	readAll := func(r Reader) (got []string) {
		for _, key := range [][]byte{roomKey(1, 'm', "ann"), roomKey(1, 'm', "eve"), roomKey(2, 'm', "ann")} {
			got = append(got, get(r, key))
		}
		_ = r.Scan(row.Range{From: roomKey(1, 'm', "b"), To: roomKey(1, 'm', "c")}, func(key, value []byte) bool {
			got = append(got, string(key), string(value))
			return true
		})
		return got
	}
	// The other room's row takes a read of its own, and so does everything if the rows are too large.
	for size, wantReads := range map[int]int{1: 2, maxFamilyBytes: 5} {
		s := &store{rows: map[string]string{string(roomKey(2, 'm', "ann")): "other"}}
		for _, user := range []string{"ann", "bob", "cat"} {
			s.rows[string(roomKey(1, 'm', user))] = strings.Repeat(user, size)
		}
		want := readAll(s)
		s.reads = 0
		r, err := Preload(s, row.RowsOf(owner))
		if got := readAll(r); err != nil || !slices.Equal(got, want) || s.reads != wantReads {
			t.Errorf("size %d: got %.20q in %d reads, want %.20q in %d: %v", size, got, s.reads, want, wantReads, err)
		}
	}
}
