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

// Config is what a dispatcher is made with. Zero values take the default in brackets.
type Config struct {
	URL       string   // https, or http to this machine
	AllowHTTP bool     // http to any machine: bodies can be read on the way
	Secrets   []string // whsec_ and 24 or more bytes in base64; each signs, so that one can replace another
	Source    Source

	Parallel int              // requests at once, over all shards [8]
	Now      func() time.Time // [time.Now] signed, and compared with the times of events

	Registerer prometheus.Registerer // nil: no metrics
	Log        *slog.Logger          // [discards]
}

// Times and bounds of the protocol.
const (
	maxBatch   = 100
	interval   = 500 * time.Millisecond // between batches that are not full
	timeout    = 15 * time.Second       // of one request
	firstPause = 100 * time.Millisecond
	longPause  = 20 * time.Second
	giveUp     = 24 * time.Hour
	patience   = time.Minute // for what is as old as that when it is first sent
	poll       = 5 * time.Second
)

// ErrNotHere is Replay's answer for a shard that is led elsewhere.
var ErrNotHere = errors.New("hooks: the shard is not led by this node")

// Dispatcher sends the events of the shards that are led here. Safe for concurrent use.
type Dispatcher struct {
	*Feed
	cfg     Config
	sender  *sender
	metrics *metrics
}

// New makes a dispatcher. It sends nothing before a shard is opened.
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
	d.deliver = d.send
	if d.metrics, err = newMetrics(cfg.Registerer, d); err != nil {
		d.stop()
		return nil, fmt.Errorf("hooks: %w", err)
	}
	return d, nil
}

// Replay sends the events of a shard after seq again; a shard that has not got so far stays where it is. It returns when
// the new cursor is durable.
func (d *Dispatcher) Replay(ctx context.Context, shard uint32, seq uint64) error {
	d.mu.Lock()
	w := d.workers[shard]
	d.mu.Unlock()
	if w == nil {
		return ErrNotHere
	}
	defer d.Resume() // who wants events again wants them sent
	r := rewind{seq, make(chan error, 1)}
	select {
	case w.back <- r:
		return <-r.done
	case <-w.done:
		return ErrNotHere
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Resume has the receiver asked again that has answered 410 or wants to be left alone.
func (d *Dispatcher) Resume() {
	d.sender.endpoint.resume()
	for shard := range uint32(link.Shards) {
		d.Notify(shard)
	}
}

// Close ends all that is on the way, and returns when it has ended.
func (d *Dispatcher) Close() {
	d.Feed.Close()
	d.sender.client.CloseIdleConnections()
	d.metrics.unregister()
}
