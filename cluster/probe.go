package cluster

import (
	"context"
	"time"
)

// quickSyncLife is how long a quick sync answers further probes, so that an idle node syncs no more often than that.
const quickSyncLife = 500 * time.Millisecond

// ProbeLoop returns once the engine's goroutine has handled its earlier inputs.
func (e *Engine) ProbeLoop(ctx context.Context) error {
	return e.probe(ctx, func(done chan struct{}) { close(done) })
}

// ProbeDisk takes as long as this node would take to store an entry. Under load, it shares the sync of other writes.
func (e *Engine) ProbeDisk(ctx context.Context) error {
	return e.probe(ctx, func(done chan struct{}) {
		proven := e.writing == nil && time.Since(e.quickSyncAt) < quickSyncLife
		switch {
		case proven || e.diskFull.Load():
			close(done)
		case len(e.diskProbes) < maxDiskProbes:
			e.diskProbes = append(e.diskProbes, done)
		}
	})
}

// maxDiskProbes bounds the probes that queue behind a hung write. Further ones time out.
const maxDiskProbes = 1024

func (e *Engine) probe(ctx context.Context, start func(done chan struct{})) error {
	done := make(chan struct{})
	e.post(func() { start(done) })
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// hasDiskProbes reports whether probes wait for a sync that could start now.
func (e *Engine) hasDiskProbes() bool { return len(e.diskProbes) > 0 && e.writing == nil }

// attachDiskProbes makes the waiting probes part of a write, unless that would delay applies, which need no sync.
func (e *Engine) attachDiskProbes(w *write) {
	if len(e.diskProbes) == 0 || (len(w.turn.applies) > 0 && !w.turn.Sync) {
		return
	}
	w.turn.Sync = true
	w.probes = e.diskProbes
	e.diskProbes = nil
}

func (e *Engine) finishDiskProbes(w *write) {
	if w.turn.Sync && time.Since(w.began) < diskWait {
		e.quickSyncAt = w.began
	}
	for _, done := range w.probes {
		close(done)
	}
}

// StoreBehind reports whether writes arrive faster than the store can compact them.
func (e *Engine) StoreBehind() bool { return e.behind.Load() || e.cfg.Store.Stalled() }
