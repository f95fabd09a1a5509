package cluster

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/test/testkit/virtualtime"
)

// exchangePulses delivers the pulses when pings are due.
func (s *script) exchangePulses() {
	if s.pulses == nil || s.now%(200*time.Millisecond) != 0 {
		return
	}
	for _, from := range s.order {
		for _, to := range s.order {
			if from != to && s.hosts[from] != nil && s.hosts[to] != nil && s.pulses(from, to) {
				s.hosts[to].ReceivePulse(from, s.hosts[from].Pulse(to))
			}
		}
	}
}

func (s *script) idle(d time.Duration) { s.run(d, func() bool { return false }) }

// pulsingWriter is like writer, but pulses have replaced the heartbeats.
func pulsingWriter(t *testing.T) (s *script, write func(n int)) {
	s, write = writer(t)
	s.pulses = func(_, _ uint64) bool { return true }
	s.idle(time.Second)
	return s, write
}

// isolateLeader drops everything from and to node 1.
func (s *script) isolateLeader() {
	s.lose = func(m Message) bool { return m.From == 1 || m.To == 1 }
	s.pulses = func(from, to uint64) bool { return from != 1 && to != 1 }
}

func TestHeartbeatsPerSecond(t *testing.T) {
	losePulses := func(from uint64) func(*script) {
		return func(s *script) { s.pulses = func(sender, _ uint64) bool { return sender != from } }
	}
	for _, c := range []struct {
		name    string
		prepare func(s *script)
		writes  int
		want    int // to node 2, and as many responses
	}{
		{name: "idle group", prepare: func(*script) {}, want: 0},
		{name: "group with writes", prepare: func(*script) {}, writes: 100, want: 0},
		{name: "the leader sends no pulses", prepare: losePulses(1), want: 10},
		{name: "a follower sends no pulses", prepare: losePulses(3), want: 10},
		{name: "a follower is gone", prepare: func(s *script) { s.die(3) }, want: 10},
		{name: "peers respond slowly", prepare: func(s *script) { s.hosts[1].Late(maxPulseDelay) }, want: 10},
		{name: "the node is stopping", prepare: func(s *script) { s.hosts[1].stopping = true }, want: 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, write := pulsingWriter(t)
			term := s.open[1]
			c.prepare(s)
			s.idle(5 * time.Second)
			sent := map[raftpb.MessageType]int{}
			s.lose = func(m Message) bool {
				if m.To == 2 || m.From == 2 {
					sent[m.Raft.GetType()]++
				}
				return false
			}
			write(c.writes)
			s.idle(time.Second)
			if sent[raftpb.MsgHeartbeat] != c.want || sent[raftpb.MsgHeartbeatResp] != c.want || s.open[1] != term {
				t.Errorf("sent %v in term %d; want %d heartbeats in term %d", sent, s.open[1], c.want, term)
			}
		})
	}
}

func TestPulsesAnnounceCommitsAndTruncation(t *testing.T) {
	s, write := pulsingWriter(t)
	write(500)
	s.idle(200 * time.Millisecond)
	if applied, last := s.status(2).State.Applied, s.status(1).Last; applied != last || s.kept(2) > 64 {
		t.Errorf("the follower has applied %d of %d entries, and keeps %d", applied, last, s.kept(2))
	}
}

func TestALostAppendIsRepeatedDespitePulses(t *testing.T) {
	s, write := pulsingWriter(t)
	s.lose = func(m Message) bool { return m.To == 3 }
	write(1)
	s.lose = func(Message) bool { return false }
	if !s.levels() {
		t.Error("the follower stays behind")
	}
}

func TestALostReadIsRepeatedDespitePulses(t *testing.T) {
	s, _ := pulsingWriter(t)
	s.lose = func(Message) bool { return true }
	if err := s.hosts[1].Read(0, 1); err != nil {
		t.Fatal(err)
	}
	s.settle()
	s.lose = func(Message) bool { return false }
	if !s.run(time.Second, func() bool { return len(s.hosts[1].groups[1].reads.sent) == 0 }) {
		t.Error("the read is never confirmed")
	}
}

