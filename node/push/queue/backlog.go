package queue

import (
	"context"
	"strings"
	"sync"
	"time"

	"muster/clients/wire"
	"muster/edge/hooks"
)

const (
	// MaxBacklog is how many pushes of one stream and shard a lane holds in memory. Later ones wait in the event log.
	MaxBacklog = 8192

	// ReadInterval is the least time between two reads of a shard's events, once a lane has caught up.
	ReadInterval = 100 * time.Millisecond

	pageSize     = 256
	pollInterval = 5 * time.Second
)

// stream is a part of a shard's pushes that is read at its own pace, so that no amount of chat can hide a lobby's
// offer. The collapse key selects it, which keeps the pushes with one key in order.
type stream uint8

const (
	outboxStream stream = iota
	roomStream
	streams
)

func streamOf(collapseKey string) stream {
	ofLobby := strings.HasSuffix(collapseKey, wire.RingKey) || strings.HasSuffix(collapseKey, wire.GameKey)
	if collapseKey == wire.OutboxKey || ofLobby {
		return outboxStream
	}
	return roomStream
}

// backlog holds the unfinished pushes of one service and shard while this node leads it.
type backlog struct {
	*lane
	ctx      context.Context
	shard    uint32
	attempts sync.WaitGroup
	hasRoom  chan struct{} // signals that a full stream can be read again
	changed  chan struct{} // signals that a checkpoint may be due

	// The lane's mutex guards these fields. Only the goroutine of follow writes read.
	devices  map[deviceID]*device // each has at least one entry
	size     [streams]int
	read     [streams]uint64 // all pushes up to this seq have been queued
	finished uint64          // the highest seq of a finished push
}

// follow implements hooks.Follower.
func (l *lane) follow(ctx context.Context, shard uint32, newEvents <-chan struct{}) {
	b := &backlog{
		lane: l, ctx: ctx, shard: shard, devices: map[deviceID]*device{},
		hasRoom: make(chan struct{}, 1), changed: make(chan struct{}, 1),
	}
	defer b.close()
	stored, err := b.resume()
	for try := 1; err != nil && sleep(ctx, hooks.BackOff(try)); try++ {
		stored, err = b.resume()
	}
	var saving sync.WaitGroup
	defer saving.Wait()
	saving.Go(func() { b.saveCheckpoints(stored) })
	for failures := 0; ctx.Err() == nil; {
		most, err := b.readPages()
		if err != nil {
			failures++
			if _, ok := l.logged.Allow("read"); ok && ctx.Err() == nil {
				l.cfg.Log.Warn("push: the shard's events cannot be read now", "shard", shard, "error", err)
			}
			sleep(ctx, hooks.BackOff(failures))
			continue
		}
		if failures = 0; most == pageSize || most > 0 && !sleep(ctx, ReadInterval) {
			continue
		}
		select {
		case <-newEvents:
		case <-b.hasRoom:
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

// readPages reads the next page for each stream that has room, and returns the size of the largest page. Streams
// that are at the same position, as they usually are, share a page.
func (b *backlog) readPages() (most int, err error) {
	positions := map[uint64][]stream{}
	b.mu.Lock()
	for s := range streams {
		if b.size[s] < MaxBacklog {
			positions[b.read[s]] = append(positions[b.read[s]], s)
		}
	}
	b.mu.Unlock()
	for after, readers := range positions {
		events, _, err := b.Store.ReadEvents(b.shard, after, pageSize)
		if err != nil {
			return 0, err
		}
		if len(events) == 0 {
			continue
		}
		var pushes [streams][]*push
		for _, e := range events {
			for _, p := range b.pushesOf(e) {
				s := streamOf(p.CollapseKey)
				pushes[s] = append(pushes[s], p)
			}
		}
		b.mu.Lock()
		for _, s := range readers {
			b.enqueueAll(pushes[s])
			b.read[s] = events[len(events)-1].Seq
		}
		b.dispatch()
		b.mu.Unlock()
		signal(b.changed)
		most = max(most, len(events))
	}
	return most, nil
}

// enqueueAll adds pushes to their devices' queues. The caller holds the mutex.
func (b *backlog) enqueueAll(pushes []*push) {
	for _, p := range pushes {
		d := b.devices[p.hash]
		if d == nil {
			d = &device{backlog: b, id: p.hash}
			b.devices[p.hash] = d
		}
		d.enqueue(p)
	}
}

// close takes the shard's devices out of the lane, and waits for their requests, which ctx has canceled.
func (b *backlog) close() {
	b.mu.Lock()
	for _, d := range b.devices {
		d.close()
	}
	b.mu.Unlock()
	b.attempts.Wait()
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
