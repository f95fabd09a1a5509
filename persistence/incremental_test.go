package persistence

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func manifestOf(t testing.TB, file []byte) *Manifest {
	t.Helper()
	if file == nil {
		return nil
	}
	m, err := ReadManifest(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// compressedBackup backs up groups, or all of them. It is incremental if base is not nil.
func compressedBackup(t testing.TB, s *Store, base []byte, groups ...uint32) []byte {
	t.Helper()
	if groups == nil {
		groups, _ = s.Groups()
	}
	var b bytes.Buffer
	if err := s.WriteBackup(t.Context(), &b, BackupPlan{Base: manifestOf(t, base), Groups: groups}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// numberedFiles names the backups "0", "1" and so on.
func numberedFiles(backups ...[]byte) (files []BackupFile) {
	for i, b := range backups {
		files = append(files, BackupFile{Name: fmt.Sprint(i), Reader: bytes.NewReader(b)})
	}
	return files
}

// chainRows returns the rows that a chain holds, as rowsOf does for a store.
func chainRows(t testing.TB, backups ...[]byte) model {
	t.Helper()
	chain, err := openChain(numberedFiles(backups...))
	if err != nil {
		t.Fatal(err)
	}
	m := model{}
	_, err = chain.read(func(h groupHead, group rowSource) error {
		return group.rows(func(key, value []byte) error {
			m[string(rowKey(h.group, key))] = string(value)
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func historyKey(i int) string { return fmt.Sprintf("r%06d", i) }

// noise returns n bytes that do not compress.
func noise(rng *rand.Rand, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return string(b)
}

func applyOps(t testing.TB, s *Store, group uint32, ops ...Op) {
	t.Helper()
	if err := s.Write([]Update{{Group: group, Ops: ops}}, false); err != nil {
		t.Error(err)
	}
}

// withHistory creates a group with rows of 500 random bytes.
func withHistory(t testing.TB, s *Store, group uint32, rows int) {
	t.Helper()
	seeded(t, s, group, 0, 900)
	rng := rand.New(rand.NewPCG(uint64(group), 0))
	var ops []Op
	for i := range rows {
		ops = append(ops, put(historyKey(i), noise(rng, 500)))
	}
	applyOps(t, s, group, ops...)
}

func randomChange(rng *rand.Rand, rows int) Op {
	i := rng.IntN(rows + 20)
	switch rng.IntN(6) {
	case 0:
		return del(historyKey(i))
	case 1:
		return delRange(historyKey(i), historyKey(i+rng.IntN(80)))
	case 2:
		return put(historyKey(i)+"\x00", noise(rng, 10)) // the first key of a chunk, if row i ends one
	case 3:
		return put([]string{"", "a", "z"}[rng.IntN(3)], noise(rng, rng.IntN(20_000)))
	}
	return put(historyKey(i), noise(rng, rng.IntN(1000)))
}

func replaceGroup(t *testing.T, s, from *Store, group uint32) {
	t.Helper()
	staged, err := s.Receive(bytes.NewReader(send(t, from, group)))
	if err == nil {
		err = s.Ingest(staged, 40, 0, 5)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Each increment holds exactly the store's rows at its start, whatever happened before it or during it.
//
//muster:race release handles large amounts of data
func TestIncrementsFollowRandomChanges(t *testing.T) {
	const rows = 500
	fs, rng := vfs.NewMem(), randSource()
	s, donor := openOn(t, fs, "data"), openOn(t, fs, "donor")
	withHistory(t, donor, 2, rows)
	groups := []uint32{1, 2}
	for _, group := range groups {
		withHistory(t, s, group, rows)
	}
	change := func() { applyOps(t, s, 1+rng.Uint32N(2), randomChange(rng, rows), randomChange(rng, rows)) }
	chain := [][]byte{compressedBackup(t, s, nil)}
	for round := range 40 {
		change()
		during := change
		switch round % 10 {
		case 2:
			compressedBackup(t, s, nil) // another job's backup refreshes the cache
		case 4:
			replaceGroup(t, s, donor, 2)
		case 6:
			during = sync.OnceFunc(func() { replaceGroup(t, s, donor, 2) })
		case 8:
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			s = openOn(t, fs, "data")
		}
		want := rowsOf(t, s)
		var b bytes.Buffer
		plan := BackupPlan{Base: manifestOf(t, chain[len(chain)-1]), Groups: groups}
		if err := s.WriteBackup(t.Context(), writerFunc(func(p []byte) {
			if b.Write(p); rng.IntN(10) == 0 || round%10 == 6 {
				during()
			}
		}), plan); err != nil {
			t.Fatal(err)
		}
		chain = append(chain, b.Bytes())
		if !maps.Equal(chainRows(t, chain...), want) {
			t.Fatalf("round %d: the chain differs from the store", round)
		}
	}
	chain = append(chain, compressedBackup(t, s, chain[len(chain)-1]))
	if _, err := RestoreChain("restored", numberedFiles(chain...), Options{FS: fs, Logger: silent}); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(rowsOf(t, openOn(t, fs, "restored")), rowsOf(t, s)) {
		t.Error("the restored rows differ")
	}
}

func TestIncrementAfterGroupIsRecreated(t *testing.T) {
	s := openMem(t)
	withHistory(t, s, 1, 200)
	full := compressedBackup(t, s, nil)
	recreate := Update{Group: 1, State: &State{Replica: 6, Generation: 3}, Ops: []Op{put("z", "1")}}
	if err := s.Write([]Update{{Group: 1, Destroy: 6}, recreate}, true); err != nil {
		t.Fatal(err)
	}
	if got := chainRows(t, full, compressedBackup(t, s, full)); len(got) != 1 {
		t.Errorf("the chain has %d rows, want 1", len(got))
	}
}

// An increment is small on any replica, and on the replica that served its base it reads little.
func TestIncrementCost(t *testing.T) {
	fs := vfs.NewMem()
	s, other := openOn(t, fs, "data"), openOn(t, fs, "other")
	withHistory(t, s, 1, 6000)
	full := compressedBackup(t, s, nil)
	applyOps(t, s, 1, delRange(historyKey(0), historyKey(700)), put(historyKey(3000)+"+", "new"), del(historyKey(5000)))
	replaceGroup(t, other, s, 1)

	source, err := s.openLocalSource([]uint32{1})
	if err != nil {
		t.Fatal(err)
	}
	out, err := newBackupEncoder(io.Discard, BackupOrigin{}, manifestOf(t, full), nil)
	if err != nil {
		t.Fatal(err)
	}
	err = source.writeGroup(t.Context(), out, 1)
	steps := source.it.Stats().ForwardStepCount[0]
	if err := errors.Join(err, out.wait(), source.close()); err != nil || steps == 0 || steps > 400 {
		t.Errorf("read %d of 5300 rows: %v", steps, err)
	}
	warm, cold := compressedBackup(t, s, full), compressedBackup(t, other, full)
	if len(warm) > len(full)/15 || len(cold) > len(full)/15 {
		t.Errorf("increments of %d and %d bytes after a full backup of %d", len(warm), len(cold), len(full))
	}
	if !reflect.DeepEqual(manifestOf(t, warm).groups, manifestOf(t, cold).groups) {
		t.Error("the cache changed where chunks are cut")
	}
}

func TestBackupIsCompressed(t *testing.T) {
	s := openMem(t)
	seeded(t, s, 1, 30_000, 900) // several blocks
	plain, compressed := backup(t, s), compressedBackup(t, s, nil)
	if len(compressed) > len(plain)/5 {
		t.Errorf("%d bytes compressed, %d uncompressed", len(compressed), len(plain))
	}
	if !maps.Equal(chainRows(t, compressed), chainRows(t, plain)) {
		t.Error("the formats hold different rows")
	}
}

// Other nodes contribute groups in either format, to full and incremental backups.
func TestBackupWithRemoteParts(t *testing.T) {
	s, rng := openMem(t), randSource()
	for group := range uint32(5) {
		withHistory(t, s, group, 400)
	}
	var chain [][]byte
	var base []byte
	for range 3 {
		var old, b bytes.Buffer
		if _, err := s.Backup(&old, 0, 3); err != nil {
			t.Fatal(err)
		}
		plan := BackupPlan{Base: manifestOf(t, base), Groups: []uint32{2}, Remote: []RemotePart{
			{Groups: []uint32{0, 3}, Stream: &old},
			{Groups: []uint32{1, 4}, Stream: bytes.NewReader(compressedBackup(t, s, base, 1, 4))},
		}}
		if err := s.WriteBackup(t.Context(), &b, plan); err != nil {
			t.Fatal(err)
		}
		chain, base = append(chain, b.Bytes()), b.Bytes()
		if !maps.Equal(chainRows(t, chain...), rowsOf(t, s)) || len(chain) > 1 && len(base) > len(chain[0])/4 {
			t.Fatalf("backup %d is wrong, or too large with %d bytes", len(chain), len(base))
		}
		for group := range uint32(5) {
			applyOps(t, s, group, del(historyKey(rng.IntN(400))))
		}
	}
	part := compressedBackup(t, s, nil, 1)
	for name, remote := range map[string]RemotePart{
		"another group": {Groups: []uint32{2}, Stream: bytes.NewReader(part)},
		"truncated":     {Groups: []uint32{1}, Stream: bytes.NewReader(part[:len(part)-1])},
	} {
		err := s.WriteBackup(t.Context(), io.Discard, BackupPlan{Remote: []RemotePart{remote}})
		if !hasCode(err, ErrBackup) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func wantFileError(t *testing.T, err error, file int, what string, codes ...Code) {
	t.Helper()
	named, ok := errors.AsType[*BackupFileError](err)
	if !ok || named.Name != fmt.Sprint(file) || !slices.Contains(codes, classify(err, "")) {
		t.Fatalf("%s: got %v, want %v in file %d", what, err, codes, file)
	}
}

func wantNothingRestored(t *testing.T, backups ...[]byte) error {
	t.Helper()
	fs := vfs.NewMem()
	_, err := RestoreChain("d", numberedFiles(backups...), Options{FS: fs, Logger: silent, Ballast: -1})
	if left, _ := exists(fs, "d"); left {
		t.Fatalf("the directory exists after: %v", err)
	}
	return err
}

func smallChain(t testing.TB, s *Store) (chain [][]byte) {
	seeded(t, s, 1, 200, 900)
	seeded(t, s, 2, 3, 900)
	var base []byte
	for i := range 3 {
		applyOps(t, s, 2, put("n", fmt.Sprint(i)))
		base = compressedBackup(t, s, base)
		chain = append(chain, base)
	}
	return chain
}

func TestBrokenChain(t *testing.T) {
	s := openMem(t)
	c := smallChain(t, s)
	other := openMem(t)
	other.identity.Cluster = "other"
	foreign := smallChain(t, other)
	for name, test := range map[string]struct {
		files [][]byte
		blame int
		text  string
	}{
		"no full backup":      {c[1:], 0, "base is missing"},
		"a gap":               {[][]byte{c[0], c[2]}, 1, "base is missing"},
		"swapped":             {[][]byte{c[0], c[2], c[1]}, 1, "directly after its base, 2"},
		"full backup last":    {[][]byte{c[1], c[0]}, 0, "directly after its base, 1"},
		"twice":               {[][]byte{c[0], c[1], c[1]}, 2, "twice"},
		"two full backups":    {[][]byte{c[0], compressedBackup(t, s, nil)}, 1, "only the first"},
		"another full backup": {[][]byte{compressedBackup(t, s, nil), c[1]}, 1, "base is missing"},
		"an uncompressed one": {[][]byte{backup(t, s), c[1]}, 1, "base is missing"},
		"a branch":            {[][]byte{c[0], c[1], compressedBackup(t, s, c[0])}, 2, "directly after its base, 0"},
		"another cluster":     {[][]byte{c[0], foreign[1]}, 1, "cluster other"},
	} {
		err := wantNothingRestored(t, test.files...)
		if wantFileError(t, err, test.blame, name, ErrChain); !strings.Contains(err.Error(), test.text) {
			t.Errorf("%s: %v, want %q", name, err, test.text)
		}
	}
	err := s.WriteBackup(t.Context(), io.Discard, BackupPlan{Base: manifestOf(t, foreign[0])})
	if !hasCode(err, ErrChain) {
		t.Errorf("a base from another cluster: %v", err)
	}
}

// Any changed or missing byte is found, and blamed on its file.
func TestDamagedChain(t *testing.T) {
	good := smallChain(t, openMem(t))
	for file, whole := range good {
		with := func(b []byte) [][]byte { return slices.Replace(slices.Clone(good), file, file+1, b) }
		for i := range whole {
			flipped := bytes.Clone(whole)
			flipped[i] ^= 1 << (i % 8)
			for what, b := range map[string][]byte{"flipped": flipped, "cut": whole[:i]} {
				what = fmt.Sprint(what, " at ", i)
				_, err := Verify(numberedFiles(with(b)...))
				wantFileError(t, err, file, what, ErrBackup, ErrNewer)
				if _, err := CopyBackup(io.Discard, bytes.NewReader(b), func(int) {}); err == nil {
					t.Fatalf("%s: CopyBackup accepts file %d", what, file)
				}
			}
			if _, err := ReadManifest(bytes.NewReader(whole), int64(i)); !hasCode(err, ErrBackup) {
				t.Fatalf("the manifest of file %d, cut at %d: %v", file, i, err)
			}
		}
		for _, b := range [][]byte{whole[:len(whole)/2], whole[:len(whole)-1], append(bytes.Clone(whole), 0)} {
			wantFileError(t, wantNothingRestored(t, with(b)...), file, "restore", ErrBackup)
		}
	}
}

// Valid checksums are not enough: the rows must be those that the manifest lists.
func TestRowsMustMatchManifest(t *testing.T) {
	s := openMem(t)
	seeded(t, s, 1, 200, 900)
	full := compressedBackup(t, s, nil)
	applyOps(t, s, 1, put(historyKey(7), strings.Repeat("w", 100)))
	wrong := manifestOf(t, compressedBackup(t, s, nil))
	wrong.ID = manifestOf(t, full).ID
	var b bytes.Buffer
	if err := s.WriteBackup(t.Context(), &b, BackupPlan{Base: wrong, Groups: []uint32{1}}); err != nil {
		t.Fatal(err)
	}
	_, err := Verify(numberedFiles(full, b.Bytes()))
	if wantFileError(t, err, 1, "a base with other rows", ErrBackup); !strings.Contains(err.Error(), "manifest") {
		t.Error(err)
	}
}

// An increment from a replica that is behind its base would bring back what was erased in between.
func TestIncrementFromOlderDataIsRefused(t *testing.T) {
	s := openMem(t)
	withHistory(t, s, 1, 10)
	base := manifestOf(t, compressedBackup(t, s, nil))
	now := base.Positions[1]
	for _, c := range []struct {
		base LogPosition
		want error
	}{
		{now, nil},
		{LogPosition{now.Generation, now.Applied + 1}, ErrChain},
		{LogPosition{now.Generation + 1, 0}, ErrChain},
	} {
		base.Positions[1] = c.base
		err := s.WriteBackup(t.Context(), io.Discard, BackupPlan{Base: base, Groups: []uint32{1}})
		if !errors.Is(err, c.want) {
			t.Errorf("data at %+v, base at %+v: got %v, want %v", now, c.base, err, c.want)
		}
	}
}
