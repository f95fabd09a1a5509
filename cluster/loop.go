package cluster

import (
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/internal/aligned"
)

// run is the engine's goroutine.
func (e *Engine) run() {
	defer close(e.ended)
	defer e.shutDown()
	ticker := time.NewTimer(aligned.Wait(e.cfg.Tick))
	defer ticker.Stop()
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	go e.writeLoop()
	last := time.Now()
	for late := time.Duration(-1); !e.dead; late = -1 {
		if at, ok := e.nextDeadline(); ok {
			timer.Reset(max(0, at-time.Since(e.start)))
		}
		select {
		case <-e.wake:
		case <-timer.C:
			late = e.pollTick(ticker, &last)
		case <-ticker.C:
			late = e.scheduleTick(ticker, &last)
		case err := <-e.written:
			e.finishTurn(err)
		case <-e.stop:
			return
		}
		e.advanceTime(late)
		for !e.dead && e.findWork() {
			e.runTurn()
			e.advanceTime(e.pollTick(ticker, &last))
		}
		if e.dead {
			return
		}
		if e.writing != nil || e.host.defersAppends {
			continue
		}
		for group, s := range e.staged { // raft did not accept these snapshots
			_ = s.Discard()
			delete(e.staged, group)
		}
	}
}

// findWork drains the inbox and reports whether there is work to do.
func (e *Engine) findWork() bool {
	// Go runs the loop as soon as one shard has woken it. The other shards that are ready should share its sync.
	runtime.Gosched()
	took := e.drainInbox()
	e.applyWindow()
	return took || e.host.Busy() || e.hasDiskProbes()
}

// pollTick returns how late a pending tick is, or -1 if none is pending. Ticks must continue under constant load, or
// heartbeats would stop and leases would expire.
func (e *Engine) pollTick(ticker *time.Timer, last *time.Time) time.Duration {
	select {
	case <-ticker.C:
		return e.scheduleTick(ticker, last)
	default:
		return -1
	}
}

// scheduleTick schedules the next tick, and returns how late the current one is.
func (e *Engine) scheduleTick(ticker *time.Timer, last *time.Time) time.Duration {
	ticker.Reset(aligned.Wait(e.cfg.Tick))
	late := max(0, time.Since(*last)-e.cfg.Tick)
	*last = time.Now()
	return late
}

// advanceTime passes the current time to the host. It also runs a tick unless late is negative.
func (e *Engine) advanceTime(late time.Duration) {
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

// tick advances raft's clock by one step. Ticks missed during a stall are skipped, so that a slow node does not start
// an election because of its own slowness.
func (e *Engine) tick(late time.Duration) {
	if late > stallThreshold {
		e.stalledAt.Store(time.Now().UnixNano())
		e.log.Warn("the Raft loop stalled", "late", late)
	}
	if e.cfg.Transport != nil {
		e.host.Late(e.cfg.Transport.Late())
	}
	e.host.Tick()
	e.ticks++
	if e.ticks%spaceCheckTicks == 1 || e.lowSpaceReason.Load() != nil {
		e.checkSpace()
	}
	e.checkFollowersSpace()
	e.checkClock()
}

// clockCheckTimeout is how long a starting node refrains from campaigning if its peers' clocks do not confirm its own.
// It counts from the first connection to a peer, since no election can succeed before that.
const clockCheckTimeout = 2 * time.Second

// checkClock makes the node yield while its time is wrong, and lets a starting node campaign once its clock has been
// checked.
func (e *Engine) checkClock() {
	why := e.cfg.Clock.Wrong()
	switch was := e.clockProblem.Load(); {
	case why == "" && was != nil:
		e.clockProblem.Store(nil)
		e.log.Info("the clock is back in sync")
	case why != "":
		if e.clockProblem.Swap(&why) == nil {
			e.log.Error("the clock is out of sync; transferring leadership to other nodes", "error", why)
		}
	}
	e.updateYield()
	if !e.clockChecked {
		e.clockChecked = why == "" && e.cfg.Clock.IsVerifiable() ||
			!e.firstPeerAt.IsZero() && time.Since(e.firstPeerAt) > clockCheckTimeout
		e.host.HoldBack(!e.clockChecked)
	}
}

// drainInbox runs the posted functions and reports whether there were any.
func (e *Engine) drainInbox() bool {
	e.mu.Lock()
	inbox := e.inbox
	e.inbox, e.inboxBatches = e.spareInbox[:0], 0
	e.mu.Unlock()
	for i, f := range inbox {
		if !e.dead {
			f()
		}
		inbox[i] = nil
	}
	e.spareInbox = inbox
	return len(inbox) > 0
}

func (e *Engine) hitsFailpoint(at Failpoint) bool {
	return e.cfg.Failpoint != nil && e.cfg.Failpoint(at)
}

func (e *Engine) crashAt(at Failpoint) bool {
	e.dead = e.dead || e.hitsFailpoint(at)
	return e.dead
}

// send sends messages in one batch per node. A MsgSnap is sent separately, with a snapshot of the current rows.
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

// dispatchEvents handles the host's events and passes them on to Leading.
func (e *Engine) dispatchEvents(events []Event) {
	for _, ev := range events {
		switch ev := ev.(type) {
		case Opened:
			e.log.Debug("shard opened", "shard", ev.Shard, "term", ev.Term, "given", ev.Given)
			if !ev.Given {
				e.failovers.Add(1)
			}
			e.setOpenTerm(ev.Shard, ev.Term)
			e.opened[ev.Shard] = ev.Term
			e.leading(ev.Shard).Opened(ev.Shard, ev.Term, ev.Generation, ev.At)
		case Closed:
			e.log.Debug("shard closed", "shard", ev.Shard, "term", ev.Term)
			e.setOpenTerm(ev.Shard, 0)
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
			if !e.dead { // report only the first group
				e.fatal(ev.err())
			}
		case Leaving:
			e.notifyLeaving(ev)
		case Removed:
			if e.host.groups[ev.Group] == nil { // otherwise a new replica has been created since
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

func (e *Engine) setOpenTerm(shard uint32, open uint64) {
	if v := e.view(shard); v != nil {
		v.open.Store(open)
	}
}

// shutDown releases the loop's resources and closes the open shards. After a crash, it does not notify Leading.
func (e *Engine) shutDown() {
	close(e.loopDone)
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
		e.setOpenTerm(shard, 0)
		if !e.dead {
			e.leading(shard).Closed(shard, term)
		}
	}
}

// raftLog forwards raft's warnings and errors to slog.
type raftLog struct {
	silentLogger
	log *slog.Logger
}

func (l raftLog) Warning(v ...any)            { l.log.Warn("raft: " + fmt.Sprint(v...)) }
func (l raftLog) Warningf(f string, v ...any) { l.log.Warn("raft: " + fmt.Sprintf(f, v...)) }
func (l raftLog) Error(v ...any)              { l.log.Error("raft: " + fmt.Sprint(v...)) }
func (l raftLog) Errorf(f string, v ...any)   { l.log.Error("raft: " + fmt.Sprintf(f, v...)) }
