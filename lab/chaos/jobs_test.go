package chaos

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestJobsShareTheMachineOnlyWithLightScenarios(t *testing.T) {
	scenarios := []Scenario{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "heavy", alone: true}, {Name: "d"}}
	for _, c := range []struct {
		name  string
		jobs  int
		limit time.Duration
		want  []string // each scenario, and when it started
	}{
		{"one job", 1, time.Hour, []string{"a 0s", "b 1s", "c 2s", "heavy 3s", "d 4s"}},
		{"two jobs", 2, time.Hour, []string{"a 0s", "b 0s", "c 1s", "heavy 2s", "d 3s"}},
		{"interrupted", 2, time.Second / 2, []string{"a 0s", "b 0s"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.limit)
			defer cancel()
			begin := time.Now()
			job := func(s Scenario) Result {
				result := Result{Scenario: s.Name + " " + time.Since(begin).String()}
				time.Sleep(time.Second)
				return result
			}
			var got []string
			for _, result := range runJobs(ctx, scenarios, slices.Repeat([]func(Scenario) Result{job}, c.jobs)) {
				got = append(got, result.Scenario)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: got %q, want %q", c.name, got, c.want)
			}
		})
	}
}
