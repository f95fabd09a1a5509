package muster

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
	code      = regexp.MustCompile(`\.(go|proto|ts|js|sh)$`)
	structTag = regexp.MustCompile(" `\\w+:\".*\"`$") // cannot be broken
	// notWrapped are new files that may still have longer lines.
	notWrapped = regexp.MustCompile(`^actors/(chat/|(own|follows|two|lasting)[._])|\.proto$|^edge/request/` +
		`|^edge/(api/)?(lasting|conversations|cast|rooms|commands)[._]|^edge/auth/(claims|caps)[._]` +
		`|^lab/(chaos/.*talk|bench/(room|conversations))|^node/(conversations|lasting|list)_` +
		`|^clients/.*/(lasting|conversations?|messages|sending|members|rooms?|list|log|hear|cast|chat)[._]`)
)

// TestWidth keeps lines short in files that the first release did not have, under this name or another.
func TestWidth(t *testing.T) {
	added, err := exec.Command("git", "diff", "-M", "-l0", "--diff-filter=A", "--name-only", firstRelease).Output()
	if err != nil {
		t.Skipf("git cannot say which files are new: %v", err)
	}
	for file := range strings.FieldsSeq(string(added)) {
		built := strings.HasPrefix(file, "clients/js/muster.")
		if !code.MatchString(file) || built || generated(file) || notWrapped.MatchString(file) {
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
