//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

const (
	latencyRoomSize  = 10
	latencyClients   = 2000
	tlsClients       = 4000
	fullSpeedWindow  = 200             // messages in flight at full speed
	saturatingWindow = 1000            // at which both servers reach a higher rate, but take hundreds of ms
	latencyDuration  = 7 * time.Second // for each server and load, divided among the rounds
)

// latencyLoads are the offered rates, in percent of the other server's peak.
var latencyLoads = []int{10, 25, 50, 75}

// latency measures the delivery of messages at fixed rates below the peak.
func (r *runner) latency() error {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	r.place.program = r.opt.Release
	var panels []plotPanel
	compare := func(title string, clients int) error {
		clients = r.conns(clients)
		err := r.withLatencyRooms(r.peers(), clients, func(groups [2]*messengers) error {
			points, err := r.compareLatency(title, clients, groups)
			panels = append(panels, plotPanel{title, points})
			return err
		})
		if err != nil || r.opt.Plot == "" {
			return err
		}
		return writePlot(r.opt.Plot, panels)
	}
	if r.opt.Plot != "" && !slices.Contains([]string{"", "rooms", "tls"}, r.opt.Part) {
		return errors.New("latency: --plot needs the part rooms or tls")
	}
	return r.runParts(
		part{"rooms", func() error { return compare("without TLS", latencyClients) }},
		part{"tls", func() error { return r.withTLS(func() error { return compare("with TLS", tlsClients) }) }},
		part{"tls-memory", func() error { return r.withTLS(r.compareTLSMemory) }},
		part{"replicas", r.measureReplicas},
		part{"jetstream", r.compareJetStream},
	)
}

// chooseLimits keeps the default rate limits, unless there are too few clients to reach the peak within them.
func (r *runner) chooseLimits(clients int) { r.defaultLimits = clients >= latencyClients }

// latencyTurn is what one server did in one round. Its work is the number of messages that arrived.
type latencyTurn struct {
	sample
	p50, p99 float64 // ms
	rss      float64 // MB, at the end of the turn
	rejected int
}

// latencySide collects the turns of one server at one load.
type latencySide struct {
	turns []latencyTurn
	late  *hdrhistogram.Histogram
}

func (s latencySide) median(value func(latencyTurn) float64) float64 {
	return medianOver(len(s.turns), func(round int) float64 { return value(s.turns[round]) })
}

func medianOver(n int, value func(i int) float64) float64 {
	values := make([]float64, n)
	for i := range values {
		values[i] = value(i)
	}
	slices.Sort(values)
	return (values[(n-1)/2] + values[n/2]) / 2
}

func (t latencyTurn) perSecond() float64 { return t.work / t.wall.Seconds() }

// put reports the medians over the rounds, with names that begin with prefix.
func (s latencySide) put(res *Result, prefix string) {
	put := func(name string, value func(latencyTurn) float64) { res.set(prefix+name, s.median(value)) }
	put("messages_per_s", latencyTurn.perSecond)
	put("p50_ms", func(t latencyTurn) float64 { return t.p50 })
	put("p99_ms", func(t latencyTurn) float64 { return t.p99 })
	put("cpu_per_message_µs", latencyTurn.microsEach)
	put("rss_MB", func(t latencyTurn) float64 { return t.rss })
	rejected := 0
	for _, t := range s.turns {
		rejected += t.rejected
	}
	res.set(prefix+"rejected", float64(rejected))
	put("generator_busy_%", func(t latencyTurn) float64 { return 100 * t.busy() })
	if s.late.TotalCount() == 0 { // full speed has no schedule
		put("messages_per_core_s", func(t latencyTurn) float64 { return t.work / t.cpu.Seconds() })
		return
	}
	res.set(prefix+"generator_late_p50_ms", quantileMillis(s.late, 50))
	res.set(prefix+"generator_late_p99_ms", quantileMillis(s.late, 99))
}

