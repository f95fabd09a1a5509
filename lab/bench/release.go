//go:build linux

package bench

import (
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
	return r.runParts(
		part{"model", func() error { return r.compareModels(program) }},
		part{"replicated", func() error { return r.compareReplicated(program) }},
		part{"reconnect", func() error { return r.compareReconnects(program) }},
	)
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
