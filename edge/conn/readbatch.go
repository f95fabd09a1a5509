package conn

import (
	"sync"
	"time"

	"muster/node/batching"
)

const (
	busyCommands = 350 // per second, from which sockets are read in batches
	maxReadBatch = 32  // sockets; a larger batch would save little more
)

// readBatch delays reading while the load is steady, so that commands pass through the cluster together. The data waits
// in the kernel, so to everything else this looks like network latency.
type readBatch struct {
	window time.Duration // the longest delay; 0 disables it
	read   func(*Socket)

	mu      sync.Mutex
	load    batching.Detector
	waiting []*Socket
	timer   *time.Timer // is running while sockets wait
}

func newReadBatch(window time.Duration, read func(*Socket)) *readBatch {
	b := &readBatch{window: window, read: read, load: batching.Detector{MinRate: busyCommands}}
	b.timer = time.AfterFunc(time.Hour, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.flush()
	})
	b.timer.Stop()
	return b
}

// add reads from a socket, now or with the next batch. commands is the number that the node has received so far.
func (b *readBatch) add(s *Socket, commands int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = append(b.waiting, s)
	switch now := time.Now(); {
	case b.window == 0 || !b.load.Steady(now, commands) || len(b.waiting) == maxReadBatch:
		b.flush()
	case len(b.waiting) == 1:
		// Windows follow the wall clock, so that the batches of all edge nodes reach a core node together.
		b.timer.Reset(batching.Next(now, b.window).Sub(now))
	}
}

// stop reads from the waiting sockets. The timer reads nothing after that, unless another socket is added.
func (b *readBatch) stop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.timer.Stop()
	b.flush()
}

func (b *readBatch) flush() {
	for _, s := range b.waiting {
		b.read(s)
	}
	clear(b.waiting)
	b.waiting = b.waiting[:0]
}
