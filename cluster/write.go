package cluster

import (
	"errors"
	"fmt"
	"time"

	"muster/persistence"
)

// diskPatience is how long the loop waits for the disk. Most writes are done by then, and what came meanwhile shares
// the next one. When a disk takes longer, the loop goes on with all that needs none: heartbeats, answers to pings,
// reads.
const diskPatience = 20 * time.Millisecond

// errDied ends the engine as a crash would, for a test.
var errDied = errors.New("cluster: a failpoint")

// write is a turn that the disk is busy with.
type write struct {
	turn *Turn
	rows []*persistence.Staged // of its Ingests
}

// disk does the writes of one turn after the other.
func (e *Engine) disk() {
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
		if e.fails(MidSnapshotIngest) {
			return errDied
		}
	}
	if len(t.Updates) == 0 {
		return nil
	}
	if t.Sync && e.fails(BeforeAppend) {
		return errDied
	}
	begun := time.Now()
	if err := e.cfg.Store.Write(t.Updates, t.Sync); err != nil {
		return err
	}
	if now := time.Now(); t.Sync {
		e.pace.synced(now, now.Sub(begun))
	}
	if t.Sync && e.fails(AfterAppendBeforeSend) {
		return errDied
	}
	return nil
}

// turn does what the host wants, in the order that Turn says. While the disk is busy it does what needs none.
func (e *Engine) turn() {
	if e.writing != nil {
		select {
		case err := <-e.written:
			e.wrote(err)
		default:
			e.runWithoutDisk()
			return
		}
	}
	if e.dead || !e.host.Busy() {
		return
	}
	t := e.host.Turn()
	e.tell(t.Closed)
	e.send(t.Before)
	rows, err := e.received(t.Ingests)
	e.writing = &write{turn: t, rows: rows}
	if err != nil || len(t.Ingests)+len(t.Updates) == 0 {
		e.wrote(err)
		return
	}
	if t.Sync {
		e.nextSync = time.Since(e.start) + e.cfg.Window
	}
	e.begun.Store(time.Now().UnixNano())
	e.writes <- e.writing
	e.patience.Reset(diskPatience)
	select {
	case err := <-e.written:
		e.wrote(err)
	case <-e.patience.C:
	}
}

// runWithoutDisk does what needs no disk.
func (e *Engine) runWithoutDisk() {
	t := e.host.Meanwhile()
	e.tell(t.Closed)
	e.send(t.Before)
	e.tell(t.Events)
}

// wrote goes on with a turn when the disk is done with it.
func (e *Engine) wrote(err error) {
	t := e.writing.turn
	e.writing = nil
	e.begun.Store(0)
	if err != nil {
		e.fatal(err)
		return
	}
	e.host.Wrote(t)
	e.send(t.After)
	if len(t.Events) > 0 && e.die(AfterCommitBeforeAck) {
		return
	}
	e.tell(t.Events)
}

// received are the rows of snapshots that the host takes.
func (e *Engine) received(ins []Ingest) (rows []*persistence.Staged, err error) {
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

// holdingFactor is how many times as long a write may take that waits for others.
const holdingFactor = 10

// writeTime is for how long the disk has been busy with the write under way.
func (e *Engine) writeTime() time.Duration {
	if begun := e.begun.Load(); begun != 0 {
		return time.Since(time.Unix(0, begun))
	}
	return 0
}

// hangs says that the disk has been busy with one write for so long that it may never end.
func (e *Engine) hangs() bool {
	if e.cfg.Store.Holding() {
		return e.writeTime() > holdingFactor*e.cfg.Hang
	}
	return e.writeTime() > e.cfg.Hang
}

// Behind says that the disk does not keep up: what is new should be refused for now, so that what was taken is soon
// done.
func (e *Engine) Behind() bool { return e.behind.Load() || e.writeTime() > stalled }

// watch asks the store, beside the loop: it may have to wait for the disk.
func (e *Engine) watch() {
	ticker := time.NewTicker(e.cfg.Tick)
	defer ticker.Stop()
	for spares := false; ; {
		select {
		case <-ticker.C:
			behind, far := e.cfg.Store.Behind()
			e.behind.Store(behind)
			if far = far || e.diskFull.Load(); far != spares {
				spares = far
				e.post(func() { e.host.SpareDisk(far) })
			}
		case <-e.over:
			return
		}
	}
}

func (e *Engine) fatal(err error) {
	e.dead = true
	if errors.Is(err, errDied) {
		return
	}
	e.log.Error("the store failed", "error", err)
	e.cfg.Fatal(err)
}
