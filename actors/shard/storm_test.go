package shard

import (
	"testing"
	"time"
)

func TestStormGuardBeginsAndEnds(t *testing.T) {
	var g stormGuard
	now := time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		name           string
		sessions, lost uint64
		length         time.Duration
		want           bool
	}{
		{"a few users of a tiny team", 0, 4, time.Minute, false},
		{"a small share of a company", 3000, 400, time.Minute, false},
		{"a tiny share of a large service", 100_000, 1000, time.Minute, false},
		{"a quarter of a team", 15, 5, time.Second, true},
		{"they have just returned", 20, 0, 4 * time.Second, true},
		{"a quiet day", 20, 0, time.Minute, false},
		{"many are lost all the time", 10_000, 600, 2 * time.Minute, true},
		{"and still are", 10_000, 600, time.Hour, false},
		{"or nearly as many", 10_000, 400, 50 * time.Second, false},
		{"and as many again", 10_000, 600, time.Hour, false},
		{"it ends", 10_000, 10, 61 * time.Second, false},
		{"the next storm", 10_000, 600, 30 * time.Second, true},
	} {
		for end := now.Add(step.length); now.Before(end); now = now.Add(time.Second) {
			g.update(step.sessions, step.lost, now)
			if got := g.on.Load(); got != step.want {
				t.Fatalf("%s, %v before the end: storm is %v", step.name, end.Sub(now), got)
			}
		}
	}
}
