package capacity

import "testing"

const mib = 1 << 20

// process is a node whose connections reach their size a second after they open, and are measured by a collection.
type process struct {
	budget        Budget
	sample        Sample
	base, perConn int64
	grown         int64 // connections that have their full size
}

func newProcess(limits Limits, base, perConn int64) *process {
	return &process{budget: Budget{Limits: limits}, sample: Sample{Needed: base}, base: base, perConn: perConn}
}

func (p *process) needed() int64 { return p.base + p.grown*p.perConn }

// second offers connections, and returns how many were rejected. Only the budget triggers collections.
func (p *process) second(arrivals int) (rejected int) {
	p.grown = p.sample.Conns
	for range arrivals {
		if p.budget.Admits(p.sample) {
			p.sample.Conns++
		} else {
			rejected++
		}
	}
	if p.budget.Tick(p.sample) {
		p.sample.Needed = p.needed()
		p.sample.Collections++
	}
	return rejected
}

func TestArrivalsStopNearTheLimitAtAnyRate(t *testing.T) {
	for _, limits := range []Limits{{Total: 256 * mib}, {Heap: 256 * mib}, {Total: 64 * mib}} {
		for _, rate := range []int{100, 2_000, 20_000} {
			for _, perConn := range []int64{6 << 10, 20 << 10} {
				p := newProcess(limits, 20*mib, perConn)
				for range 600 {
					p.second(rate)
				}
				used := float64(p.needed()) / float64(limits.Ceiling(p.sample.Conns))
				if !p.budget.Full() || used < 0.9 || used > 0.95 {
					t.Errorf("%+v, %d a second of %d bytes: full is %v at %.2f of the ceiling",
						limits, rate, perConn, p.budget.Full(), used)
				}
			}
		}
	}
}

func TestNobodyIsRejectedWhileThereIsRoom(t *testing.T) {
	p := newProcess(Limits{Total: 1024 * mib}, 100*mib, 8<<10)
	for p.sample.Conns < 45_000 {
		if p.second(2_000) > 0 {
			t.Fatalf("rejected a connection at %d MiB", p.needed()/mib)
		}
	}
}

func TestFullNodeRecoversOnlyWithRoomToSpare(t *testing.T) {
	p := newProcess(Limits{Heap: 256 * mib}, 20*mib, 16<<10)
	for range 120 {
		p.second(500)
	}
	for _, step := range []struct {
		leave int64
		full  bool
	}{{5 * mib / p.perConn, true}, {15 * mib / p.perConn, false}} {
		p.sample.Conns -= step.leave
		for range staleTicks + 2 {
			p.second(0)
		}
		if p.budget.Full() != step.full || p.budget.Admits(p.sample) == step.full {
			t.Errorf("at %d MiB, full is %v", p.needed()/mib, p.budget.Full())
		}
	}
}

func TestLargeCacheNeedsNoRoomForTheCollector(t *testing.T) {
	b := Budget{Limits: Limits{Heap: 4400 * mib}}
	b.Tick(Sample{Needed: 4200 * mib, Buffers: 4096 * mib})
	if b.Full() {
		t.Error("full with 200 MiB of room beside 104 MiB to trace")
	}
}

func TestContainerLimitIncludesSockets(t *testing.T) {
	limits := Limits{Total: 1024 * mib}
	if less := limits.Ceiling(0) - limits.Ceiling(25_600); less != 100*mib {
		t.Errorf("25,600 sockets lower the ceiling by %d bytes", less)
	}
}

func TestFewClientsAreAlwaysAdmitted(t *testing.T) {
	p := newProcess(Limits{Total: 32 * mib}, 30*mib, 8<<10)
	p.second(0)
	if rejected := p.second(200); rejected > 0 || !p.budget.Full() || p.budget.Closed(p.sample.Conns) {
		t.Errorf("rejected %d of 200; full is %v", rejected, p.budget.Full())
	}
	p.second(200)
	if p.sample.Conns != minConns || !p.budget.Closed(p.sample.Conns) {
		t.Errorf("a full node has %d connections, and is not closed", p.sample.Conns)
	}
}
