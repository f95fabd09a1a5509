package largebody

import (
	"strings"
	"testing"
)

func TestBodyOfUnknownSizeKeepsOnlyWhatItNeeds(t *testing.T) {
	pool := NewPool()
	lease := pool.Lease("shop")
	text, err := lease.ReadAll(strings.NewReader(strings.Repeat(" ", 2*MaxSmall)), -1)
	if err != nil || len(text) != 2*MaxSmall || pool.total != len(text) {
		t.Errorf("read %d bytes and reserved %d: %v", len(text), pool.total, err)
	}
	if lease.Release(); pool.total != 0 || len(pool.byApp) != 0 {
		t.Errorf("%d bytes stay reserved: %v", pool.total, pool.byApp)
	}
}
