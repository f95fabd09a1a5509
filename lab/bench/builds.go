//go:build linux

package bench

import (
	"cmp"
	"errors"
	"maps"
)

// measureBuilds reports a measurement of this build. With --release, it also reports that build and the ratios. The
// builds take turns, each on new servers, and every value is the median of the rounds.
func (r *runner) measureBuilds(run string, measure func(*Result) error) error {
	if r.opt.Rounds < 0 {
		return errors.New("--rounds must not be negative")
	}
	programs := []string{""}
	if r.opt.Release != "" {
		programs = append(programs, r.opt.Release)
	}
	title := func(side int) string {
		if len(programs) == 1 {
			return run
		}
		return run + ": " + builds[side]
	}
	turns := make([][]*Result, len(programs))
	for round := range cmp.Or(r.opt.Rounds, 1) {
		for i := range programs {
			side := (round + i) % len(programs)
			res := newResult(r.opt.Scenario, title(side))
			r.place.program = programs[side]
			err := measure(res)
			r.place.program = ""
			if err != nil {
				return r.fail(res, err)
			}
			turns[side] = append(turns[side], res)
		}
	}
	var results []*Result
	for _, rounds := range turns {
		results = append(results, medianResult(rounds))
	}
	if len(results) == 2 {
		results = append(results, ratioResult(run+": this / release", results[0], results[1]))
	}
	for _, res := range results {
		if err := r.done(res, nil); err != nil {
			return err
		}
	}
	return nil
}

// fail reports a run that has failed. If it has measured nothing, the error is all there is to show.
func (r *runner) fail(res *Result, err error) error {
	if len(res.Values) == 0 {
		return err
	}
	return r.done(res, err)
}

func medianResult(rounds []*Result) *Result {
	res := newResult(rounds[0].Scenario, rounds[0].Run)
	for _, name := range rounds[0].order {
		res.set(name, medianOver(len(rounds), func(i int) float64 { return rounds[i].Values[name] }))
	}
	for _, round := range rounds {
		maps.Copy(res.Notes, round.Notes)
	}
	return res
}

func ratioResult(run string, this, release *Result) *Result {
	res := newResult(this.Scenario, run)
	for _, name := range this.order {
		if release.Values[name] != 0 {
			res.set(name, this.Values[name]/release.Values[name])
		}
	}
	return res
}
