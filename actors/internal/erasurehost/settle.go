package erasurehost

import (
	"maps"
	"slices"
	"time"

	"muster/actors/link"
	"muster/actors/shard"
)

const (
	// retractFor is how long a room can take to report a deleted message. Later reports are about later deletions.
	retractFor = 12 * time.Second
	// requestFor is how long a request is remembered after its last repetition.
	requestFor = time.Minute
)

// settleRequest is the progress of a link.Settle. If the shard forgets it, the next repetition starts over.
type settleRequest struct {
	began, asked time.Time
	transfers    uint64 // the last transfer to wait for; valid once started
	started      bool
	pass         uint64 // the value of sweeper.purged to wait for; 0 until the pass is requested
}

func (h *Host) answerQuery(q *shard.Query, now time.Time) bool {
	m := q.Ask.GetSettle()
	if m == nil {
		return false
	}
	r := h.requests[m.Id]
	if r == nil {
		if r = (&settleRequest{began: now}); h.requests == nil {
			h.requests = map[uint64]*settleRequest{}
		}
		h.requests[m.Id] = r
	}
	r.asked = now
	q.Answer.More = !h.settle(r, m.Sweep, now)
	for _, flush := range h.On.Flush {
		flush(now)
	}
	h.shard.Storage.Flush(now)
	q.SendWhenDurable(link.Code_UNAVAILABLE)
	return true
}

// settle advances a request and reports whether it is done.
func (h *Host) settle(r *settleRequest, sweep bool, now time.Time) bool {
	if len(h.apps.sweeps) > 0 {
		return false
	}
	if !r.started {
		retracting := slices.ContainsFunc(h.On.Retracting, func(f func() bool) bool { return f() })
		if retracting && !sweep && now.Sub(r.began) < retractFor || !h.announceGuestsUntil(now, now) {
			return false
		}
		r.started, r.transfers = true, h.shard.LastTransfer()
	}
	if !h.shard.TransfersDone(r.transfers) {
		return false
	}
	if s := &h.sweeper; sweep && r.pass == 0 {
		s.purges++
		r.pass = s.purges
		s.planBy(now)
	}
	return h.sweeper.purged >= r.pass
}

func (h *Host) forgetRequests(now time.Time) {
	maps.DeleteFunc(h.requests, func(_ uint64, r *settleRequest) bool { return now.Sub(r.asked) > requestFor })
}
