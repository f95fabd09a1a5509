package erasurehost

import (
	"bytes"
	"slices"
	"time"

	"muster/actors/erasure"
	"muster/actors/inventory"
	"muster/actors/row"
	"muster/actors/shard"
)

// appSweeper deletes the rows of erased apps, which take turns, at the pace of the sweep for users. It repeats an app's
// pass until one finds nothing. A step begins only when all earlier writes are committed, so it misses no row.
type appSweeper struct {
	host       *Host
	sweeps     []*appSweep
	next       time.Time // of the next step
	committing int       // calls of awaitCommit that still wait
}

// appSweep is the progress of one app in this term.
type appSweep struct {
	app   string
	at    int64     // of its tombstone
	spans []appSpan // still to search in this pass; the first starts at the next row
	found bool      // this pass has found work
}

type appSpan struct {
	row.Range
	own bool // it has no rows of other apps
}

func (s *appSweeper) add(app string, at int64) {
	sweep := &appSweep{app: app, at: at}
	sweep.beginPass()
	s.sweeps = append(s.sweeps, sweep)
}

// beginPass orders the spans so that an index goes before the rows that it leads to.
func (a *appSweep) beginPass() {
	own, shared := inventory.AppSpans(a.app)
	a.found = false
	for _, span := range shared {
		a.spans = append(a.spans, appSpan{span, false})
	}
	for _, span := range slices.Backward(own) {
		a.spans = append(a.spans, appSpan{span, true})
	}
}

func (s *appSweeper) awaitCommit() {
	s.committing++
	s.host.shard.Storage.WhenDurable(func(error) { s.committing-- })
}

// Deadline implements shard.Timer.
func (s *appSweeper) Deadline() (time.Time, bool) {
	return s.next, len(s.sweeps) > 0 && s.committing == 0
}

// Fire implements shard.Timer. It runs one step.
func (s *appSweeper) Fire(now time.Time) {
	st := &s.host.shard.Storage
	s.next = now.Add(stepEvery)
	if len(s.sweeps) == 0 || s.committing > 0 || !st.KeepsUp() {
		return
	}
	sweep, p := *s.sweeps[0], st.NewProposal(nil)
	sweep.spans = slices.Clone(sweep.spans)
	s.search(&sweep, p, now)
	swept := len(sweep.spans) == 0 && !sweep.found
	if swept {
		p.Writes = append(p.Writes, appTombstone(sweep.app, &erasure.AppTombstone{At: sweep.at, Swept: true})...)
	}
	if len(p.Writes) > 0 {
		if _, err := p.Propose(now); err != nil {
			return
		}
		s.awaitCommit()
	}
	s.sweeps = s.sweeps[1:]
	if swept {
		return
	}
	if len(sweep.spans) == 0 {
		sweep.beginPass()
	}
	s.sweeps = append(s.sweeps, &sweep)
}

// search advances a pass by one step, and adds its work to p.
func (s *appSweeper) search(a *appSweep, p *shard.Proposal, now time.Time) {
	for rows := 0; len(a.spans) > 0 && rows < rowsPerStep; rows += rowsPerSeek {
		span := &a.spans[0]
		var resume []byte
		var found []inventory.Row
		s.host.shard.Storage.MustScan(span.Range, func(key, value []byte) bool {
			if span.own || inventory.Identify(key, value).App() == a.app {
				found = append(found, inventory.Identify(bytes.Clone(key), bytes.Clone(value)))
			}
			rows += 1 + len(value)>>9
			if rows >= rowsPerStep {
				resume = append(bytes.Clone(key), 0)
			}
			return resume == nil
		})
		a.found = s.eraseRows(p, found, span.own, now) || a.found
		span.From = resume
		if resume == nil {
			a.spans = a.spans[1:]
		}
	}
}

// eraseRows erases rows, and reports whether any needed work. If they are adjacent, one range deletes a run of them.
func (s *appSweeper) eraseRows(p *shard.Proposal, rows []inventory.Row, adjacent bool, now time.Time) (worked bool) {
	run := -1 // the write that deletes the previous row, if any
	for _, r := range rows {
		outcome := DeleteRow
		if r.Kind != nil && s.host.appHandlers[r.Kind.Place] != nil {
			outcome = s.host.appHandlers[r.Kind.Place](p, r, now)
		}
		worked = worked || outcome != KeepRow
		switch {
		case outcome != DeleteRow:
			run = -1
		case adjacent && run >= 0 && len(p.Writes) == run+1: // what a handler adds must precede the deletion
			p.Writes[run].End = append(slices.Clip(r.Key), 0)
		default:
			run = len(p.Writes)
			p.Writes = append(p.Writes, row.Delete(r.Key))
		}
	}
	return worked
}
