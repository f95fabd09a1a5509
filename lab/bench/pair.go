//go:build linux

package bench

import (
	"bytes"
	"fmt"
)

// pair is two servers that do the same work in turns: this build of Muster, and what it is compared with.
type pair struct {
	scenario string
	names    [2]string // the prefixes of their values
	start    func(side int) (*target, error)
}

// ratioName is the key of the first side's work per CPU second, divided by that of the second.
func (p pair) ratioName() string { return p.names[0] + "_times_" + p.names[1] }

// byTurns compares the sides of a pair. turn returns a cost, and the number of operations that it was for.
func (r *runner) byTurns(p pair, run, unit string, turn func(side int) (cost, float64, error)) (*Result, error) {
	res := newResult(p.scenario, run)
	c, err := r.compare(p.names, turn)
	if err != nil {
		return res, err
	}
	for side, name := range p.names {
		total := c.total(side)
		res.set(fmt.Sprintf("%s_%s_per_core_s", name, unit), total.work/total.cpu.Seconds())
		res.set(fmt.Sprintf("%s_%s_per_s", name, unit), total.work/total.wall.Seconds())
		res.set(name+"_server_cpu_%", 100*total.cpu.Seconds()/total.wall.Seconds())
		res.set(name+"_generator_busy_%", 100*total.busy())
	}
	c.putRatio(res, p.ratioName(), 1)
	return res, nil
}

var busyName = []byte(`"name":"BUSY"`)

// repeatWhenBusy calls repeat for each command that is rejected with BUSY, instead of failing the run. A workload at
// full speed keeps the server's queue full, so on a slow host the server may shed some of it.
func (f *fleet) repeatWhenBusy(repeat func(*member)) {
	for _, m := range f.members {
		next := m.line
		m.line = func(from *client, text []byte) {
			if m.ready && !bytes.HasPrefix(text, pushPrefix) && bytes.Contains(text, busyName) {
				repeat(m)
				return
			}
			next(from, text)
		}
	}
}
