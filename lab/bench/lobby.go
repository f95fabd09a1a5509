//go:build linux

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"muster/lab/metrics"
)

// lobbyParts are the runs of `bench lobby`, each on a cluster of its own.
var lobbyParts = []struct {
	name string
	run  func(*hall) error
}{
	{"model", (*hall).model}, {"arrivals", (*hall).arrivals}, {"ends", (*hall).ends}, {"storm", (*hall).storm},
	{"lists", (*hall).lists}, {"slow", (*hall).slowReaders}, {"colyseus", nil}, {"leftovers", (*hall).leftovers},
}

// lobbyFlags say what the kinds of lobbies are. Who is in a game is in no other.
var lobbyFlags = []string{
	"--room-defaults", "game:lobby.group=game,game:lobby.listed=true,duel:lobby.group=game",
	"--pools", "duel:max=2",
}

// fullLoad is the number of players for which the rates of all parts are said. With --conns they follow in proportion.
const fullLoad = 20_000

// lobby measures lobbies.
func (r *runner) lobby() error {
	if r.opt.URL != "" {
		return errors.New("lobby: it starts clusters of its own; leave --url out")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	r.opt.Serve = slices.Concat(lobbyFlags, r.opt.Serve)
	var names []string
	for _, part := range lobbyParts {
		if names = append(names, part.name); r.opt.Part != "" && r.opt.Part != part.name {
			continue
		}
		run := func() error { return r.inCluster(part.run) }
		if part.run == nil {
			run = r.colyseus
		}
		if err := run(); err != nil {
			return err
		}
	}
	if len(r.results) == 0 {
		return fmt.Errorf("lobby: --part is one of %s", strings.Join(names, ", "))
	}
	return nil
}

// generatorGC has the players' garbage collected seldom: its pauses would count as the server's.
const generatorGC = 400

// inCluster runs a part on new processes. They have all processors: what is measured is how long players wait, and on
// one processor that is how long five servers wait for each other.
func (r *runner) inCluster(part func(*hall) error) (err error) {
	r.place.everywhere = true
	defer func() { r.place.everywhere = false }()
	if r.data, err = os.MkdirTemp("", "muster-bench-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.data)
	p, err := r.startProcesses(cmp.Or(r.opt.Cores, 3), cmp.Or(r.opt.Edges, 2))
	if err != nil {
		return err
	}
	defer p.stop()
	h := r.newHall(p.target())
	defer h.close()
	h.procs = p
	return part(h)
}

// done ends a run: it has failed if a player has, or if a server has counted a broken invariant.
func (h *hall) done(res *Result, err error) error {
	m, unread := h.counters()
	if broken := metrics.Broken(m); broken > 0 {
		unread = fmt.Errorf("the servers count %v broken invariants", broken)
	}
	return h.r.done(res, cmp.Or(context.Cause(h.ctx), err, unread))
}

// counters are the sums of the cores' metrics.
func (h *hall) counters() (map[string]float64, error) {
	sums := map[string]float64{}
	for _, t := range h.procs.cores {
		m, err := t.metrics()
		if err != nil {
			return nil, err
		}
		for name, n := range m {
			sums[name] += n
		}
	}
	return sums, nil
}
