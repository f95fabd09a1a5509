package repo

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	maxColumns   = 120 // a tab is four
	firstRelease = "0349bb2"
)

var (
	code      = regexp.MustCompile(`\.(go|proto|ts|js|cs|dart|sh)$`)
	structTag = regexp.MustCompile(" `\\w+:\".*\"`$") // cannot be broken
)

// TestWidth keeps lines short in files that the first release did not have, under this name or another.
func TestWidth(t *testing.T) {
	added, err := exec.Command("git", "diff", "-M", "-l0", "--diff-filter=A", "--name-only", firstRelease).Output()
	if err != nil {
		t.Skipf("git cannot say which files are new: %v", err)
	}
	for file := range strings.FieldsSeq(string(added)) {
		built := strings.HasPrefix(file, "clients/js/dist/")
		if !code.MatchString(file) || built || generated(file) {
			continue
		}
		for i, line := range strings.Split(read(t, file), "\n") {
			line = strings.ReplaceAll(structTag.ReplaceAllString(line, ""), "\t", "    ")
			if n := utf8.RuneCountInString(line); n > maxColumns {
				t.Errorf("%s:%d has %d columns, more than %d", file, i+1, n, maxColumns)
			}
		}
	}
}
