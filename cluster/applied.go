package cluster

import "time"

// applyPatience is how long AwaitApplied waits: an entry may never be committed.
const applyPatience = time.Second

// Settle comes before Stop, and leaves nothing in the logs alone: a backup of the directory has only the rows. The node
// takes no more entries, and tells how far its own are committed, as its followers may be stopping too.
func (e *Engine) Settle() {
	e.post(func() {
		e.host.stopping = true
		e.host.Tick()
	})
	e.AwaitApplied()
}

// AwaitApplied returns when the rows show what the logs hold now. A follower hears that an entry is committed with the
// next one, or with a heartbeat.
func (e *Engine) AwaitApplied() {
	last := map[*group]uint64{}
	behind := func() (err error) {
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
	for end := time.Now().Add(applyPatience); e.ask(behind) == ErrBusy && time.Now().Before(end); {
		<-time.After(handOverPoll)
	}
}
