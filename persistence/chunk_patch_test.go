package persistence

import (
	"bytes"
	"io"
	"maps"
	"os"
	"testing"

	"muster/internal/release"
)

func openAtLevel(t *testing.T, level release.Level) *Store {
	s := openMem(t)
	if err := s.RaiseFormat(level); err != nil {
		t.Fatal(err)
	}
	return s
}

// scheduledBackup writes and verifies a backup as the schedule does. It calls during once the rows are captured.
func scheduledBackup(t *testing.T, s *Store, plan BackupPlan, during func()) ([]byte, *Manifest) {
	t.Helper()
	var file []byte
	plan.NoHashes = true
	err := s.WriteBackup(t.Context(), writerFunc(func(p []byte) {
		if file == nil {
			during()
		}
		file = append(file, p...)
	}), plan)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := VerifyAgainst(numberedFiles(file)[0], plan.Base)
	if err != nil {
		t.Fatal(err)
	}
	return file, manifest
}

// The chain starts at level 0.4, has a group from another node, and overlaps with writes and with full backups.
func TestPatchesFollowRandomChanges(t *testing.T) {
	const rows = 1500
	s, rng := openAtLevel(t, release.V04), randSource()
	withHistory(t, s, 1, rows)
	seeded(t, s, 2, rows, 900)
	change := func() {
		for range 8 {
			applyOps(t, s, 1+rng.Uint32N(2), randomChange(rng, rows))
		}
	}
	var chain [][]byte
	var base *Manifest
	extend := func(during func()) {
		change()
		want := rowsOf(t, s)
		part, _ := scheduledBackup(t, s, BackupPlan{Base: base, Groups: []uint32{2}}, func() {})
		remote := []RemotePart{{Groups: []uint32{2}, Stream: bytes.NewReader(part)}}
		file, manifest := scheduledBackup(t, s, BackupPlan{Base: base, Groups: []uint32{1}, Remote: remote}, during)
		chain, base = append(chain, file), manifest
		if !maps.Equal(chainRows(t, chain...), want) {
			t.Fatalf("a chain of %d files differs from the store", len(chain))
		}
	}
	extend(change)
	if err := s.RaiseFormat(release.V05); err != nil {
		t.Fatal(err)
	}
	for range 8 {
		extend(change)
		extend(change)
		scheduledBackup(t, s, BackupPlan{Groups: []uint32{1, 2}}, func() { extend(change) })
		extend(func() {
			change()
			compressedBackup(t, s, nil)
		})
	}
}

func TestIncrementHoldsOnlyChangedRowsFromLevel05(t *testing.T) {
	for _, level := range []release.Level{release.V04, release.V05} {
		s := openAtLevel(t, level)
		withHistory(t, s, 1, 4000)
		plan := BackupPlan{Groups: []uint32{1}}
		_, plan.Base = scheduledBackup(t, s, plan, func() {})
		for i := 0; i < 4000; i += 200 {
			applyOps(t, s, 1, put(historyKey(i), "new"), delRange(historyKey(i+100), historyKey(i+102)))
		}
		file, _ := scheduledBackup(t, s, plan, func() {})
		patched, listed := len(file) < 20_000, len(manifestOf(t, file).groups) > 0
		if patched != (level == release.V05) || listed != (level == release.V04) {
			t.Errorf("level %v: the increment has %d bytes; lists its chunks: %v", level, len(file), listed)
		}
	}
}

// The schedule finds new attachments in these rows.
func TestScanVisitsPatchedRows(t *testing.T) {
	s := openAtLevel(t, release.V05)
	seeded(t, s, 1, 20, 900)
	full := compressedBackup(t, s, nil)
	applyOps(t, s, 1, put(historyKey(7), "new"))
	found := false
	increment := numberedFiles(compressedBackup(t, s, full))[0]
	_, err := ScanAgainst(increment, manifestOf(t, full), func(_, value []byte) error {
		found = found || string(value) == "new"
		return nil
	})
	if err != nil || !found {
		t.Errorf("the changed row was not visited: %v", err)
	}
}

func TestPatchMustMatchItsHash(t *testing.T) {
	s := openAtLevel(t, release.V05)
	seeded(t, s, 1, 20, 900)
	full := compressedBackup(t, s, nil)
	applyOps(t, s, 1, put(historyKey(7), "new"))
	clear(s.chunks.indexes[1].written)
	_, err := Verify(numberedFiles(full, compressedBackup(t, s, full)))
	wantFileError(t, err, 1, "a patch that lacks a row", ErrBackup)
}

func TestBackupAtLevel04RejectsRemotePatches(t *testing.T) {
	s := openAtLevel(t, release.V05)
	seeded(t, s, 1, 20, 900)
	full := compressedBackup(t, s, nil)
	applyOps(t, s, 1, put(historyKey(7), "new"))
	remote := []RemotePart{{Groups: []uint32{1}, Stream: bytes.NewReader(compressedBackup(t, s, full))}}
	s.format.Store(int64(release.V04))
	err := s.WriteBackup(t.Context(), io.Discard, BackupPlan{Base: manifestOf(t, full), Remote: remote})
	if !hasCode(err, ErrInvalid) {
		t.Errorf("got %v, want %v", err, ErrInvalid)
	}
}

// Release 0.4 wrote the first two files. The third is an increment with patches, after an upgrade to 0.5.
func TestRecordedChainIsRead(t *testing.T) {
	var chain [][]byte
	for _, name := range []string{"0.4-full", "0.4-increment", "0.5-patches"} {
		file, err := os.ReadFile("testdata/" + name + ".backup")
		if err != nil {
			t.Fatal(err)
		}
		chain = append(chain, file)
		found := false
		for _, value := range chainRows(t, chain...) {
			found = found || bytes.Contains([]byte(value), []byte(name))
		}
		if !found {
			t.Errorf("the message %q is missing", name)
		}
	}
}
