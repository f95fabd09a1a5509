package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The wheel is installed outside the checkout. The package's tests then run against it, and mypy checks the manual.
func TestInstalledWheel(t *testing.T) {
	r, dir, checkout := sample(), t.TempDir(), must(filepath.Abs(root))
	python := func(args ...string) {
		t.Helper()
		cmd := exec.Command(checkout+"/bin/python/bin/python", append([]string{"-m"}, args...)...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "PYTHONPATH="+dir+"/site", "TEST_MUSTER_BINARY="+checkout+"/bin/muster")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%q: %v\n%s", args, err, out)
		}
	}
	wheel := filepath.Join(dir, r.wheelPrefix()+"-"+wheelTag+".whl")
	must(0, os.WriteFile(wheel, must(r.wheel()), 0o644))
	python("pip", "install", "--no-index", "--dry-run", wheel) // its requirements are met
	python("pip", "install", "--no-index", "--no-deps", "--target", "site", wheel)
	must(0, os.CopyFS(dir+"/tests", os.DirFS(checkout+"/clients/python/tests")))
	guide := pythonBlocks("docs/guides/testing-failures.md")
	contains(t, "the guide", guide, "def test_")
	must(0, os.WriteFile(dir+"/tests/test_guide.py", []byte(guide), 0o644))
	python("pytest", "--quiet", "tests")

	examples := pythonBlocks("docs/reference/python.md")
	contains(t, "the manual", examples, "run_bot(")
	python("mypy", "--check-untyped-defs", "--disable-error-code", "import-untyped", "-c", examples)
}

func pythonBlocks(page string) string {
	var code strings.Builder
	blocks := regexp.MustCompile("(?s)```python\n(.*?)```")
	for _, block := range blocks.FindAllStringSubmatch(readText(root, page), -1) {
		code.WriteString(block[1])
	}
	return code.String()
}