func TestALostTransferEndsDespitePulses(t *testing.T) {
	s, write := pulsingWriter(t)
	s.lose = func(m Message) bool { return m.Raft.GetType() == raftpb.MsgTimeoutNow }
	if err := s.hosts[1].Transfer(0, 2); err != nil {
		t.Fatal(err)
	}
	s.settle()
	before := s.status(1).Commit
	write(1)
	if !s.run(2*time.Second, func() bool { return s.status(1).Commit > before }) {
		t.Error("the write still waits for the transfer")
	}
}

func TestPulsesReportTheFollowersCondition(t *testing.T) {
	s, _ := pulsingWriter(t)
	s.hosts[3].Yield(true)
	s.hosts[2].Refuse("the disk is low")
	s.idle(200 * time.Millisecond)
	if err := s.hosts[1].Transfer(0, 3); !errors.Is(err, ErrNoTarget) {
		t.Errorf("a transfer to a yielding node: %v", err)
	}
	if low := s.hosts[1].groups[1].lowOnSpace; !low[2] || low[3] {
		t.Errorf("low on space: %v", low)
	}
}

func TestTheLeaseCountsFromTheLastPulse(t *testing.T) {
	s, _ := pulsingWriter(t)
	s.isolateLeader()
	if !s.run(silence+10*time.Millisecond, func() bool { return s.open[1] == 0 }) {
		t.Error("the isolated leader still serves")
	}
}

func TestFollowersOfAnotherTermRenewNoLease(t *testing.T) {
	s, _ := pulsingWriter(t)
	s.isolateLeader()
	s.pulses = func(from, _ uint64) bool { return from != 1 }
	s.hosts[2].Suspect(1)
	s.hosts[3].Suspect(1)
	if !s.run(silence+10*time.Millisecond, func() bool { return s.open[1] == 0 }) {
		t.Error("the deposed leader still serves")
	}
}

func TestTheElectionTimeoutCountsFromTheLastPulse(t *testing.T) {
	timeout := func(s *script) time.Duration {
		s.idle(2*time.Second - s.now)
		s.isolateLeader()
		s.run(3*time.Second, func() bool { return s.status(2).Leader != 1 })
		return s.now
	}
	plain, _ := writer(t)
	want := timeout(plain)
	pulsing, _ := pulsingWriter(t)
	if got := timeout(pulsing); got != want {
		t.Errorf("the follower gives up on its leader at %v, and at %v after heartbeats", got, want)
	}
}

func TestADamagedPulseIsIgnored(t *testing.T) {
	s, write := pulsingWriter(t)
	write(1)
	pulse := s.hosts[1].Pulse(2)
	before := s.status(2).Commit
	for size := range pulse {
		s.hosts[2].ReceivePulse(1, pulse[:size])
	}
	s.hosts[2].ReceivePulse(3, pulse)
	if commit := s.status(2).Commit; commit != before {
		t.Errorf("the commit index went from %d to %d", before, commit)
	}
}

// watchedTransport calls sent for each batch of messages.
type watchedTransport struct {
	Transport
	sent func()
}

func (w watchedTransport) Send(to uint64, ms []Message) {
	w.sent()
	w.Transport.Send(to, ms)
}

func TestTicksShareTheWakeupsOfPings(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		var inStep, outOfStep atomic.Int64
		count := func() {
			if time.Duration(time.Now().UnixNano())%(100*time.Millisecond) == 0 {
				inStep.Add(1)
			} else {
				outOfStep.Add(1)
			}
		}
		time.Sleep(37 * time.Millisecond) // virtual time
		newCluster(t, 3, 3, 8, func(cfg *EngineConfig) {
			cfg.Transport = watchedTransport{cfg.Transport, count}
		}).start()
		time.Sleep(3 * time.Second)
		inStep.Store(0)
		outOfStep.Store(0)
		time.Sleep(time.Second)
		if inStep.Load() == 0 || outOfStep.Load() > 0 {
			t.Errorf("%d batches left at multiples of 100 ms, and %d in between", inStep.Load(), outOfStep.Load())
		}
	})
}
