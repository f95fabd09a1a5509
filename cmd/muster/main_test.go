package main

import (
	"bytes"
	"context"
	"errors"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"muster/edge/auth"
	"muster/internal/release"
	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) {
	environment = func() []string { return nil }
	leaks.VerifyTestMain(m)
}

// command runs one command line and returns what it wrote and its error.
func command(args ...string) (stdout string, err error) {
	root := newRoot()
	var out bytes.Buffer
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(args)
	err = root.Execute()
	return out.String(), err
}

func TestExitCodes(t *testing.T) {
	for line, want := range map[string]int{
		"version":                              0,
		"serve --help":                         0,
		"token alice":                          0,
		"serve --dev --print-config":           0,
		"nonsense":                             2,
		"serve --nonsense":                     2,
		"serve extra":                          2,
		"serve":                                2, // no key
		"token":                                2,
		"token alice --ttl 0s":                 2,
		"token ..":                             2,
		"bench nonsense":                       2,
		"serve --dev --webhook x":              2,
		"backup":                               2,
		"backup /nowhere/b --data /nowhere":    1,
		"restore b":                            2,
		"restore /nowhere/b --data x":          1,
		"inspect":                              2,
		"inspect --data /nowhere":              1,
		"explain a --api nonsense":             2,
		"explain a --api http://127.0.0.1:1":   1,
		"watch a --url ws://127.0.0.1:1/v1/ws": 1,
	} {
		if got := quietly(strings.Fields(line)); got != want {
			t.Errorf("muster %s: exit code %d, want %d", line, got, want)
		}
	}
}

func quietly(args []string) int {
	_, err := command(args...)
	return exitCode(err)
}

func TestTokenVerifies(t *testing.T) {
	out, err := command("token", "alice", "--app", "shop", "--device", "d1", "--ttl", "2h", "--issuer", "me", "--audience", "us")
	if err != nil {
		t.Fatal(err)
	}
	v, err := auth.New(context.Background(), auth.Config{
		Keys: []auth.Key{auth.Secret(devSecret)}, Issuer: "me", Audience: "us", AllowShortSecret: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	c, err := v.Verify(context.Background(), strings.TrimSpace(out))
	if err != nil {
		t.Fatal(err)
	}
	if c.User != "alice" || c.App != "shop" || c.Device != "d1" {
		t.Errorf("claims %+v", c)
	}
	if left := time.Until(c.Expires); left < 119*time.Minute || left > 2*time.Hour {
		t.Errorf("expires in %v", left)
	}
}

// Both ways to ask print the version and the commit.
func TestVersionLine(t *testing.T) {
	prefix := "muster " + release.Version + " go"
	info := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "0349bb2d1c2e"}}}
	if line := versionLine(info); !strings.HasPrefix(line, prefix) || !strings.HasSuffix(line, " commit 0349bb2d1c2e") {
		t.Error(line)
	}
	if line := versionLine(nil); !strings.HasPrefix(line, prefix) || !strings.HasSuffix(line, " commit unknown") {
		t.Error(line)
	}
	if got, want := versionString(info), release.Version+"+0349bb2d"; got != want {
		t.Errorf("the node reports version %q, want %q", got, want)
	}
	long, err1 := command("--version")
	short, err2 := command("version")
	if err := errors.Join(err1, err2); err != nil || long != short {
		t.Errorf("%v: %q and %q", err, long, short)
	}
}
