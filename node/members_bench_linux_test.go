package node_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/clients/go/backend"
	"muster/node"
	"muster/test/testkit"
)

func randomName(random *rand.Rand) (name string) {
	for i := range 6 {
		if i == 3 {
			name += " "
		}
		name += string("bcdfghjklmnprstv"[random.IntN(16)]) + string("aeiou"[random.IntN(5)])
	}
	return name
}

func processCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkMemberSearch searches 100,000 members for random parts of their names. A plain page is the baseline.
func BenchmarkMemberSearch(b *testing.B) {
	const room, members = "team:all", 100_000
	ctx, random := b.Context(), rand.New(rand.NewPCG(1, 1))
	n := must(node.Start(ctx, node.Config{Dev: true, Data: b.TempDir()}))
	b.Cleanup(n.Stop)
	api := must(backend.New(backend.Options{URLs: []string{testkit.APIURL(n)}, Key: node.DevSecret}))
	b.Cleanup(func() { api.Close() })
	settings := &backend.RoomSettings{MaxMembers: new(int64(members))}
	must(api.CreateRoom(ctx, backend.CreateRoomRequest{Room: room, Settings: settings}))
	var users, names []string
	var writes errgroup.Group
	writes.SetLimit(64)
	for i := range members {
		user, name := fmt.Sprint("u", i), randomName(random)
		users = append(users, user)
		names = append(names, name)
		writes.Go(func() error {
			_, err := api.SetProfile(ctx, user, backend.SetProfileRequest{Name: name})
			return err
		})
	}
	if err := writes.Wait(); err != nil {
		b.Fatal(err)
	}
	for some := range slices.Chunk(users, 1000) {
		must(api.AddMembers(ctx, room, backend.AddMembersRequest{Users: some}))
	}
	list := func(query string) float64 {
		start := time.Now()
		page := must(api.As("u1").Members(ctx, room, backend.MembersRequest{Query: query, Limit: 20}))
		if len(page.Members) == 0 {
			b.Errorf("%q finds nobody", query)
		}
		return time.Since(start).Seconds() * 1000
	}
	first := list(names[0])
	for name, query := range map[string]func() string{
		"page":   func() string { return "" },
		"search": func() string { return names[random.IntN(members)][random.IntN(4):][:1+random.IntN(9)] },
	} {
		b.Run(name, func(b *testing.B) {
			var took []float64
			before := processCPU()
			for b.Loop() {
				took = append(took, list(query()))
			}
			slices.Sort(took)
			b.ReportMetric(took[len(took)*99/100], "p99-ms")
			b.ReportMetric((processCPU()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
			b.ReportMetric(first, "first-search-ms")
		})
	}
}
