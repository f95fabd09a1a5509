package repo

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pages are the documents that readers begin with.
func pages(t *testing.T) (files []string) {
	t.Helper()
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "docs/reference/*/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	if len(files) < 10 {
		t.Fatalf("only %d pages found", len(files))
	}
	return files
}

func read(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

var (
	fence   = regexp.MustCompile("(?s)\n```.*?\n```")
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ +(.+)$`)
	dropped = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	source  = regexp.MustCompile("`((?:[a-z]+/)+[a-z_.]+\\.(?:go|proto))`")
	named   = regexp.MustCompile(`\b[a-z][a-z_]*\.go\b`)

	// hexWord matches a short or full commit ID, but not a color, an epoch, or a part of a UUID or user ID.
	hexWord    = regexp.MustCompile(`(?:^|[^\w#|-])([0-9a-f]{7,12}|[0-9a-f]{40})(?:$|[^\w-])`)
	usesCommit = regexp.MustCompile(`\b(git|make|commit) `)
	versionRow = regexp.MustCompile(`^\| *\W*\d+\.\d+`)
)

// anchors are what the headings of a page are called in links, as GitHub makes them.
func anchors(page string) map[string]bool {
	all := map[string]bool{"": true}
	for _, h := range heading.FindAllStringSubmatch(fence.ReplaceAllString(page, ""), -1) {
		all[strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-")] = true
	}
	return all
}

// TestLinks follows the links between the pages.
func TestLinks(t *testing.T) {
	headings := map[string]map[string]bool{} // by page
	hasHeading := func(page, anchor string) bool {
		if headings[page] == nil {
			headings[page] = anchors(read(t, page))
		}
		return headings[page][anchor]
	}
	for _, file := range pages(t) {
		for _, l := range link.FindAllStringSubmatch(fence.ReplaceAllString(read(t, file), ""), -1) {
			if strings.Contains(l[1], "://") {
				continue
			}
			to, anchor, _ := strings.Cut(l[1], "#")
			if to == "" {
				to = path.Base(file)
			}
			to = path.Join(path.Dir(file), to)
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s: %s leads nowhere", file, l[1])
			} else if strings.HasSuffix(to, ".md") && !hasHeading(to, anchor) {
				t.Errorf("%s: %s: no such heading", file, l[1])
			}
		}
	}
}

// TestNoCommitIDs keeps the project's history out of the manual. Only the upgrade page maps commits to versions.
func TestNoCommitIDs(t *testing.T) {
	for _, file := range pages(t) {
		inBlock := false // code blocks show epochs, keys and hashes
		for i, line := range strings.Split(read(t, file), "\n") {
			if strings.HasPrefix(strings.TrimSpace(line), "```") {
				inBlock = !inBlock
			}
			allowed := file == "docs/operations/upgrading.md" && versionRow.MatchString(line)
			if allowed || inBlock && !usesCommit.MatchString(line) {
				continue
			}
			for _, word := range hexWord.FindAllStringSubmatch(line, -1) {
				if strings.ContainsAny(word[1], "abcdef") && strings.ContainsAny(word[1], "0123456789") {
					t.Errorf("%s:%d: %s looks like a commit ID; name the release instead", file, i+1, word[1])
				}
			}
		}
	}
}

// TestNamedFiles looks for the source files that pages and the doc.go of packages name.
func TestNamedFiles(t *testing.T) {
	for _, file := range pages(t) {
		for _, m := range source.FindAllStringSubmatch(read(t, file), -1) {
			if _, err := os.Stat(m[1]); err != nil {
				t.Errorf("%s names %s, which is not there", file, m[1])
			}
		}
	}
	sourceFiles(t, func(file string) {
		if path.Base(file) != "doc.go" {
			return
		}
		for _, name := range named.FindAllString(read(t, file), -1) {
			if _, err := os.Stat(path.Join(path.Dir(file), name)); err != nil {
				t.Errorf("%s names %s, which is not there", file, name)
			}
		}
	})
}

// TestMaps wants the doc.go of a large package to say where to read what. It need not name every file, so that a new
// one is a change of one file; but most.
func TestMaps(t *testing.T) {
	files := map[string][]string{}
	sourceFiles(t, func(file string) {
		if path.Base(file) != "doc.go" && !generated(file) {
			files[path.Dir(file)] = append(files[path.Dir(file)], path.Base(file))
		}
	})
	for dir, all := range files {
		if len(all) <= 15 {
			continue
		}
		n := 0
		for _, name := range named.FindAllString(read(t, path.Join(dir, "doc.go")), -1) {
			if slices.Contains(all, name) {
				n++
			}
		}
		if n < len(all)*2/3 {
			t.Errorf("%s/doc.go names %d of %d files", dir, n, len(all))
		}
	}
}
