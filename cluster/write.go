package cluster

import (
	"errors"
	"fmt"
	"time"

	"muster/internal/aligned"
	"muster/persistence"
)

// diskWait is how long the loop blocks on a write. Most writes finish by then, and the inputs that arrived meanwhile
// share the next one. If a write takes longer, the loop continues with work that needs no disk: heartbeats, ping
// responses and reads.
const diskWait = 20 * time.Millisecond

// errCrashed stops the engine at a failpoint, as a crash would.
var errCrashed = errors.New("cluster: a failpoint")

// write is a turn that is being written to disk.
type write struct {
	turn *Turn
	rows []*persistence.Staged // the rows for turn.Ingests

	began  time.Time
	probes []chan struct{} // see ProbeDisk
}

// writeLoop is the disk goroutine. It writes one turn at a time.
func (e *Engine) writeLoop() {
	for w := range e.writes {
		e.written <- e.write(w)
	}
}

func (e *Engine) write(w *write) error {
	t := w.turn
	for i, in := range t.Ingests {
		u := in.Update
		if err := e.cfg.Store.Ingest(w.rows[i], u.Hard.GetTerm(), u.Hard.GetVote(), u.State.Replica); err != nil {
			return err
		}
		if e.hitsFailpoint(MidSnapshotIngest) {
			return errCrashed
		}
	}
	if len(t.Updates)+len(w.probes) == 0 {
		return nil
	}
	if t.Sync && e.hitsFailpoint(BeforeAppend) {
		return errCrashed
	}
	if err := e.cfg.Store.Write(t.Updates, t.Sync); err != nil {
		return err
	}
	if t.Sync && e.hitsFailpoint(AfterAppendBeforeSend) {
		return errCrashed
	}
	return nil
}

// runTurn executes the host's next turn in the order that Turn documents. If a write is still in progress, it only does
// the work that needs no disk.
func (e *Engine) runTurn() {
	if e.writing != nil {
		select {
		case err := <-e.written:
			e.finishTurn(err)
		default:
			e.runWithoutDisk()
			return
		}
	}
	if e.dead || (!e.host.Busy() && !e.hasDiskProbes()) {
		return
	}
	t := e.host.Turn()
	e.dispatchEvents(t.Closed)
	e.send(t.Before)
	rows, err := e.takeStaged(t.Ingests)
	e.writing = &write{turn: t, rows: rows, began: time.Now()}
	e.attachDiskProbes(e.writing)
	if err != nil || len(t.Ingests)+len(t.Updates)+len(e.writing.probes) == 0 {
		e.finishTurn(err)
		return
	}
	if t.Sync {
		e.nextSync = time.Since(e.start) + e.cfg.Window
	}
	e.writeStartedAt.Store(time.Now().UnixNano())
	e.writes <- e.writing
	e.diskTimer.Reset(diskWait)
	select {
	case err := <-e.written:
		e.finishTurn(err)
	case <-e.diskTimer.C:
	}
}

// runWithoutDisk does the work that needs no disk.
func (e *Engine) runWithoutDisk() {
	t := e.host.Meanwhile()
	e.dispatchEvents(t.Closed)
	e.send(t.Before)
	e.dispatchEvents(t.Events)
}

// finishTurn completes a turn after its write.
func (e *Engine) finishTurn(err error) {
	w := e.writing
	t := w.turn
	e.writing = nil
	e.writeStartedAt.Store(0)
	if err != nil {
		e.fatal(err)
		return
	}
	e.finishDiskProbes(w)
	e.host.Wrote(t)
	e.send(t.After)
	if len(t.Events) > 0 && e.crashAt(AfterCommitBeforeAck) {
		return
	}
	e.dispatchEvents(t.Events)
}

// takeStaged returns the staged rows of the snapshots that the host has accepted.
func (e *Engine) takeStaged(ins []Ingest) (rows []*persistence.Staged, err error) {
	for _, in := range ins {
		s := e.staged[in.Update.Group]
		delete(e.staged, in.Update.Group)
		if s == nil || s.State.Applied != in.Index || s.State.AppliedTerm != in.Term {
			return nil, fmt.Errorf("cluster: group %d: no received rows for snapshot %d", in.Update.Group, in.Index)
		}
		rows = append(rows, s)
	}
	return rows, nil
}

// holdingFactor multiplies EngineConfig.Hang while the store is deliberately holding writes back.
const holdingFactor = 10

// writeTime returns how long the current write has been running, or 0 if there is none.
func (e *Engine) writeTime() time.Duration {
	if begun := e.writeStartedAt.Load(); begun != 0 {
		return time.Since(time.Unix(0, begun))
	}
	return 0
}

// diskHung reports whether the current write has run for so long that it may never finish.
func (e *Engine) diskHung() bool {
	if e.cfg.Store.Stalled() {
		return e.writeTime() > holdingFactor*e.cfg.Hang
	}
	return e.writeTime() > e.cfg.Hang
}

// Behind reports whether the disk is falling behind. Callers should then reject new work, so that accepted work
// finishes soon.
func (e *Engine) Behind() bool { return e.behind.Load() || e.writeTime() > stallThreshold }

// watchStore polls whether the store is falling behind. It runs outside the loop, because the check may block on the
// disk.
func (e *Engine) watchStore() {
	for spares := false; ; {
		select {
		case <-time.After(aligned.Wait(e.cfg.Tick)):
			behind, far := e.cfg.Store.Behind()
			e.behind.Store(behind)
			if far = far || e.diskFull.Load(); far != spares {
				spares = far
				e.post(func() { e.host.SpareDisk(far) })
			}
		case <-e.loopDone:
			return
		}
	}
}

func (e *Engine) fatal(err error) {
	e.dead = true
	if errors.Is(err, errCrashed) {
		return
	}
	e.log.Error("the store failed", "error", err)
	e.cfg.Fatal(err)
}
