package owner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"muster/internal/bucket"
	"muster/internal/sleep"
)

const (
	// MaxPeriod is the longest time between two heartbeats.
	MaxPeriod = 10 * time.Second
	// MaxSilence is the longest time after its last heartbeat for which a cluster counts as alive.
	MaxSilence = 2*MaxPeriod + failover

	// Prefix starts the key of each heartbeat. It starts like those of attachments, in case a policy requires that.
	Prefix = "app-_owner/"

	failover       = 10 * time.Second // for another node to resume the heartbeat
	watchEvery     = time.Second
	requestTimeout = 5 * time.Second
)

// Place is a backup location or a file bucket. Its methods are those of bucket.Bucket.
type Place interface {
	// Put stores a file, which appears only once it is complete and durable.
	Put(ctx context.Context, key string, body io.Reader) error
	// GetFrom opens a file at an offset. The error matches fs.ErrNotExist if there is no such file.
	GetFrom(ctx context.Context, key string, offset int64) (io.ReadCloser, error)
	// List yields the files below a prefix, which ends with a slash, in any order.
	List(ctx context.Context, prefix string) iter.Seq2[bucket.Object, error]
	// Delete succeeds if there is no such file.
	Delete(ctx context.Context, key string) error
	// Age returns how long ago a listed file was written.
	Age(bucket.Object) time.Duration
}

// Heartbeat identifies a cluster. Its time is that of its file, so the clocks of the clusters don't matter.
type Heartbeat struct {
	Cluster  string `json:"cluster"`
	Series   string `json:"series"`                  // see backups.Series
	Origin   string `json:"restored_from,omitempty"` // relates a backup that predates the series
	PeriodMs int64  `json:"period_ms"`
}

func (h Heartbeat) key() string { return Prefix + h.Cluster + ".json" }

func (h Heartbeat) silence() time.Duration {
	return 2*time.Duration(h.PeriodMs)*time.Millisecond + failover
}

// related reports whether two clusters share a history, and so their files and their ledger.
func (h Heartbeat) related(other Heartbeat) bool {
	siblings := h.Origin != "" && h.Origin == other.Origin
	return h.Series == other.Series || siblings || h.Origin == other.Cluster || other.Origin == h.Cluster
}

// Places are all places of a cluster.
type Places []Place

// each calls do in parallel, so that a failing place does not delay the others.
func (places Places) each(ctx context.Context, do func(context.Context, int, Place) error) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	failures := make([]error, len(places))
	var calls sync.WaitGroup
	for i, p := range places {
		calls.Go(func() { failures[i] = do(ctx, i, p) })
	}
	calls.Wait()
	return errors.Join(failures...)
}

// Beat writes a heartbeat.
func (places Places) Beat(ctx context.Context, self Heartbeat) error {
	encoded, _ := json.Marshal(self) // strings and numbers always encode
	return places.each(ctx, func(ctx context.Context, _ int, p Place) error {
		return p.Put(ctx, self.key(), bytes.NewReader(encoded))
	})
}

// Release deletes the heartbeat of a cluster that has stopped, so that its successor need not wait.
func (places Places) Release(ctx context.Context, cluster string) error {
	key := Heartbeat{Cluster: cluster}.key()
	return places.each(ctx, func(ctx context.Context, _ int, p Place) error { return p.Delete(ctx, key) })
}

// Watch waits until the heartbeat of a related cluster advances, and returns that cluster's ID, or until all are
// silent, and returns "". It returns an error if a place that cannot be read leaves the answer open.
func (places Places) Watch(ctx context.Context, self Heartbeat) (rival string, err error) {
	first := map[sighting]time.Time{}
	for {
		recent, err := places.look(ctx, self)
		if len(recent) == 0 {
			return "", err
		}
		for s, at := range recent {
			if before, seen := first[s]; seen && at.After(before) {
				return s.cluster, nil
			}
			first[s] = at
		}
		if !sleep.For(ctx, watchEvery) {
			return "", ctx.Err()
		}
	}
}

type sighting struct {
	place   int
	cluster string
}

// look returns the times of the related heartbeats that are not silent yet. A failing place is no error if another
// has the heartbeat of the origin, because a disaster may have taken a bucket along.
func (places Places) look(ctx context.Context, self Heartbeat) (map[sighting]time.Time, error) {
	var mu sync.Mutex
	var sawOrigin atomic.Bool
	recent := map[sighting]time.Time{}
	err := places.each(ctx, func(ctx context.Context, i int, p Place) error {
		hasOrigin := false
		for o, err := range p.List(ctx, Prefix) {
			if bucket.CauseOf(err) == bucket.MissingBucket { // it was lost together with its owner
				return nil
			}
			if err != nil {
				return err
			}
			hasOrigin = hasOrigin || o.Key == Heartbeat{Cluster: self.Origin}.key()
			if o.Key == self.key() || !strings.HasSuffix(o.Key, ".json") || p.Age(o) > MaxSilence {
				continue
			}
			h, err := readHeartbeat(ctx, p, o.Key)
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err != nil {
				return fmt.Errorf("%s: %w", o.Key, err)
			}
			if self.related(h) && p.Age(o) <= h.silence() {
				mu.Lock()
				recent[sighting{i, h.Cluster}] = o.Modified
				mu.Unlock()
			}
		}
		sawOrigin.CompareAndSwap(false, hasOrigin)
		return nil
	})
	if sawOrigin.Load() {
		return recent, nil
	}
	return recent, err
}

func readHeartbeat(ctx context.Context, p Place, key string) (h Heartbeat, err error) {
	body, err := p.GetFrom(ctx, key, 0)
	if err != nil {
		return h, err
	}
	defer body.Close()
	err = json.NewDecoder(io.LimitReader(body, 64<<10)).Decode(&h)
	return h, err
}
