package cluster

import "time"

// applyTimeout bounds AwaitApplied, because an entry may never be committed.
const applyTimeout = time.Second

// Settle applies the remaining log entries before Stop, because a backup of the directory contains only the rows. The
// node stops accepting entries and announces its commit indexes, since its followers may be stopping too.
func (e *Engine) Settle() {
	e.post(func() {
		e.host.stopping = true
		e.host.Tick()
	})
	e.AwaitApplied()
}

// AwaitApplied waits, for at most applyTimeout, until every entry that is in the logs now has been applied. A follower
// learns of a commit from the next append or heartbeat.
func (e *Engine) AwaitApplied() {
	last := map[*group]uint64{}
	behind := func() (err error) {
		e.host.applyHeld()
		for _, g := range e.host.order {
			if _, known := last[g]; !known {
				last[g] = g.log.last
			}
			if g.state.Applied < last[g] {
				err = ErrBusy
			}
		}
		return err
	}
	for end := time.Now().Add(applyTimeout); e.call(behind) == ErrBusy && time.Now().Before(end); {
		<-time.After(handOverPoll)
	}
}
