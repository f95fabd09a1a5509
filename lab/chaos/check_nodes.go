package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Gap is a period during which a shard accepted no writes.
type Gap struct {
	Shard uint32        `json:"shard"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Open  bool          `json:"open,omitempty"` // it lasted until the end of the campaign
}

// slowProbe is how long a probe may take. A slower one marks the shard as unavailable since the probe began.
const slowProbe = time.Second

// findGaps returns the periods in which shards accepted no writes. A gap lasts from the start of the first failed or
// slow probe to the end of the next successful one.
func findGaps(probes []probe) []Gap {
	shards := map[uint32][]probe{}
	for _, p := range probes {
		shards[p.shard] = append(shards[p.shard], p)
	}
	var list []Gap
	for shard, ps := range shards {
		slices.SortFunc(ps, func(a, b probe) int { return cmp.Compare(a.call, b.call) })
		open := false
		var from time.Duration
		for _, p := range ps {
			if !open && (!p.ok || p.ret-p.call > slowProbe) {
				open, from = true, p.call
			}
			if open && p.ok {
				list, open = append(list, Gap{Shard: shard, From: from, To: p.ret}), false
			}
		}
		if open {
			list = append(list, Gap{Shard: shard, From: from, To: ps[len(ps)-1].ret, Open: true})
		}
	}
	slices.SortFunc(list, func(a, b Gap) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Shard, b.Shard))
	})
	return list
}

// checkAvailability requires that every shard accepted a write, and that no shard is unavailable at the end.
func checkAvailability(probes []probe, shards int) verdict {
	v := verdict{Checker: "availability", Examined: len(probes), Of: "probes"}
	ok := map[uint32]bool{}
	for _, p := range probes {
		ok[p.shard] = ok[p.shard] || p.ok
	}
	for shard := range uint32(shards) {
		if !ok[shard] {
			v.fail("shard %d never accepted a write", shard)
		}
	}
	list := findGaps(probes)
	for _, g := range list {
		if g.Open {
			v.fail("shard %d has accepted no write since %v", g.Shard, g.From)
		}
	}
	v.Note = fmt.Sprintf("%d gaps: %s", len(list), measureGaps(list).summary())
	return v.finish()
}

// measureGaps returns the distribution of the gaps' lengths.
func measureGaps(list []Gap) Measure {
	all := make([]time.Duration, len(list))
	for i, g := range list {
		all[i] = g.To - g.From
	}
	return newMeasure("unavailable", 0, all)
}

// checkOneCluster requires that all nodes reported the same cluster ID at every start.
func checkOneCluster(ids map[string][]string) verdict {
	v := verdict{Checker: "one cluster", Of: "cluster IDs"}
	id, of := "", ""
	for node, list := range ids {
		for _, x := range list {
			v.Examined++
			if id == "" {
				id, of = x, node
			}
			if x != id {
				v.fail("%s belonged to cluster %s and %s to %s", of, id, node, x)
			}
		}
	}
	return v.finish()
}

// A process may grow this much without counting as a leak, because caches fill and garbage accumulates.
const (
	leakSamples    = 6 // minimum number of samples of a process
	leakFactor     = 1.5
	leakRSS        = 64 << 20
	leakGarbage    = 96 << 20 // by default, no release lets more garbage accumulate between collections
	leakFiles      = 64
	leakGoroutines = 300
)

// checkLeaks requires that the resources which a process uses between faults do not keep growing. It compares minimums,
// so that bursts do not count. It also requires that no server panicked or saw a device resume beyond the end of its
// outbox.
func checkLeaks(samples []sample) verdict {
	v := verdict{Checker: "leaks", Of: "samples of processes"}
	processes := map[int][]sample{}
	for _, s := range samples {
		v.Examined++
		processes[s.PID] = append(processes[s.PID], s)
		if s.Ahead > 0 {
			v.fail("%s: %.0f devices had read more of an outbox than there is: acknowledged data was lost",
				s.Node, s.Ahead)
		}
		if s.Panics > 0 {
			v.fail("%s: %.0f panics", s.Node, s.Panics)
		}
	}
	for pid, list := range processes {
		if len(list) < leakSamples {
			v.exempt("processes with too few samples to show growth")
			continue
		}
		third := len(list) / 3
		for _, m := range []struct {
			name  string
			of    func(sample) float64
			slack float64
		}{
			{"resident bytes", func(s sample) float64 { return s.RSS }, leakRSS + leakGarbage},
			{"resident bytes without garbage", func(s sample) float64 { return s.RSS - s.Garbage }, leakRSS},
			{"open files beside sockets of clients", func(s sample) float64 { return s.Files }, leakFiles},
			{"goroutines", func(s sample) float64 { return s.Goroutines }, leakGoroutines},
		} {
			first, last := minOf(list[:third], m.of), minOf(list[len(list)-third:], m.of)
			if last > first*leakFactor+m.slack {
				v.fail("%s (process %d): %s grew from %.0f to %.0f", list[0].Node, pid, m.name, first, last)
			}
		}
	}
	return v.finish()
}

func minOf(list []sample, of func(sample) float64) float64 {
	values := make([]float64, len(list))
	for i, s := range list {
		values[i] = of(s)
	}
	return slices.Min(values)
}
