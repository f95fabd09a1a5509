package simtest

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "measure this package's injected defects and write their rows of docs/internals/verification.md")

const (
	page  = "docs/internals/verification.md"
	begin = "<!-- begin: make defects -->\n"
	end   = "<!-- end -->\n"
	head  = "\n|Bug|Component|Checker|First seed|Failing seeds|By outcome|\n|---|---|---|---|---|---|\n"
)

// row is one row of the table: bug, component, package, checker, first seed, failing seeds and outcome. The page shows
// the package once, as a heading above its rows.
type row [7]string

// Table checks that docs/internals/verification.md lists the bugs of the package under test. With -update, it measures
// them and writes their rows. Only one package may write at a time.
func Table(t *testing.T, bugs []Bug) {
	root, pkg := module(t)
	if *update {
		var mine []row
		for i := range bugs {
			mine = append(mine, bugs[i].measure(t, pkg))
		}
		before, rows, after := read(t, root)
		rows = slices.DeleteFunc(rows, func(r row) bool { return r[2] == pkg })
		write(t, root, before, append(rows, mine...), after)
		return
	}
	_, rows, _ := read(t, root)
	if why := stale(rows, pkg, bugs); why != "" {
		t.Errorf("%s: %s; run: go test ./%s -run TestVerification -update", page, why, pkg)
	}
}

// stale returns why a package's rows are out of date, or "" if they are current.
func stale(rows []row, pkg string, bugs []Bug) string {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r[2] != pkg })
	if len(rows) != len(bugs) {
		return "has " + strconv.Itoa(len(rows)) + " defects of " + pkg + ", there are " + strconv.Itoa(len(bugs))
	}
	for i, b := range bugs {
		seeds, err := strconv.ParseUint(rows[i][4], 10, 64)
		switch r := rows[i]; {
		case r[0] != b.Name || r[1] != b.In:
			return "has " + strconv.Quote(r[0]) + " in " + r[1] + " where " + strconv.Quote(b.Name) + " in " + b.In + " is due"
		case b.By != "" && r[3] != b.By:
			return strconv.Quote(b.Name) + " was found by " + r[3] + ", not by " + b.By
		case err != nil || seeds == 0 || seeds > b.Within || r[3] == "":
			return strconv.Quote(b.Name) + " took " + r[4] + " seeds, at most " + strconv.FormatUint(b.Within, 10) + " may be"
		}
	}
	return ""
}

// module returns the module's root directory and the relative path of the package under test.
func module(t *testing.T) (root, pkg string) {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for root = dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			break
		}
		if root == filepath.Dir(root) {
			t.Fatal("no go.mod above " + dir)
		}
	}
	if pkg, err = filepath.Rel(root, dir); err != nil {
		t.Fatal(err)
	}
	return root, filepath.ToSlash(pkg)
}

// read splits the page into the text before the table, its rows, and the text after it.
func read(t *testing.T, root string) (before string, rows []row, after string) {
	b, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(b), begin)
	table, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no markers for the table", page)
	}
	pkg := ""
	for line := range strings.Lines(strings.TrimSpace(strings.TrimPrefix(table, head))) {
		switch cells := strings.Split(strings.TrimSpace(line), "|")[1:]; len(cells) {
		case 2:
			pkg = strings.Trim(cells[0], "*")
		case len(row{}):
			rows = append(rows, row(slices.Insert(cells, 2, pkg)))
		default:
			t.Fatalf("%s: not a row of the table: %s", page, line)
		}
	}
	return before, rows, after
}

func write(t *testing.T, root, before string, rows []row, after string) {
	slices.SortStableFunc(rows, func(a, b row) int { return strings.Compare(a[2], b[2]) })
	out := before + begin + head
	for i, r := range rows {
		if i == 0 || r[2] != rows[i-1][2] {
			out += "|**" + r[2] + "**|\n"
		}
		out += "|" + strings.Join(slices.Delete(r[:], 2, 3), "|") + "|\n"
	}
	if err := os.WriteFile(filepath.Join(root, page), []byte(out+"\n"+end+after), 0o644); err != nil {
		t.Fatal(err)
	}
}