// runLatencyTurn sends perSecond messages a second for one turn, or as many as the server takes if that is 0.
func (r *runner) runLatencyTurn(g *messengers, perSecond float64, side *latencySide) error {
	e, d := g.f.e, r.turnLength(latencyDuration)
	if side.late == nil {
		side.late = newDelays()
	}
	g.latency.Reset()
	cpu, begin := g.f.t.cpu(), e.now()
	c, err := r.measured(g.f, func() error {
		if perSecond > 0 {
			return e.offer(r.ctx, d, side.late, feed{perSecond, g.send})
		}
		g.resolved = func() { g.send(e.now()) }
		for range cmp.Or(g.window, min(fullSpeedWindow, len(g.clients)/g.size)) {
			g.resolved()
		}
		e.idle(d)
		g.resolved = nil
		return r.ctx.Err()
	})
	if err != nil {
		return err
	}
	if !e.until(30*time.Second, g.settled) {
		err = fmt.Errorf("%d messages did not arrive, and %d got no reply", g.open, g.unanswered)
	}
	awaitIdleServer(g.f)
	c.cpu = g.f.t.cpu() - cpu
	o := g.scheduledIn(period{begin, e.now()})
	side.turns = append(side.turns, latencyTurn{
		sample{c, float64(len(o.latencies))}, quantileMillis(g.latency, 50), quantileMillis(g.latency, 99),
		float64(g.f.t.resident()) / 1e6, o.failures["BUSY"],
	})
	delete(o.failures, "BUSY")
	if len(o.failures) > 0 {
		err = fmt.Errorf("messages failed: %v", o.failures)
	} else if len(o.latencies) == 0 {
		err = fmt.Errorf("no message arrived in %v; increase --duration", d)
	}
	return errors.Join(err, g.lastLoss, g.f.err(), g.verify())
}

// awaitIdleServer gives a server up to a second for the work that a turn has left behind, such as compactions. That
// work is part of the turn's cost, and must not delay the other server, which shares the core.
func awaitIdleServer(f *fleet) {
	const step = 50 * time.Millisecond
	for range time.Second / step {
		before := f.t.cpu()
		f.e.idle(step)
		if f.t.cpu()-before < step/5 {
			return
		}
	}
}

// connectLatencyRooms connects the clients, and warms the server up with a turn that does not count.
func (r *runner) connectLatencyRooms(e *engine, t *target, clients int) (*messengers, error) {
	g := newMessengers(newFleetOn(e, t, r.opt), 0, latencyRoomSize)
	if err := g.addClients(r, clients, nil); err != nil {
		return nil, err
	}
	return g, r.runLatencyTurn(g, 0, &latencySide{})
}

