package repeats

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestFilter(t *testing.T) {
	// A letter is a key, and a dot lets half an interval pass. An allowed key is followed by its omitted lines.
	for _, c := range []struct {
		strict     bool
		keys, want string
	}{
		{false, "aa.a.a..a", "a0 a2 a0"},
		{false, "abab", "a0 b0"},
		{false, "abca", "a0 b0 c0 a0"},
		{true, "abca", "a0 b0"},
		{true, "a.bc.cdb", "a0 b0 c0"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := Filter{Interval: time.Minute, MaxKeys: 2, Strict: c.strict}
			var allowed []string
			for key := range strings.SplitSeq(c.keys, "") {
				if key == "." {
					time.Sleep(f.Interval / 2)
				} else if omitted, ok := f.Allow(key); ok {
					allowed = append(allowed, fmt.Sprint(key, omitted))
				}
			}
			if got := strings.Join(allowed, " "); got != c.want || len(f.last) > f.MaxKeys {
				t.Errorf("%+v: allowed %q, and remembers %d keys", c, got, len(f.last))
			}
		})
	}
}

func TestForever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := Filter{Interval: Forever, MaxKeys: 2, Strict: true}
		allowed := ""
		for key := range strings.SplitSeq("aabcab", "") {
			if _, ok := f.Allow(key); ok {
				allowed += key
			}
			time.Sleep(10 * 365 * 24 * time.Hour)
		}
		if allowed != "ab" {
			t.Errorf("allowed %q, want only the first line of the first two keys", allowed)
		}
	})
}
