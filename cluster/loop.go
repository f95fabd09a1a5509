package cluster

import (
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// run is the engine's goroutine.
func (e *Engine) run() {
	defer close(e.ended)
	defer e.end()
	ticker := time.NewTicker(e.cfg.Tick)
	defer ticker.Stop()
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	go e.disk()
	last := time.Now()
	for late := time.Duration(-1); !e.dead; late = -1 {
		if at, ok := e.nextDeadline(); ok {
			timer.Reset(max(0, at-time.Since(e.start)))
		}
		select {
		case <-e.wake:
		case <-timer.C:
			late = e.due(ticker, &last)
		case <-ticker.C:
			late = e.lateness(&last)
		case err := <-e.written:
			e.wrote(err)
		case <-e.stop:
			return
		}
		e.advance(late)
		for !e.dead && e.findWork() {
			e.turn()
			e.advance(e.due(ticker, &last))
		}
		if e.dead {
			return
		}
		if e.writing != nil || e.host.defersAppends {
			continue
		}
		for group, s := range e.staged { // raft did not want it
			_ = s.Discard()
			delete(e.staged, group)
		}
	}
}

// findWork takes the inbox and reports whether there is something to do.
func (e *Engine) findWork() bool {
	// Go runs the loop as soon as one shard has woken it. The other shards that are ready should share its sync.
	runtime.Gosched()
	took := e.take()
	e.applyWindow()
	return took || e.host.Busy()
}

// due is the lateness of a tick that is due, or -1. Work that never ends must not keep time from passing:
// heartbeats would stop, and leases lapse.
func (e *Engine) due(ticker *time.Ticker, last *time.Time) time.Duration {
	select {
	case <-ticker.C:
		return e.lateness(last)
	default:
		return -1
	}
}

func (e *Engine) lateness(last *time.Time) time.Duration {
	late := max(0, time.Since(*last)-e.cfg.Tick)
	*last = time.Now()
	return late
}

// advance tells the host the time, and if late is not negative that a tick is over.
func (e *Engine) advance(late time.Duration) {
	if e.dead {
		return
	}
	if e.host.Wake(time.Since(e.start)) {
		e.runWithoutDisk()
	}
	if late >= 0 && !e.dead {
		e.tick(late)
	}
}

// tick is one step of Raft's clock. After a stall there is one, not as many as were missed:
// a slow node must not campaign for its own slowness.
func (e *Engine) tick(late time.Duration) {
	if late > stalled {
		e.stalledAt.Store(time.Now().UnixNano())
		e.log.Warn("the Raft loop stalled", "late", late)
	}
	if e.cfg.Transport != nil {
		e.host.Late(e.cfg.Transport.Late())
	}
	e.host.Tick()
	e.ticks++
	if e.ticks%lookEvery == 1 || e.refusal.Load() != nil {
		e.checkSpace()
	}
	e.checkFollowersSpace()
	e.checkClock()
}

// judgeTime is how long a node that starts leaves it to the others to lead when their clocks do not say that its own is right. It begins when
// it meets the first of them: nobody is elected before.
const judgeTime = 2 * time.Second

// checkClock gives leaderships away while the node's time is wrong, and has a node that starts campaign for none before
// it knows.
func (e *Engine) checkClock() {
	why := e.cfg.Clock.Wrong()
	switch was := e.wrong.Load(); {
	case why == "" && was != nil:
		e.wrong.Store(nil)
		e.log.Info("the clock is back in sync")
	case why != "":
		if e.wrong.Swap(&why) == nil {
			e.log.Error("the clock is out of sync; transferring leadership to other nodes", "error", why)
		}
	}
	e.yield()
	if !e.sure {
		e.sure = why == "" && e.cfg.Clock.Judged() || !e.met.IsZero() && time.Since(e.met) > judgeTime
		e.host.HoldBack(!e.sure)
	}
}

// take runs the inbox; true if there was something.
func (e *Engine) take() bool {
	e.mu.Lock()
	inbox := e.inbox
	e.inbox, e.full = e.spare[:0], 0
	e.mu.Unlock()
	for i, f := range inbox {
		if !e.dead {
			f()
		}
		inbox[i] = nil
	}
	e.spare = inbox
	return len(inbox) > 0
}

func (e *Engine) fails(at Failpoint) bool { return e.cfg.Failpoint != nil && e.cfg.Failpoint(at) }

func (e *Engine) die(at Failpoint) bool {
	e.dead = e.dead || e.fails(at)
	return e.dead
}

// send gives each node all its messages at once. A MsgSnap goes with the rows as they are now.
func (e *Engine) send(ms []Message) {
	if len(ms) == 0 || e.cfg.Transport == nil {
		return
	}
	byNode := map[uint64][]Message{}
	for _, m := range ms {
		if m.Raft.GetType() == raftpb.MsgSnap {
			e.sendSnapshot(m)
			continue
		}
		byNode[m.To] = append(byNode[m.To], m)
	}
	for node, ms := range byNode {
		e.cfg.Transport.Send(node, ms)
	}
}

func (e *Engine) sendSnapshot(m Message) {
	sent := func(err error) {
		e.post(func() { e.host.SnapshotSent(m.Group, m.To, err == nil) })
	}
	if e.sending >= maxStreams {
		sent(ErrBusy)
		return
	}
	snap, err := e.cfg.Store.Snapshot(m.Group)
	if err != nil {
		e.log.Error("cannot create a snapshot", "group", m.Group, "error", err)
		sent(err)
		return
	}
	if index := m.Raft.GetSnapshot().GetMetadata().GetIndex(); snap.State.Applied != index {
		panic(fmt.Sprintf("cluster: I2: group %d: snapshot of %d, rows of %d", m.Group, index, snap.State.Applied))
	}
	e.sending++
	e.streams.Add(1)
	e.cfg.Transport.SendSnapshot(m, snap, func(err error) {
		defer e.streams.Done()
		if cerr := snap.Close(); err == nil {
			err = cerr
		}
		if err != nil {
			e.log.Debug("snapshot delivery failed; retrying", "group", m.Group, "node", m.To, "error", err)
		}
		e.post(func() { e.sending-- })
		sent(err)
	})
}

// tell passes events on.
func (e *Engine) tell(events []Event) {
	for _, ev := range events {
		switch ev := ev.(type) {
		case Opened:
			e.log.Debug("shard opened", "shard", ev.Shard, "term", ev.Term, "given", ev.Given)
			if !ev.Given {
				e.failovers.Add(1)
			}
			e.shown(ev.Shard, ev.Term)
			e.opened[ev.Shard] = ev.Term
			e.leading(ev.Shard).Opened(ev.Shard, ev.Term, ev.Generation, ev.At)
		case Closed:
			e.log.Debug("shard closed", "shard", ev.Shard, "term", ev.Term)
			e.shown(ev.Shard, 0)
			delete(e.opened, ev.Shard)
			e.leading(ev.Shard).Closed(ev.Shard, ev.Term)
		case Committed:
			e.leading(ev.Shard).Committed(ev.Shard, ev.Term, ev.Seq, ev.Index)
		case ReadReady:
			done := e.reads[ev.ID]
			delete(e.reads, ev.ID)
			done(ev.Err)
		case LeaderChanged:
			e.log.Debug("group leader changed", "group", ev.Group, "term", ev.Term, "node", ev.Node)
			if v := e.view(ev.Group - 1); v != nil {
				v.leader.Store(&ev)
			}
		case EntriesLost:
			if !e.dead { // one of the groups is enough
				e.fatal(ev.err())
			}
		case Leaving:
			e.tellLeaving(ev)
		case Removed:
			if e.host.groups[ev.Group] == nil { // else the next replica has been created meanwhile
				e.shards.Delete(ev.Group - 1)
			}
			e.log.Info("replica removed", "group", ev.Group, "replica", ev.Replica)
		}
	}
}

func (e *Engine) leading(shard uint32) Leading {
	if shard == MetaShard {
		return e.cfg.Meta
	}
	return e.cfg.Leading
}

func (e *Engine) shown(shard uint32, open uint64) {
	if v := e.view(shard); v != nil {
		v.open.Store(open)
	}
}

// end closes what is open. A crash that a test asked for tells nobody.
func (e *Engine) end() {
	close(e.over)
	if e.writing != nil {
		<-e.written
	}
	close(e.writes)
	if e.cfg.Transport != nil {
		e.cfg.Transport.Stop()
	}
	for id, done := range e.reads {
		delete(e.reads, id)
		done(ErrNotLeader)
	}
	for _, s := range e.staged {
		_ = s.Discard()
	}
	for shard, term := range e.opened {
		e.shown(shard, 0)
		if !e.dead {
			e.leading(shard).Closed(shard, term)
		}
	}
}

// raftLog passes on what raft warns of.
type raftLog struct {
	silentLogger
	log *slog.Logger
}

func (l raftLog) Warning(v ...any)            { l.log.Warn("raft: " + fmt.Sprint(v...)) }
func (l raftLog) Warningf(f string, v ...any) { l.log.Warn("raft: " + fmt.Sprintf(f, v...)) }
func (l raftLog) Error(v ...any)              { l.log.Error("raft: " + fmt.Sprint(v...)) }
func (l raftLog) Errorf(f string, v ...any)   { l.log.Error("raft: " + fmt.Sprintf(f, v...)) }
