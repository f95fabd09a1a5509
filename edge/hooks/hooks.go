package hooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors/link"
)

// Config configures a Dispatcher. Zero values take the default in brackets.
type Config struct {
	URL       string   // https, or http to localhost
	AllowHTTP bool     // allow unencrypted http to any host
	Secrets   []string // whsec_ and 24 or more bytes in base64; every secret signs, to allow rotation
	Source    Source

	Parallel int              // concurrent requests, across all shards [8]
	Now      func() time.Time // for the signed timestamp and the age of events [time.Now]

	Registerer prometheus.Registerer // nil: no metrics
	Log        *slog.Logger          // [discards]
}

// Limits and timeouts of delivery.
const (
	maxBatch      = 100
	batchInterval = 500 * time.Millisecond // between batches that are not full
	timeout       = 15 * time.Second       // of one request
	firstPause    = 100 * time.Millisecond
	maxPause      = 20 * time.Second
	giveUpAfter   = 24 * time.Hour
	minRetryTime  = time.Minute // the minimum time to retry a batch, even one that is older than giveUpAfter
	pollInterval  = 5 * time.Second
)

// ErrNotHere is returned by Replay for a shard that this node does not lead.
var ErrNotHere = errors.New("hooks: the shard is not led by this node")

// Dispatcher sends the events of the shards that this node leads to the webhook. It is safe for concurrent use.
type Dispatcher struct {
	*Feed
	cfg     Config
	sender  *sender
	metrics *metrics
}

// New returns a dispatcher, which is idle until a shard is opened.
func New(cfg Config) (*Dispatcher, error) {
	if cfg.Source == nil {
		return nil, errors.New("hooks: no Source")
	}
	cfg.Parallel = cmp.Or(cfg.Parallel, 8)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	s, err := newSender(cfg.URL, cfg.AllowHTTP, cfg.Secrets, cfg.Parallel, timeout, cfg.Now)
	if err != nil {
		return nil, err
	}
	d := &Dispatcher{Feed: newFeed(cfg.Source, cfg.Log), cfg: cfg, sender: s}
	d.deliver = d.sendBatch
	if d.metrics, err = newMetrics(cfg.Registerer, d); err != nil {
		d.stop()
		return nil, fmt.Errorf("hooks: %w", err)
	}
	return d, nil
}

// Replay sends a shard's events after seq again. It never moves the cursor forward. It returns once the new cursor is
// durable.
func (d *Dispatcher) Replay(ctx context.Context, shard uint32, seq uint64) error {
	d.mu.Lock()
	w := d.workers[shard]
	d.mu.Unlock()
	if w == nil {
		return ErrNotHere
	}
	defer d.Resume() // a replay implies that the receiver is ready again
	r := rewind{seq, make(chan error, 1)}
	select {
	case w.rewinds <- r:
		return <-r.done
	case <-w.done:
		return ErrNotHere
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Resume restarts delivery after the receiver has returned 410 or asked Muster to back off.
func (d *Dispatcher) Resume() {
	d.sender.endpoint.resume()
	for shard := range uint32(link.Shards) {
		d.Notify(shard)
	}
}

// Close cancels the requests in flight and waits for the workers to exit.
func (d *Dispatcher) Close() {
	d.Feed.Close()
	d.sender.client.CloseIdleConnections()
	d.metrics.unregister()
}
