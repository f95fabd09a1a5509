//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/procfs"
)

const (
	scalePerSecond = 100
	scaleDuration  = 10 * time.Second
	scaleWatchers  = 20
	peakKey        = "peak_messages_per_cpu_s"
)

// scale measures bare messages, stored statuses and lobby changes on clusters of several sizes.
func (r *runner) scale() error {
	sizes := []int{3, 6, 9, 12}
	if r.opt.Nodes > 0 {
		sizes = []int{r.opt.Nodes}
	}
	peakOfThree := map[string]float64{} // by program
	for _, nodes := range sizes {
		err := r.measureBuilds(fmt.Sprintf("%d nodes", nodes), func(res *Result) error {
			err := r.withCluster(nodes, nil, func(d *deployment) error { return d.runScale(res) })
			if nodes == 3 {
				peakOfThree[r.place.program] = res.Values[peakKey]
			} else if three := peakOfThree[r.place.program]; three > 0 {
				res.set("peak_against_3_nodes_%", 100*res.Values[peakKey]/three)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// scaleRun is one cluster of scale.
type scaleRun struct {
	*deployment
	res  *Result
	idle float64 // CPU cores
}

func (d *deployment) runScale(res *Result) (err error) {
	s := &scaleRun{deployment: d, res: res}
	clients := d.r.conns(latencyClients)
	chat := newMessengers(s.newFleet(""), 0, latencyRoomSize)
	if err := chat.addClients(d.r, clients, nil); err != nil {
		return err
	}
	if s.idle, err = d.measureIdle(); err != nil {
		return err
	}
	res.set("idle_cpu_per_node_%", 100*s.idle/float64(len(d.nodes)))
	if err := s.measureRate("message", chat.send); err != nil {
		return err
	}
	d.e.until(30*time.Second, chat.settled)
	if err := errors.Join(chat.f.err(), chat.verify()); err != nil {
		return err
	}
	err = errors.Join(s.measurePresence(max(clients/4, 2*scaleWatchers)), s.measureLobbies(clients/4))
	if err != nil {
		return err
	}
	if err := s.settle(); err != nil {
		return err
	}
	return s.measurePeak(chat)
}

// newFleet returns a fleet whose users are in an app of their own.
func (s *scaleRun) newFleet(tenant string) *fleet {
	opt := s.r.opt
	opt.App = tenant
	return newFleetOn(s.e, s.cluster.target(), opt)
}

func (s *scaleRun) measurePresence(users int) error {
	f := s.newFleet("presence")
	ring, err := newRing(f, users, scaleWatchers, false)
	if err != nil {
		return err
	}
	ring.stored = true
	f.repeatWhenBusy(func(m *member) { f.change(m, ring.seq[m.user], ring.stored) })
	if err := f.connect(f.members, 16, time.Minute, nil); err != nil {
		return err
	}
	if err := s.measureRate("status", func(int64) { ring.change(ring.nextUser()) }); err != nil {
		return err
	}
	err = ring.settle(30 * time.Second)
	return cmp.Or(f.err(), err) // a rejected command is the cause of a missing update
}

func (s *scaleRun) measureLobbies(players int) error {
	p, err := addPlayers(s.newFleet("lobbies"), players)
	if err != nil {
		return err
	}
	if err := p.seatAll(); err != nil {
		return err
	}
	if err := s.measureRate("lobby_change", func(int64) { p.changeNext(ignore) }); err != nil {
		return err
	}
	return p.run(0, 0, nil, nil)
}

// measureRate reports the cost of an operation at a fixed rate. Packets and bytes are all that crosses the machine's
// loopback interface, including idle traffic.
func (s *scaleRun) measureRate(operation string, start func(due int64)) error {
	if err := s.settle(); err != nil {
		return err
	}
	length := s.r.duration(scaleDuration)
	s.r.bar.Show(s.res.Run+": "+operation, 0, 1)
	late := newDelays()
	var before, after procfs.NetDevLine
	used, err := s.measure(func() (err error) {
		if before, err = readLoopback(); err != nil {
			return err
		}
		offerErr := s.e.offer(s.r.ctx, length, late, feed{scalePerSecond, start})
		after, err = readLoopback()
		return cmp.Or(offerErr, err)
	})
	if err != nil {
		return err
	}
	n := float64(late.TotalCount())
	s.res.set("cpu_per_"+operation+"_ms", 1000*used.cpuBeyond(s.idle)/n)
	s.res.set("packets_per_"+operation, float64(after.TxPackets-before.TxPackets)/n)
	s.res.set("bytes_per_"+operation, float64(after.TxBytes-before.TxBytes)/n)
	return nil
}

func readLoopback() (procfs.NetDevLine, error) {
	self, err := procfs.Self()
	if err != nil {
		return procfs.NetDevLine{}, err
	}
	devices, err := self.NetDev()
	return devices["lo"], err
}

// measurePeak finds the highest rate at which messages arrive within a second, and divides it by the CPU beyond idle.
func (s *scaleRun) measurePeak(chat *messengers) error {
	step := min(s.r.duration(scaleDuration), 2*time.Second)
	var perCPUSecond, generatorBusy float64
	peak, err := findCapacity(float64(len(chat.clients))/4, func(perSecond, best float64) (float64, error) {
		s.r.bar.Show(fmt.Sprintf("%s: %.0f messages a second", s.res.Run, perSecond), 0, 1)
		// Queues fill first. Otherwise the step would pay for the messages in flight at its end, and not count them.
		if err := s.e.offer(s.r.ctx, step, newDelays(), feed{perSecond, chat.send}); err != nil {
			return 0, err
		}
		begin := s.e.now()
		used, err := s.r.measured(chat.f, func() error {
			return s.e.offer(s.r.ctx, step, newDelays(), feed{perSecond, chat.send})
		})
		p := period{begin, s.e.now()}
		s.e.until(15*time.Second, chat.settled)
		timely := float64(chat.endedIn(p).timely)
		if timely/p.seconds() > best {
			perCPUSecond = timely / used.cpuBeyond(s.idle)
			generatorBusy = used.busy()
		}
		return timely / p.seconds(), err
	})
	s.res.set("peak_messages_per_s", peak)
	s.res.set(peakKey, perCPUSecond)
	s.res.set("generator_busy_at_peak_%", 100*generatorBusy)
	return err
}
