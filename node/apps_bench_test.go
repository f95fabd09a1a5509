package node_test

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"muster/clients/go/backend"
	"muster/internal/platform"
	"muster/node"
	"muster/test/testkit"
)

// BenchmarkApps is what a message costs among many apps, of which the same number are active. Its CPU time includes the
// HTTP client's.
func BenchmarkApps(b *testing.B) {
	const active, senders = 100, 32
	for _, apps := range []int{500, 5000} {
		b.Run(fmt.Sprint(apps), func(b *testing.B) {
			n := testkit.StartNode(b, node.Config{Dev: true, Data: b.TempDir(), Bots: []string{"helper"}})
			api := must(backend.New(backend.Options{URLs: []string{n.APIURL()}, Key: node.DevSecret}))
			defer api.Close()
			var all errgroup.Group
			all.SetLimit(senders)
			send := func(app int) error {
				ann := api.InApp(fmt.Sprint("app", app)).As("ann")
				_, err := ann.Send(b.Context(), "team:general", backend.SendRequest{Body: "hello"})
				return err
			}
			for app := range apps {
				all.Go(func() error {
					room := backend.CreateRoomRequest{Room: "team:general", Members: []string{"ann", "bob", "helper"}}
					must(api.InApp(fmt.Sprint("app", app)).CreateRoom(b.Context(), room))
					return send(app)
				})
			}
			must(0, all.Wait())
			b.ReportAllocs()
			began := platform.CPUTime()
			for i := 0; b.Loop(); i++ {
				all.Go(func() error { return send(i % active * (apps / active)) })
			}
			must(0, all.Wait())
			b.ReportMetric(float64((platform.CPUTime()-began).Microseconds())/float64(b.N), "cpu-µs/op")
			b.ReportMetric(float64(strings.Count(testkit.Call(b, n.APIURL(), "/metrics", ""), "\nmuster_")), "series")
		})
	}
}
