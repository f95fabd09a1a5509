// Package dart tests the Dart client with the SDK in bin/dart: its analysis, format and unit tests, the code in its
// docs, and its web example in Chromium. Package conformance tests it too.
//
//muster:kind system
//muster:tier more
package dart

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"muster/test/testkit"
	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }

// packages resolves package:muster, so that compiling needs no `dart pub get` in the checkout.
var packages = "--packages=" + testkit.Path("clients/dart/tool/package_config.json")

// dart runs the Dart tool in a directory and returns its output. The tool gets a home directory of its own, and uses
// neither analytics nor a proxy.
func dart(t *testing.T, dir string, args ...string) string {
	t.Helper()
	program := testkit.Path("bin/dart/bin/dart")
	if _, err := os.Stat(program); err != nil {
		t.Fatalf("the Dart SDK is missing. Run `make packages` to install it: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	home := t.TempDir()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.WaitDelay = dir, 10*time.Second
	cmd.Env = []string{"HOME=" + home, "TMPDIR=" + home, "PATH=" + os.Getenv("PATH"), "DASH__SUPPRESS_ANALYTICS=true"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("dart %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func writeFile(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
