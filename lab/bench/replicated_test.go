//go:build linux

package bench

import (
	"strings"
	"testing"
)

func TestNATSIsRequiredOnlyIfAskedFor(t *testing.T) {
	for _, c := range []struct {
		opt   Options
		fails bool
	}{{Options{}, false}, {Options{Part: "jetstream"}, true}, {Options{NATS: "missing"}, true}} {
		var progress strings.Builder
		r := &runner{opt: c.opt}
		r.opt.Progress = &progress
		err := r.compareJetStream()
		if skipped := strings.Contains(progress.String(), "Skipped"); (err != nil) != c.fails || skipped == c.fails {
			t.Errorf("part %q, --nats %q: %v; printed %q", c.opt.Part, c.opt.NATS, err, progress.String())
		}
	}
}
