package hooks

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"muster/actors/link"
)

// Event is an event as the webhook receives it.
type Event struct {
	EventID string          `json:"event_id"` // shard, generation and seq; never changes
	Type    string          `json:"type"`
	App     string          `json:"app"`
	User    string          `json:"user"`
	At      int64           `json:"at"` // Unix ms
	Seq     uint64          `json:"seq"`
	Data    json.RawMessage `json:"data,omitempty"`
}

// requestBody is the body of a request, whose events have the type E.
type requestBody[E any] struct {
	Events []E    `json:"events"`
	Shard  uint32 `json:"shard"`
	Missed *gap   `json:"missed,omitempty"`
}

// request is an encoded batch. Its ID is the same for each retry of the same events.
type request struct {
	id     string
	body   []byte
	events int
}

// encodeRequest returns a request with as many of the first events as the worker's limit and the size allow. It stops
// before an event that is not valid JSON, and fails if that is the first.
func (w *worker) encodeRequest(events []*link.Event, missed *gap) (request, error) {
	eventID := func(e *link.Event) string { return fmt.Sprintf("%d-%d-%d", w.shard, e.Generation, e.Seq) }
	var encoded []json.RawMessage
	for _, e := range events[:min(len(events), w.limit)] {
		text, err := json.Marshal(&Event{
			EventID: eventID(e), Type: e.Type, App: e.App, User: e.User, At: e.At, Seq: e.Seq, Data: []byte(e.Json),
		})
		if err != nil && len(encoded) == 0 {
			return request{}, err
		}
		if err != nil {
			break
		}
		encoded = append(encoded, text)
	}
	n := FitBatch(encoded)
	body, err := json.Marshal(&requestBody[json.RawMessage]{Events: encoded[:n], Shard: w.shard, Missed: missed})
	return request{id: fmt.Sprintf("%s_%d", eventID(events[0]), events[n-1].Seq), body: body, events: n}, err
}

// sendBatch retries the first of some events until the receiver accepts them. If it fails for too long, all of the
// events become dead letters. So does, much sooner, an event that can never be delivered.
func (d *Dispatcher) sendBatch(w *worker, events []*link.Event, missed *gap) (outcome, error) {
	log := d.cfg.Log.With("shard", w.shard)
	newest := time.UnixMilli(events[len(events)-1].At)
	var failingSince time.Time // when the first failed attempt began
	defer w.failure.Store(nil)
	evidence := diagnosis{Dispatcher: d, worker: w}
	for try := 1; ; try++ {
		r, err := w.encodeRequest(events, missed)
		if err != nil {
			log.Error("webhook: an event with invalid JSON becomes a dead letter", "seq", events[0].Seq, "error", err)
			return d.abandon(events[:1]), nil
		}
		began := time.Now()
		retryAfter, err := d.sender.post(w.ctx, r.id, r.body, nil, 0)
		d.metrics.observeRequest(err, time.Since(began))
		switch {
		case err == nil:
			d.metrics.events.WithLabelValues("delivered").Add(float64(r.events))
			if !failingSince.IsZero() {
				log.Info("webhook: delivery recovered", "tries", try)
			}
			w.limit = growBatch(w.limit, time.Since(began))
			return outcome{finished: r.events}, nil
		case w.ctx.Err() != nil:
			return outcome{}, w.ctx.Err()
		}
		tooLarge := evidence.exceedsLimit(r, err)
		switch {
		case tooLarge && r.events == 1:
			log.Error("webhook: an event is too large for the receiver; see /v1/events/dead",
				"id", r.id, "app", events[0].App, "type", events[0].Type, "bytes", len(r.body))
			return d.abandon(events[:1]), nil
		case tooLarge:
			w.limit = (r.events + 1) / 2
		}
		w.recordFailure(err)
		gone := statusOf(err) == http.StatusGone
		held := IsBackingOff(err)
		if failingSince.IsZero() {
			failingSince = began
			if !held && !gone {
				log.Warn("webhook: delivery failed; retrying", "events", r.events, "error", err)
			}
		}
		if gone && !held {
			log.Error("webhook: the receiver returned 410 Gone; delivery is paused until a restart, SIGHUP or a replay",
				"error", err)
		}
		if !gone && d.sender.now().Sub(newest) >= giveUpAfter && time.Since(failingSince) >= minRetryTime {
			log.Error("webhook: delivery abandoned; see /v1/events/dead",
				"events", len(events), "tries", try, "error", err)
			return d.abandon(events), nil
		}
		if smaller := ShrinkBatch(r.events, err); smaller < r.events {
			w.limit = smaller
		}
		switch {
		case !held:
			retryAfter = max(BackOff(try), min(retryAfter, giveUpAfter))
		case try > 1: // this batch has itself failed, so let another one be the probe
			retryAfter += firstPause
			fallthrough
		default:
			try--
		}
		if err := w.wait(retryAfter, held); err != nil { // if it wakes early, the gate still blocks the request
			return outcome{}, err
		}
		w.reloadEvents(events)
	}
}

// abandon turns events into dead letters.
func (d *Dispatcher) abandon(events []*link.Event) outcome {
	d.metrics.events.WithLabelValues("dead").Add(float64(len(events)))
	return outcome{finished: len(events), dead: events}
}

// recordFailure notes why the worker's batch has failed, without the URL, which may contain a secret.
func (w *worker) recordFailure(err error) {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	w.failure.Store(new(err.Error()))
}

// reloadEvents replaces the events of a batch with their stored form, because an erasure or a deletion may have changed
// that while the batch was being retried. An event that can no longer be read stays as it is.
func (w *worker) reloadEvents(batch []*link.Event) {
	stored, _, _ := w.feed.source.ReadEvents(w.shard, batch[0].Seq-1, len(batch))
	for _, e := range stored {
		if i := slices.IndexFunc(batch, func(old *link.Event) bool { return old.Seq == e.Seq }); i >= 0 {
			batch[i] = e
		}
	}
}

// Failures returns the number of shards whose batch is being retried, and the error of the one that is furthest behind.
func (d *Dispatcher) Failures() (shards int, reason string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var oldest int64
	for _, w := range d.workers {
		failure := w.failure.Load()
		if failure == nil {
			continue
		}
		if at := w.oldest.Load(); shards == 0 || at < oldest {
			oldest, reason = at, *failure
		}
		shards++
	}
	return shards, reason
}
