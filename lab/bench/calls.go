//go:build linux

package bench

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"muster/edge/auth"
	"muster/lab/bench/calls"
)

const (
	smallData   = 200 // users and small rooms
	largeData   = 100 * smallData
	costPasses  = 2 // a call's cost is the least of these, so that other calls' delayed work does not count
	worstListed = 10
	// growthFloor is added to both costs of a call, so that the noise of cheap calls is not taken for growth.
	growthFloor = time.Millisecond
)

// calls times every command and route on a small and a large data set.
func (r *runner) calls() error {
	large := calls.Size(max(r.conns(largeData), smallData))
	if r.opt.Part != "archive" && r.opt.Release != "" {
		return errors.New("calls: --release needs --part archive")
	}
	parts := []part{{"all", func() error { return r.compareSizes(large) }}}
	if r.opt.Part != "" {
		measure := func(res *Result) error { return r.measureArchive(res, large) }
		parts = append(parts, part{"archive", func() error { return r.measureBuilds("archive", measure) }})
	}
	return r.runParts(parts...)
}

func (r *runner) compareSizes(size calls.Size) error {
	small, err := r.timeCalls(smallData)
	if err != nil {
		return err
	}
	large, err := r.timeCalls(size)
	if err != nil {
		return err
	}
	return r.reportCalls(small, large)
}

// dataSet is a server with the data of package calls, and a directory for the files of the command line.
type dataSet struct {
	*callMeter
	dir string
}

// withDataSet starts a server, and imports an archive into it.
func (r *runner) withDataSet(size calls.Size, use func(dataSet) error) error {
	dir, err := os.MkdirTemp("", "muster-bench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	archive, err := os.Create(filepath.Join(dir, "data.jsonl"))
	if err != nil {
		return err
	}
	if err := cmp.Or(size.WriteArchive(archive), archive.Close()); err != nil {
		return err
	}
	t, err := r.server(append([]string{"--data", filepath.Join(dir, "data")}, calls.Flags...)...)
	if err != nil {
		return err
	}
	defer t.stop()
	d := dataSet{newCallMeter(r, t), dir}
	if err := d.measureProgram("muster import", "import", archive.Name(), "--api", t.api); err != nil {
		return err
	}
	if err := d.measureProgram("muster export", "export", filepath.Join(dir, "out.jsonl"), "--api", t.api); err != nil {
		return err
	}
	return use(d)
}

func (r *runner) measureArchive(res *Result, size calls.Size) error {
	return r.withDataSet(size, func(d dataSet) error {
		res.set("import_cpu_s", d.costs["muster import"].Seconds())
		res.set("export_cpu_s", d.costs["muster export"].Seconds())
		return nil
	})
}

// timeCalls measures the bystander's waits first, so that they include work that only a first call does.
func (r *runner) timeCalls(size calls.Size) (m *callMeter, _ error) {
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	err := r.withDataSet(size, func(d dataSet) error {
		m = d.callMeter
		player, err := r.newPlayer(m)
		if err != nil {
			return err
		}
		if err := cmp.Or(player.Populate(ctx, size), m.addBystander()); err != nil {
			return err
		}
		for pass := range 1 + costPasses {
			m.watching = pass == 0
			for _, via := range calls.Transports {
				if err := player.Pass(ctx, via); err != nil {
					return err
				}
			}
		}
		if err := d.measureRestores(); err != nil {
			return err
		}
		m.watching = true
		return player.Finish(ctx)
	})
	return m, err
}

func (r *runner) newPlayer(m *callMeter) (*calls.Player, error) {
	now := time.Now()
	claims := auth.Claims{User: "ann", Issued: now, Expires: now.Add(6 * time.Hour), Caps: calls.Caps()}
	token, err := auth.Sign(auth.Secret(r.opt.Key), claims)
	return calls.NewPlayer(calls.Config{
		Clients: "http://" + m.t.addr.String(), API: m.t.api, APIKey: m.t.apiKey, Token: token, NewID: clientID,
		Measure: m.measure,
	}), err
}

func (d dataSet) measureRestores() error {
	backup := filepath.Join(d.dir, "backup")
	for _, call := range [][]string{
		{"muster backup", "backup", backup, "--api", d.t.api},
		{"muster restore", "restore", backup, "--data", filepath.Join(d.dir, "restored")},
		{"muster restore --room", "restore", backup, "--room", "team:5", "--as", "team:copy", "--api", d.t.api},
	} {
		if err := d.measureProgram(call[0], call[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// reportCalls lists the worst calls by each measure. With --json, it lists all.
func (r *runner) reportCalls(small, large *callMeter) error {
	for _, list := range []struct {
		title string
		value func(call string) float64
	}{
		{"CPU with large data, ms", func(call string) float64 { return ms(large.costs[call]) }},
		{"growth of CPU", func(call string) float64 {
			return float64(large.costs[call]+growthFloor) / float64(small.costs[call]+growthFloor)
		}},
		{"wait of another app, ms", func(call string) float64 { return ms(large.waits[call]) }},
		{"CPU during that wait, ms", func(call string) float64 { return ms(large.ahead[call]) }},
	} {
		names := slices.SortedFunc(maps.Keys(large.costs), func(a, b string) int {
			return cmp.Compare(list.value(b), list.value(a))
		})
		res := newResult("calls", list.title)
		for i, call := range names {
			if i < worstListed || r.opt.JSON {
				res.set(call, list.value(call))
			}
		}
		if err := r.done(res, nil); err != nil {
			return err
		}
	}
	return nil
}
