package hooks

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"muster/actors/link"
)

// A timeout or a 400 can be the fault of an event or of the receiver, and only the first may cause a dead letter. This
// file tells them apart by comparing the failing request with probes, which are requests without events.

const (
	// probeRounds is how often a comparison must have the same result, so that a receiver that fails at random passes.
	probeRounds = 3
	// sizeProbeInterval is the pause after probes have found no limit on the size.
	sizeProbeInterval = 5 * time.Minute
	// timeoutsBeforeProbes is how often a single event times out before it is a suspect.
	timeoutsBeforeProbes = 4
)

// diagnosis collects the evidence about one batch's failures.
type diagnosis struct {
	*Dispatcher
	worker *worker

	nextSizeProbe time.Time

	timeouts  int    // consecutive ones of the first event, sent alone
	contrasts int    // consecutive ones of those that followed an accepted probe
	trials    int    // how many later events have been sent ahead of it
	overtaker uint64 // the seq of the later event that the receiver has accepted since the last timeout, or 0
}

// exceedsLimit reports whether a request has failed because of its size. Some frameworks, such as Django, report that
// with 400. They then accept a small probe, but not one of the request's size.
func (g *diagnosis) exceedsLimit(r request, err error) bool {
	if IsTooLarge(err, len(r.body)) {
		return true
	}
	suspected := statusOf(err) == http.StatusBadRequest && r.events <= smallBatch && len(r.body) > minBodyLimit
	if !suspected || IsBackingOff(err) || time.Now().Before(g.nextSizeProbe) {
		return false
	}
	for range probeRounds {
		if g.send(g.probe(0)) != nil || !isBadRequest(g.send(g.probe(len(r.body)))) {
			g.nextSizeProbe = time.Now().Add(sizeProbeInterval)
			return false
		}
	}
	return true
}

func isBadRequest(err error) bool {
	return statusOf(err) == http.StatusBadRequest && !IsBackingOff(err)
}

// alwaysTimesOut records a failure, and reports whether the request's only event is to blame for it.
func (g *diagnosis) alwaysTimesOut(r request, err error) bool {
	switch {
	case isInconclusive(err):
		return false
	case r.events > 1 || !isTimeout(err):
		g.timeouts, g.contrasts, g.overtaker = 0, 0, 0
		return false
	}
	g.timeouts++
	return g.overtaker != 0
}

// isInconclusive reports whether the receiver has not looked at a request. The backend packages return 409 while they
// are still handling an earlier one, such as one that has timed out.
func isInconclusive(err error) bool { return IsBackingOff(err) || statusOf(err) == http.StatusConflict }

// probeBeforeRetry checks whether the receiver works, if an event keeps timing out.
//
// A receiver whose database hangs still accepts probes, so the proof is that it accepts a later event. That breaks the
// order if it has only just recovered, so these trials become rarer and rarer. Each takes an event from further on, in
// case the next ones time out too.
func (g *diagnosis) probeBeforeRetry(suspect *link.Event) {
	if g.timeouts < timeoutsBeforeProbes || g.overtaker != 0 {
		return
	}
	if err := g.send(g.probe(0)); err != nil {
		if !isInconclusive(err) {
			g.contrasts = 0
		}
		return
	}
	g.contrasts++
	if g.contrasts <= probeRounds<<g.trials {
		return
	}
	later, _, _ := g.worker.feed.source.ReadEvents(g.worker.shard, suspect.Seq, g.trials+1)
	if len(later) == 0 { // it holds up nothing
		return
	}
	g.trials++
	last := later[len(later)-1]
	if r, err := g.worker.encodeRequest([]*link.Event{last}, nil); err == nil && g.send(r) == nil {
		g.overtaker = last.Seq
	}
}

// probe returns a request without events, padded with spaces to a size.
func (g *diagnosis) probe(size int) request {
	body := fmt.Appendf(nil, `{"events":[],"shard":%d}`, g.worker.shard)
	padding := bytes.Repeat([]byte(" "), max(size-len(body), 0))
	return request{id: fmt.Sprintf("probe_%016x", rand.Uint64()), body: append(body, padding...)}
}

func (g *diagnosis) send(r request) error {
	began := time.Now()
	_, err := g.sender.post(g.worker.ctx, r.id, r.body, nil, 0)
	g.metrics.observeRequest(err, time.Since(began))
	return err
}
