//go:build linux

package bench

import (
	"strings"
	"testing"
	"time"

	"muster/lab/bench/app"
)

func TestReportWarnsOfMisleadingCosts(t *testing.T) {
	report := func(messages int, shards, idle float64) *Result {
		d := &deployment{world: app.NewWorld(1, nil), nodes: []*target{{}}}
		d.world.Stats.Messages = messages
		used := reading{cost: cost{wall: time.Second, cpu: time.Second}, nodeCPU: []time.Duration{time.Second}}
		used.shards = shards
		res := newResult("app", "")
		d.report(res, used, idle)
		return res
	}
	if res := report(100, 64, 0.5); len(res.Notes) != 0 || res.Values["cpu_per_message_ms"] != 5 {
		t.Errorf("a sound run reports %v and %v", res.Values, res.Notes)
	}
	res := report(3, 21, 2)
	if cpu, ok := res.Values["cpu_per_message_ms"]; ok {
		t.Errorf("a message costs %v ms", cpu)
	}
	if !strings.Contains(res.Notes["unreliable"], "only 3 ") || !strings.Contains(res.Notes["incomplete"], "21 of 64") {
		t.Errorf("a short run on one of three nodes has the notes %v", res.Notes)
	}
}

func TestReportOmitsCostsAfterARestart(t *testing.T) {
	first := reading{starts: []float64{1000, 1000}}
	for start, restarted := range map[float64]bool{1000: false, 1001: false, 1030: true} {
		used := reading{cost: cost{wall: time.Second}, nodeCPU: []time.Duration{0, 0}, starts: []float64{1000, start}}
		used.restarted = used.restartedSince(first)
		d := &deployment{world: app.NewWorld(1, nil), nodes: []*target{{}, {}}}
		res := newResult("app", "")
		d.report(res, used, 0)
		_, hasCosts := res.Values["proposals_per_message"]
		_, hasNote := res.Notes["no costs"]
		if hasCosts == restarted || hasNote != restarted {
			t.Errorf("with a node that started at %v, the result has %v and %v", start, res.Values, res.Notes)
		}
	}
}
