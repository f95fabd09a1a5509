package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestNoDrainWindow: 0s sends everybody away at once; it is not the edge's default.
func TestNoDrainWindow(t *testing.T) {
	t.Parallel()
	n := &Node{cfg: Config{DrainWindow: 0}}
	if got := n.edgeConfig().DrainWindow; got <= 0 || got > time.Millisecond {
		t.Errorf("the edge has %v", got)
	}
}

// Odd keys of a configured set are named, and the others work.
func TestOddKeysAreNamed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(file,
		[]byte(`{"keys":[{"kty":"OKP","crv":"Ed448","x":"AA","kid":"odd"},{"kty":"oct","k":"`+strings.Repeat("a", 43)+
			`"}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg := Config{JWTKeyFile: file}
	list, skipped, err := cfg.parseKeys()
	if err != nil || len(list) != 1 || len(skipped) != 1 ||
		!strings.Contains(skipped[0].Error(), `jwt-key-file: key 0, kid "odd"`) {
		t.Errorf("%d keys, %v (%v)", len(list), skipped, err)
	}
}

// Readers of events that were written for the first release meet no new kinds, also when they try it out.
func TestTryingOutPushesOnlyWhenAsked(t *testing.T) {
	t.Parallel()
	for _, push := range []bool{false, true} {
		c := Config{Dev: true, Push: push}
		if c.TryOut(func(string) bool { return false }); (c.WebPushSubject != "") != push {
			t.Errorf("push %v: webpush-subject is %q", push, c.WebPushSubject)
		}
	}
}
