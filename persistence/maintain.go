package persistence

import (
	"context"
	"strconv"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// maintenance is the background work of a running server's store.
type maintenance struct {
	reclaimer reclaimer
	scrubber  scrubber
	purger    purger
	stop      context.CancelFunc
	running   sync.WaitGroup
}

// Maintain starts the background work, which runs until Close: reclaiming the space of deleted data, purging that data,
// and scrubbing the tables. Each purge first calls dropLogs, which must truncate the Raft logs. Call Maintain at most
// once.
func (s *Store) Maintain(dropLogs func(context.Context) error) {
	ctx, stop := context.WithCancel(context.Background())
	m := &maintenance{scrubber: scrubber{s: s}, stop: stop}
	m.reclaimer = reclaimer{s: s, damaged: m.scrubber.damaged, written: make(signal, 1), found: make(signal, 1)}
	m.purger = purger{s: s, dropLogs: dropLogs, damaged: m.scrubber.damaged, requests: make(chan chan error)}
	m.purger.stopped = ctx.Done()
	m.scrubber.load()
	m.purger.load()
	s.maintenance.Store(m)
	loops := []func(context.Context) error{
		m.reclaimer.measureLoop, m.reclaimer.compactLoop, m.scrubber.loop, m.purger.loop,
	}
	for _, loop := range loops {
		m.running.Go(func() { s.runLoop(ctx, loop) })
	}
}

// recordChanges passes a batch that is about to be committed to the reclaimer. The caller holds mu.
func (s *Store) recordChanges(b *pebble.Batch) {
	if m := s.maintenance.Load(); m != nil && !b.Empty() {
		m.reclaimer.changes.record(b)
		m.reclaimer.written.raise()
	}
}

// foundDamage fails the store, because Pebble has read a damaged file. It first records the file, so that the next
// process raises the alert and does not hit the same failure when it reclaims space.
func (s *Store) foundDamage(info pebble.DataCorruptionInfo) {
	number, err := strconv.ParseUint(strings.TrimSuffix(s.fs.PathBase(info.Path), ".sst"), 10, 64)
	if m := s.maintenance.Load(); m != nil && err == nil {
		m.scrubber.noteDamage(number)
	}
	s.failStore(info.Details, "reading "+info.Path)
}

// runLoop runs loop, and fails the store if it returns an error or panics. Pebble may panic when it cannot write.
func (s *Store) runLoop(ctx context.Context, loop func(context.Context) error) {
	defer func() {
		if p := recover(); p != nil {
			s.stuck.Store(true)
			s.failStore(asError(p), "in the background")
		}
	}()
	if err := loop(ctx); err != nil && ctx.Err() == nil {
		s.failStore(err, "in the background")
	}
}

// stopMaintenance waits for the background work, unless a failure has left it blocked in Pebble.
func (s *Store) stopMaintenance() {
	if m := s.maintenance.Load(); m != nil {
		m.stop()
		if !s.stuck.Load() {
			m.running.Wait()
		}
	}
}

// Reclaims returns how many compactions were started to free the space of deleted data.
func (s *Store) Reclaims() uint64 {
	if m := s.maintenance.Load(); m != nil {
		return m.reclaimer.compactions.Load()
	}
	return 0
}
