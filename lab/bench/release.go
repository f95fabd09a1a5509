//go:build linux

package bench

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"
)

// builds are what `bench release` compares.
var builds = [2]string{"this", "release"}

// release compares the CPU time and memory of this build with those of an earlier release.
func (r *runner) release() error {
	program, err := findProgram(r.opt.Release, "muster-release")
	if err != nil {
		return fmt.Errorf("%w: run `make release-binary`, or give the path of an earlier build with --release", err)
	}
	p := pair{"release", builds, func(side int) (*target, error) {
		defer func() { r.place.program = "" }()
		r.place.program = [2]string{"", program}[side]
		return r.server()
	}}
	large, small := talks[0], talks[2]
	return r.runParts(
		part{"watch", func() error {
			return r.withRings(p, func(rings [2]*ring) error { return r.reportFullSpeed(r.compareLossless(p, rings)) })
		}},
		part{"churn", func() error { return r.reportFullSpeed(r.compareChurn(p)) }},
		part{"memory", func() error { return r.done(r.compareMemory(p)) }},
		part{"large", func() error { return r.reportFullSpeed(r.compareTalk(p, large)) }},
		part{"small", func() error { return r.reportFullSpeed(r.compareTalk(p, small)) }},
		part{"latency", func() error { return r.withLatencyRooms(p, r.conns(latencyClients), r.compareLoads) }},
		part{"join", func() error { return r.reportFullSpeed(r.compareJoins(p)) }},
		part{"change", func() error { return r.reportFullSpeed(r.compareChanges(p)) }},
		part{"model", func() error { return r.compareModels(program) }},
		part{"replicated", func() error { return r.compareReplicated(program) }},
		part{"cluster", func() error { return r.compareReleaseCluster(program) }},
		part{"reconnect", func() error { return r.compareReconnects(program) }},
	)
}

// releaseRatio is the key of a ratio that is above 1 if this build is better.
const releaseRatio = "this_times_release"

func setReleaseGoal(res *Result) { res.atLeast("release", releaseRatio, 1.2, 0.9) }

// reportFullSpeed adds the goals of a comparison at full speed. Its ratio stands for capacity only if the servers were
// saturated and the generator was not.
func (r *runner) reportFullSpeed(res *Result, err error) error {
	if err == nil {
		setReleaseGoal(res)
		for _, name := range builds {
			res.atLeast("saturated", name+"_server_cpu_%", 90, 75)
			res.atMost("saturated", name+"_generator_busy_%", 80, 95)
		}
	}
	return r.done(res, err)
}

// compareLoads measures delivery latency at full speed, and then at each of latencyLoads of the release's peak.
func (r *runner) compareLoads(groups [2]*messengers) error {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	measure := func(run string, perSecond float64) ([2]latencySide, error) {
		res := newResult("release", "rooms of 10, "+run)
		sides, err := r.alternateTurns(res, builds, groups, perSecond)
		return sides, r.done(res, err)
	}
	sides, err := measure("full speed", 0)
	if err != nil {
		return err
	}
	peak := sides[1].median(latencyTurn.perSecond)
	for _, load := range latencyLoads {
		if _, err := measure(fmt.Sprintf("%d %% load", load), peak*float64(load)/100); err != nil {
			return err
		}
	}
	return nil
}

// compareMemory measures idle users. It runs one round, because each turn waits until the server has returned its free
// memory to the system.
func (r *runner) compareMemory(p pair) (*Result, error) {
	n := r.conns(5000)
	watches := min(idleWatches, n-1)
	res := newResult("release", fmt.Sprintf("%d idle users, each watching %d", n, watches))
	var rss [2]float64
	for side, name := range builds {
		_, more, err := r.connectTurn(p, side, n, watches, true)
		if err == nil && more.rss <= 0 {
			err = errors.New("its memory did not grow; increase --conns")
		}
		if err != nil {
			return res, fmt.Errorf("%s: %w", name, err)
		}
		putMemory(res, name, more, n)
		rss[side] = float64(more.rss)
	}
	res.set(releaseRatio, rss[1]/rss[0])
	setReleaseGoal(res)
	return res, nil
}

// compareModels starts a new cluster for each turn, because one process cannot hold the players of two.
func (r *runner) compareModels(release string) error {
	defer func() { r.place.program = "" }()
	c, err := r.compare(builds, func(side int) (cost, float64, error) {
		r.place.program = [2]string{"", release}[side]
		return r.modelTurn()
	})
	return r.reportBuilds("simulated game", "second", c, err)
}

func (r *runner) reportBuilds(run, unit string, c comparison, err error) error {
	res := newResult("release", run)
	if err == nil {
		for side, name := range builds {
			total := c.total(side)
			res.set(name+"_cpu_per_"+unit+"_µs", total.microsEach())
			res.set(name+"_"+unit+"s_per_s", total.work/total.wall.Seconds())
		}
		c.putRatio(res, "cpu_of_this_to_release", 0)
	}
	return r.done(res, err)
}

// modelTurn plays the game of `bench lobby --part model` on a new cluster, and returns for how many seconds.
func (r *runner) modelTurn() (c cost, seconds float64, err error) {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	given := r.opt
	defer func() { r.opt = given }()
	r.opt.Serve = slices.Concat(lobbyFlags, given.Serve)
	err = r.inCluster(func(h *hall) error {
		s, err := h.newShare(0, min(r.conns(shareMost), shareMost))
		if s.callers != nil {
			defer s.e.close()
		}
		if err == nil {
			_, err = s.run(2 * time.Second) // the servers are still busy with seating everybody
		}
		if err == nil {
			c, err = s.run(r.turnLength(time.Minute))
		}
		return err
	})
	return c, c.wall.Seconds(), err
}

// compareReplicated stores messages at full speed on a cluster of each build.
func (r *runner) compareReplicated(release string) error {
	defer func() { r.place.program = "" }()
	d := r.turnLength(25 * time.Second)
	return r.withPosters(func(this *posters) error {
		if _, err := this.run(time.Second, 0); err != nil { // the servers would close unused connections
			return err
		}
		r.place.program = release
		return r.withPosters(func(released *posters) error {
			if _, err := released.run(time.Second, 0); err != nil {
				return err
			}
			c, err := r.compare(builds, func(side int) (cost, float64, error) {
				p := [2]*posters{this, released}[side]
				if _, err := p.run(d/4, 0); err != nil { // the other cluster finishes its compactions meanwhile
					return cost{}, 0, err
				}
				got, err := p.run(d, 0)
				return got.cost, got.work, err
			})
			return r.reportBuilds("a message by HTTP on three replicas", "message", c, err)
		})
	})
}
