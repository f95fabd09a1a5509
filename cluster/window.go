package cluster

import "time"

// By default the loop syncs as soon as it has entries, and those that arrive during a sync share the next one. With
// EngineConfig.Window, it also waits until that long after the start of the previous sync.

// applyWindow defers the host's appends until the next sync is allowed.
func (e *Engine) applyWindow() {
	if e.cfg.Window > 0 {
		e.host.DeferAppends(time.Since(e.start) < e.nextSync)
	}
}

// nextDeadline returns when the loop must wake up by itself, counted from its start.
func (e *Engine) nextDeadline() (at time.Duration, ok bool) {
	at, ok = e.host.Deadline()
	if e.host.defersAppends && (!ok || e.nextSync < at) {
		return e.nextSync, true
	}
	return at, ok
}

// DeferAppends keeps the following turns from syncing, until it is called with false. They still send entries to
// followers and apply committed ones.
func (h *Host) DeferAppends(on bool) {
	h.hasDeferred = h.hasDeferred || h.defersAppends && !on
	h.defersAppends = on
}
