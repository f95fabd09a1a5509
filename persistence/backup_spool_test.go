package persistence

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// longChain returns a chain in which each increment replaces 100 KB of rows and adds a file.
func longChain(t *testing.T) (chain [][]byte, files map[string]string) {
	s, rng := openMem(t), randSource()
	seeded(t, s, 1, 0, 900)
	files = map[string]string{}
	var base []byte
	for n := range directFiles + 3 {
		for i := range 200 {
			applyOps(t, s, 1, put(historyKey(i), noise(rng, 500)))
		}
		name := fmt.Sprint("app/", n)
		files[name] = noise(rng, 10_000)
		addFile(t, s, name, files[name])
		base = compressedBackup(t, s, base)
		chain = append(chain, base)
	}
	return chain, files
}

func TestLongChainHoldsLittleOfEachFile(t *testing.T) {
	files, _ := longChain(t)
	dir := t.TempDir()
	chain, err := openChain(numberedFiles(files...), dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range chain[directFiles:] {
		_, ok, err := r.chunkAt(1, 0)
		if held := len(r.items.Rest) + r.in.buf.Cap(); !ok || held > 2*spoolBlockBytes {
			t.Errorf("file %s holds %d bytes: %v", r.name, held, err)
		}
	}
	chain.close()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("the spool remains: %v", left)
	}
}

func TestLongChainIsReadWithAndWithoutSpool(t *testing.T) {
	chain, files := longChain(t)
	for _, dir := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing")} {
		t.Setenv("TMPDIR", dir)
		wantFiles(t, files, chain...)
	}
}

func TestDamageInLongChainNamesItsFile(t *testing.T) {
	chain, _ := longChain(t)
	whole := chain[directFiles]
	flipped := bytes.Clone(whole)
	flipped[len(whole)/2] ^= 1
	for _, chain[directFiles] = range [][]byte{flipped, whole[:len(whole)-1], slices.Concat(whole, []byte{0})} {
		wantFileError(t, wantNothingRestored(t, chain...), directFiles, "restore", ErrBackup)
	}
}
