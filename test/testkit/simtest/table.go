package simtest

import (
	"bytes"
	"encoding/csv"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

var update = flag.Bool("update", false, "measure this package's injected bugs and write "+tableFile)

const tableFile = "testdata/bugs.csv"

// columns are those of a package's table. "First seed" is the first seed that detects the bug, and "Failing seeds" how
// many of a sample do. "By outcome" is the checker and first seed if only user-visible results are checked. It says
// "not found" for a bug that needs a second failure to become visible.
var columns = []string{"Bug", "Component", "Checker", "First seed", "Failing seeds", "By outcome"}

// Table checks that testdata/bugs.csv lists the bugs of the package under test. With -update, it first measures them
// and writes the file.
func Table(t *testing.T, bugs []Bug) {
	if *update {
		writeTable(t, bugs)
	}
	text, err := os.ReadFile(tableFile)
	if err == nil {
		err = checkTable(text, bugs)
	}
	if err != nil {
		t.Errorf("%s: %v; run this test with -update", tableFile, err)
	}
}

// checkTable returns an error if a table is out of date.
func checkTable(text []byte, bugs []Bug) error {
	r := csv.NewReader(bytes.NewReader(text))
	r.FieldsPerRecord = len(columns)
	rows, err := r.ReadAll()
	if err != nil {
		return err
	}
	if len(rows) != 1+len(bugs) {
		return fmt.Errorf("has %d lines, want a heading and %d bugs", len(rows), len(bugs))
	}
	for i, b := range bugs {
		row := rows[1+i]
		name, component, checker := row[0], row[1], row[2]
		switch seed, err := strconv.ParseUint(row[3], 10, 64); {
		case name != b.Name || component != b.In:
			return fmt.Errorf("has %q in %s, want %q in %s", name, component, b.Name, b.In)
		case checker == "" || b.By != "" && checker != b.By:
			return fmt.Errorf("%q has the wrong checker %q", name, checker)
		case err != nil || seed == 0 || seed > b.Within:
			return fmt.Errorf("%q has the first seed %q, want 1 to %d", name, row[3], b.Within)
		}
	}
	return nil
}

func writeTable(t *testing.T, bugs []Bug) {
	rows := [][]string{columns}
	for i := range bugs {
		rows = append(rows, bugs[i].measure(t))
	}
	var text bytes.Buffer
	if err := csv.NewWriter(&text).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Dir(tableFile), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(tableFile, text.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}