// withLatencyRooms calls run with the same rooms on each server of a pair.
func (r *runner) withLatencyRooms(p pair, clients int, run func([2]*messengers) error) error {
	r.chooseLimits(clients)
	e, err := newEngine() // one for both servers, so that the idle one's pings are answered
	if err != nil {
		return err
	}
	defer e.close()
	var groups [2]*messengers
	for i, name := range p.names {
		t, err := p.start(i)
		if err != nil {
			return err
		}
		defer t.stop()
		if groups[i], err = r.connectLatencyRooms(e, t, clients); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return run(groups)
}

// compareLatency runs Muster and Centrifugo by turns, first at full speed and then at each of latencyLoads.
func (r *runner) compareLatency(title string, clients int, groups [2]*messengers) ([]plotPoint, error) {
	run := fmt.Sprintf("%d clients %s", clients, title)
	sides, err := r.compareFullSpeed(run+", full speed", groups, 0)
	if err != nil {
		return nil, err
	}
	peak := sides[1].median(latencyTurn.perSecond)
	var points []plotPoint
	for _, load := range latencyLoads {
		res := newResult("latency", fmt.Sprintf("%s, %d %% load", run, load))
		sides, err := r.alternateTurns(res, servers, groups, peak*float64(load)/100)
		if err == nil {
			putLatencyGap(res, sides, title, load)
			points = append(points, newPlotPoint(load, res))
		}
		if err := r.done(res, err); err != nil {
			return nil, err
		}
	}
	window := min(saturatingWindow, clients/2)
	_, err = r.compareFullSpeed(fmt.Sprintf("%s, %d messages in flight", run, window), groups, window)
	return points, err
}

// compareFullSpeed keeps a number of messages in flight, or fullSpeedWindow if that is 0.
func (r *runner) compareFullSpeed(run string, groups [2]*messengers, window int) ([2]latencySide, error) {
	groups[0].window, groups[1].window = window, window
	res := newResult("latency", run)
	sides, err := r.alternateTurns(res, servers, groups, 0)
	if err == nil {
		res.set("muster_times_centrifugo", medianOver(r.rounds(), func(round int) float64 {
			return sides[1].turns[round].microsEach() / sides[0].turns[round].microsEach()
		}))
		if r.certificate != nil {
			res.atLeast(run, "muster_times_centrifugo", 1.5, 1)
		}
	}
	return sides, r.done(res, err)
}

// alternateTurns runs all rounds at one rate, and reports each server's figures.
func (r *runner) alternateTurns(
	res *Result, names [2]string, groups [2]*messengers, perSecond float64,
) ([2]latencySide, error) {
	var sides [2]latencySide
	for n, i := range r.turnOrder() {
		r.bar.Show(res.Run, float64(n), float64(2*r.rounds()))
		if err := r.runLatencyTurn(groups[i], perSecond, &sides[i]); err != nil {
			return sides, fmt.Errorf("%s: %w", names[i], err)
		}
		t := sides[i].turns[n/2]
		r.logf("%s: %-10s %6.0f/s  p50 %6.2f ms  p99 %6.2f ms  %4.0f µs of CPU each",
			res.Run, names[i], t.perSecond(), t.p50, t.p99, t.microsEach())
	}
	if perSecond > 0 {
		res.set("offered_per_s", perSecond)
	}
	for i, name := range names {
		sides[i].put(res, name+"_")
	}
	return sides, nil
}

// putLatencyGap reports by how much Muster's latency exceeds Centrifugo's in the same round.
func putLatencyGap(res *Result, sides [2]latencySide, title string, load int) {
	const p50, p99 = "p50_beyond_centrifugo_ms", "p99_beyond_centrifugo_ms"
	muster, peer := sides[0].turns, sides[1].turns
	res.set(p50, medianOver(len(muster), func(i int) float64 { return muster[i].p50 - peer[i].p50 }))
	res.set(p99, medianOver(len(muster), func(i int) float64 { return muster[i].p99 - peer[i].p99 }))
	switch id := fmt.Sprintf("%d %% %s", load, title); load {
	case 10:
		res.atMost(id, p50, 1.5, 4)
	case 25:
		res.atMost(id, p50, 1.5, 4)
		res.atMost(id, p99, 5, 20)
	case 50:
		res.atMost(id, p50, 4, 10)
	}
}

// compareTLSMemory measures what an idle TLS connection adds to each server's memory.
func (r *runner) compareTLSMemory() error {
	r.defaultLimits = false // the clients connect faster than --admit-new allows
	n := r.conns(5000)
	res := newResult("latency", fmt.Sprintf("%d idle TLS connections", n))
	var more [2]usage
	for i, name := range servers {
		var err error
		if _, more[i], err = r.connectTurn(r.peers(), i, n, 0, true); err != nil {
			return r.done(res, fmt.Errorf("%s: %w", name, err))
		}
		res.set(name+"_rss_per_connection_KB", float64(more[i].rss)/1024/float64(n))
		res.set(name+"_live_heap_per_connection_KB", float64(more[i].heap)/1024/float64(n))
	}
	if more[1].rss <= 0 || more[1].heap <= 0 {
		return r.done(res, errors.New("the memory of Centrifugo did not grow; increase --conns"))
	}
	res.set("rss_of_muster_to_centrifugo", float64(more[0].rss)/float64(more[1].rss))
	res.set("live_heap_of_muster_to_centrifugo", float64(more[0].heap)/float64(more[1].heap))
	res.atMost("idle TLS", "rss_of_muster_to_centrifugo", 0.35, 0.6)
	return r.done(res, nil)
}

// measureReplicas measures a cluster at full speed, and then at a quarter of that.
func (r *runner) measureReplicas() error {
	clients, nodes := r.conns(latencyClients), cmp.Or(r.opt.Cores, 3)
	r.chooseLimits(clients)
	return r.withProcesses(nodes, 0, func(p *processes) error {
		e, err := newEngine()
		if err != nil {
			return err
		}
		defer e.close()
		res := newResult("latency", fmt.Sprintf("%d clients on %d nodes, 25 %% load", clients, nodes))
		before, err := p.awaitEvenLeaders(time.Minute)
		if err != nil {
			return err
		}
		g, err := r.connectLatencyRooms(e, p.target(), clients)
		var full, quarter latencySide
		for round := 0; round < r.rounds() && err == nil; round++ {
			r.bar.Show("full speed", float64(round), float64(r.rounds()))
			err = r.runLatencyTurn(g, 0, &full)
		}
		for round := 0; round < r.rounds() && err == nil; round++ {
			r.bar.Show("25 % load", float64(round), float64(r.rounds()))
			err = r.runLatencyTurn(g, full.median(latencyTurn.perSecond)/4, &quarter)
		}
		if after, unread := p.doc(); unread == nil {
			res.set("leader_changes", float64(after.sumTerms()-before.sumTerms()))
		}
		if err == nil {
			full.put(res, "full_speed_")
			quarter.put(res, "")
			res.atMost("three replicas", "p50_ms", 3, 8)
		}
		return r.done(res, err)
	})
}

func newPlotPoint(load int, res *Result) plotPoint {
	p := plotPoint{load: load, perSecond: res.Values["offered_per_s"]}
	for i, name := range servers {
		p.p50[i], p.p99[i] = res.Values[name+"_p50_ms"], res.Values[name+"_p99_ms"]
	}
	return p
}
