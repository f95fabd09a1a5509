//go:build linux

package bench

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"time"
)

// builds are what `bench release` compares.
var builds = [2]string{"this", "release"}

// release compares the CPU time of this build with that of an earlier release.
func (r *runner) release() error {
	program, err := findProgram(r.opt.Release, "muster-release")
	if err != nil {
		return fmt.Errorf("%w: run `make release-binary`, or give the path of an earlier build with --release", err)
	}
	against := func(run, unit string, turn func() (cost, float64, error)) func() error {
		return func() error { return r.compareBuilds(program, run, unit, turn) }
	}
	return r.runParts(
		part{"model", against("simulated game", "second", r.modelTurn)},
		part{"replicated", against("a message by HTTP on three replicas", "message", r.replicatedTurn)},
		part{"reconnect", func() error { return r.compareReconnects(program) }},
	)
}

// compareBuilds runs turn for both builds in each round. The servers that it starts are of that build.
func (r *runner) compareBuilds(program, run, unit string, turn func() (cost, float64, error)) error {
	defer func() { r.place.program = "" }()
	c, err := r.compare(builds, func(side int) (cost, float64, error) {
		r.place.program = [2]string{"", program}[side]
		return turn()
	})
	return r.reportBuilds(run, unit, c, err)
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

// replicatedTurn stores messages at full speed on a new cluster of three nodes.
func (r *runner) replicatedTurn() (c cost, messages float64, err error) {
	err = r.withProcesses(cmp.Or(r.opt.Cores, 3), 0, func(p *processes) error {
		posters, err := r.newPosters(p)
		if err != nil {
			return err
		}
		defer posters.close()
		d := r.turnLength(25 * time.Second)
		if _, err = posters.run(d/4, 0); err != nil {
			return err
		}
		got, err := posters.run(d, 0)
		c, messages = got.cost, got.work
		return err
	})
	return c, messages, err
}
