package node_test

import (
	"fmt"
	"slices"
	"testing"

	"muster/clients/go/backend"
	"muster/node"
	"muster/test/testkit"
)

// BenchmarkContactImport imports 5,000 new contacts, in requests of 1,000 rows.
func BenchmarkContactImport(b *testing.B) {
	const contacts = 5000
	var dense, star, sparse [][2]int
	for user := range 101 {
		for other := user + 1; other < 101; other++ {
			dense = append(dense, [2]int{user, other})
		}
	}
	for i := range contacts {
		star = append(star, [2]int{0, i + 1})
		sparse = append(sparse, [2]int{2 * i, 2*i + 1})
	}
	b.Run("dense", func(b *testing.B) { benchmarkContactImport(b, dense[:contacts]) })
	b.Run("star", func(b *testing.B) { benchmarkContactImport(b, star) })
	b.Run("sparse", func(b *testing.B) { benchmarkContactImport(b, sparse) })
}

func benchmarkContactImport(b *testing.B, pairs [][2]int) {
	n := must(node.Start(b.Context(), node.Config{Dev: true, Data: b.TempDir()}))
	b.Cleanup(n.Stop)
	api := must(backend.New(backend.Options{URLs: []string{testkit.APIURL(n)}, Key: node.DevSecret}))
	b.Cleanup(func() { api.Close() })
	before := processCPU()
	for round := 0; b.Loop(); round++ {
		id := func(user int) string { return fmt.Sprintf("u%d-%05d", round, user) }
		for some := range slices.Chunk(pairs, 1000) {
			var request backend.ImportContactsRequest
			for _, p := range some {
				row := backend.ImportRow{User: id(p[0]), Contact: id(p[1]), Subscription: "both"}
				request.Rows = append(request.Rows, row)
			}
			for _, result := range must(api.ImportContacts(b.Context(), request)).Results {
				if result.Error != nil {
					b.Fatal(result.Error)
				}
			}
		}
	}
	b.ReportMetric((processCPU()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
}
