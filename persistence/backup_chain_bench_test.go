package persistence

import (
	"bytes"
	"testing"

	"muster/internal/release"
	"muster/lab/bench/corpus"
)

// BenchmarkChainOf04 verifies increments with whole chunks, as release 0.4 wrote them.
func BenchmarkChainOf04(b *testing.B) {
	const rows, files = 40_000, 40
	s, text, rng := openMem(b), corpus.Latin(), randSource()
	if err := s.RaiseFormat(release.V04); err != nil {
		b.Fatal(err)
	}
	seeded(b, s, 1, 0, 900)
	for i := range rows {
		applyOps(b, s, 1, put(historyKey(i), string(text.Body(i))))
	}
	var chain [][]byte
	plan := BackupPlan{Groups: []uint32{1}}
	for range files {
		var file bytes.Buffer
		err := s.WriteBackup(b.Context(), &file, plan)
		if err == nil {
			plan.Base, err = VerifyAgainst(numberedFiles(file.Bytes())[0], plan.Base)
		}
		if err != nil {
			b.Fatal(err)
		}
		chain = append(chain, file.Bytes())
		for range 150 {
			applyOps(b, s, 1, put(historyKey(rng.IntN(rows)), string(text.Body(rng.IntN(1<<30)))))
		}
	}
	for b.Loop() {
		if _, err := Verify(numberedFiles(chain...)); err != nil {
			b.Fatal(err)
		}
	}
}
