package chaos

import "testing"

func TestRetriedWrites(t *testing.T) {
	devices := []device{{"r0", "d1"}}
	acknowledged, failed, probe := send{user: "r0", acked: true}, send{user: "r0"}, send{user: "p0"}
	for name, c := range map[string]struct {
		sends      []send
		violations int
	}{
		"only a probe failed": {[]send{acknowledged, probe}, 0},
		"a message failed":    {[]send{acknowledged, failed}, 1},
		"nothing was sent":    {[]send{probe}, 1},
	} {
		if v := checkRetriedWrites(c.sends, devices); len(v.Violations) != c.violations {
			t.Errorf("%s: got %q, want %d violations", name, v.Violations, c.violations)
		}
	}
}
