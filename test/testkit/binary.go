package testkit

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// binaryVariable names a binary that is already built. The Makefile sets it, so that all packages share one build.
const binaryVariable = "TEST_MUSTER_BINARY"

var root = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	for err == nil {
		if _, missing := os.Stat(filepath.Join(dir, "cmd", "muster")); missing == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("the working directory is outside the checkout")
		}
		dir = filepath.Dir(dir)
	}
	panic("testkit: " + err.Error())
})

// Path returns the absolute path of a file, given its path from the root of the checkout.
func Path(file string) string { return filepath.Join(root(), file) }

var build = sync.OnceValues(func() (string, error) {
	if built := os.Getenv(binaryVariable); built != "" {
		return built, nil
	}
	if out, err := exec.Command("make", "-C", root(), "build").CombinedOutput(); err != nil {
		return "", fmt.Errorf("make build: %w\n%s", err, out)
	}
	return Path("bin/muster"), nil
})

// Binary returns the path of the muster binary, building it first if necessary.
func Binary(t testing.TB) string {
	t.Helper()
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// CommandError describes a muster command that failed.
type CommandError struct {
	Code    int
	Message string // standard error, without the program's name
}

func (e *CommandError) Error() string { return e.Message }

// Run runs a muster command to completion and returns its standard output. If the command fails, the error is a
// *CommandError.
func Run(t testing.TB, args ...string) (stdout string, err error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), Binary(t), args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		message := strings.TrimPrefix(strings.TrimSpace(stderr.String()), "muster: ")
		return string(out), &CommandError{Code: exit.ExitCode(), Message: message}
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(out), nil
}

// ExitCode returns the exit code of the command for which Run returned err.
func ExitCode(err error) int {
	if failed, ok := errors.AsType[*CommandError](err); ok {
		return failed.Code
	}
	return 0
}
