//go:build linux

package bench

import (
	"fmt"
	"os"
	"runtime/debug"
	"time"
)

// replicatedLoad is the rate at which clusters are compared, in percent of the second one's peak.
const replicatedLoad = 40

// compareJetStream compares three nodes with three servers of NATS JetStream. A run of all parts does not require NATS.
func (r *runner) compareJetStream() error {
	program, err := findProgram(r.opt.NATS, "nats-server")
	if err != nil {
		const advice = "run `make peer` to build NATS, or give its path with --nats"
		if r.opt.Part != "" || r.opt.NATS != "" {
			return fmt.Errorf("%w: %s", err, advice)
		}
		fmt.Fprintf(r.opt.Progress, "Skipped the part jetstream: %s.\n", advice)
		return nil
	}
	return r.compareClusters([2]string{"muster", "jetstream"}, r.startThreeNodes, func(dir string) (*target, error) {
		return r.startJetStream(program, dir)
	})
}

// compareReleaseCluster compares three nodes with three of an earlier release.
func (r *runner) compareReleaseCluster(program string) error {
	return r.compareClusters(builds, r.startThreeNodes, func(dir string) (*target, error) {
		r.place.program = program
		defer func() { r.place.program = "" }()
		return r.startThreeNodes(dir)
	})
}

func (r *runner) startThreeNodes(dir string) (*target, error) {
	r.data = dir
	defer func() { r.data = "" }()
	p, err := r.startProcesses(3, 0)
	if err != nil {
		return nil, err
	}
	if _, err := p.awaitEvenLeaders(time.Minute); err != nil {
		p.stop()
		return nil, err
	}
	return p.target(), nil
}

// compareClusters sends messages to rooms of ten on two clusters by turns: at their peaks, and then at replicatedLoad.
// All servers share one CPU core.
func (r *runner) compareClusters(names [2]string, start ...func(dir string) (*target, error)) error {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	root, err := os.MkdirTemp("", "muster-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)
	p := pair{r.opt.Scenario, names, func(side int) (*target, error) {
		dir, err := os.MkdirTemp(root, "")
		if err != nil {
			return nil, err
		}
		return start[side](dir)
	}}
	clients := r.conns(latencyClients)
	return r.withLatencyRooms(p, clients, func(groups [2]*messengers) error {
		groups[0].window = min(saturatingWindow, clients/2)
		groups[1].window = groups[0].window
		peak, err := r.compareClustersAt(p, "three nodes, peak", groups, 0)
		if err != nil {
			return err
		}
		perSecond := peak[1].median(latencyTurn.perSecond) * replicatedLoad / 100
		_, err = r.compareClustersAt(p, fmt.Sprintf("three nodes, %d %% load", replicatedLoad), groups, perSecond)
		return err
	})
}

// compareClustersAt reports both sides at one rate, and the median ratios of the first side to the second.
func (r *runner) compareClustersAt(
	p pair, run string, groups [2]*messengers, perSecond float64,
) ([2]latencySide, error) {
	res := newResult(p.scenario, run)
	sides, err := r.alternateTurns(res, p.names, groups, perSecond)
	if err != nil {
		return sides, r.done(res, err)
	}
	putRatio := func(name string, value func(latencyTurn) float64) {
		ratio := func(round int) float64 { return value(sides[0].turns[round]) / value(sides[1].turns[round]) }
		res.set(fmt.Sprintf("%s_of_%s_to_%s", name, p.names[0], p.names[1]), medianOver(r.rounds(), ratio))
	}
	putRatio("cpu", latencyTurn.microsEach)
	putRatio("p50", func(t latencyTurn) float64 { return t.p50 })
	putRatio("rss", func(t latencyTurn) float64 { return t.rss })
	return sides, r.done(res, nil)
}
