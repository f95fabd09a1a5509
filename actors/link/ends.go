package link

import (
	"encoding/binary"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"
)

// edgeEnd is the edge node's end of a remote link. It starts the epochs.
type edgeEnd struct {
	remote *Remote
	edge   Edge
	queue  sendQueue
	reader classReader

	mu        sync.Mutex // guards the next four fields, and is held during calls to edge
	up        bool       // the stream is up
	lastEpoch uint64
	began     time.Time
	restart   *time.Timer // starts the next epoch

	epoch    atomic.Uint64 // 0 while the link is down
	received atomic.Uint64
	batch    []*Down // a reusable buffer, guarded by reader.mu
}

func (e *edgeEnd) connect() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.up = true
	e.beginEpoch()
}

func (e *edgeEnd) disconnect() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.up = false
	e.endEpoch()
}

// beginEpoch ends the current epoch, and starts a new one if the stream is up.
func (e *edgeEnd) beginEpoch() {
	e.endEpoch()
	if !e.up {
		return
	}
	e.lastEpoch++
	e.began = time.Now()
	e.queue.setEpoch(e.lastEpoch)
	e.received.Store(0)
	e.epoch.Store(e.lastEpoch)
	e.edge.LinkUp(remoteUplink{e, e.lastEpoch}, e.lastEpoch)
	e.queue.enqueueControl(kindHello, binary.AppendUvarint(nil, e.lastEpoch))
}

// endEpoch ends the current epoch, if there is one.
func (e *edgeEnd) endEpoch() {
	if e.restart != nil {
		e.restart.Stop()
		e.restart = nil
	}
	if epoch := e.epoch.Swap(0); epoch != 0 {
		e.queue.setEpoch(0)
		e.edge.LinkDown(epoch)
	}
}

// restartEpoch replaces an epoch that has lost messages. It starts at most one epoch per retryInterval.
func (e *edgeEnd) restartEpoch(epoch uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.epoch.Load() != epoch {
		return
	}
	wait := retryInterval - time.Since(e.began)
	if wait <= 0 {
		e.beginEpoch()
		return
	}
	e.endEpoch()
	e.restart = time.AfterFunc(wait, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.up && e.epoch.Load() == 0 {
			e.beginEpoch()
		}
	})
}

func (e *edgeEnd) handleReset(payload []byte) {
	if n, _ := binary.Uvarint(payload); n != 0 {
		e.restartEpoch(n)
	}
}

func (e *edgeEnd) handleBeat(payload []byte) {
	b := new(Beat)
	if err := proto.Unmarshal(payload, b); err != nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if b.Epoch != 0 && b.Epoch == e.epoch.Load() {
		e.queue.stopHello()
		e.edge.Beat(b)
	}
}

// handleFrame decodes a frame of messages and delivers them to the edge.
func (e *edgeEnd) handleFrame(payload []byte) {
	e.reader.mu.Lock()
	defer e.reader.mu.Unlock()
	epoch := e.epoch.Load()
	e.batch = e.batch[:0]
	v := e.reader.readFrame(payload, epoch, false, func(_ uint64, b []byte) bool {
		m := new(Down)
		if proto.Unmarshal(b, m) != nil {
			return false
		}
		e.batch = append(e.batch, m)
		return true
	})
	e.mu.Lock()
	for _, m := range e.batch {
		if e.epoch.Load() != epoch {
			break
		}
		m.Node, m.Epoch, m.Seq = e.remote.cfg.Peer, epoch, e.received.Add(1)
		e.edge.Down(m)
	}
	e.mu.Unlock()
	clear(e.batch)
	if v == frameGap && epoch != 0 {
		e.restartEpoch(epoch)
	}
}

// remoteUplink is the Uplink of a Remote for one epoch.
type remoteUplink struct {
	e     *edgeEnd
	epoch uint64
}

func (u remoteUplink) Up(m *Up) error {
	class := Commands
	if a, ok := m.Body.(*Up_Announce); ok && a != nil {
		class = Bulk
	}
	if !u.e.queue.enqueueMessage(class, u.epoch, m.Shard, m) {
		return ErrDown
	}
	return nil
}

func (u remoteUplink) Beat(b *Beat) {
	b.Received = u.e.received.Load()
	u.e.queue.enqueueBeat(u.epoch, kindUpBeat, b)
}

// coreEnd is the core node's end of a remote link. It follows the epochs that the edge node starts.
type coreEnd struct {
	core        Core
	name        string
	incarnation uint64
	queue       sendQueue
	readers     [classes]classReader

	mu        sync.Mutex // guards the next five fields, and is held during calls to core
	up        bool       // the stream is up
	lastEpoch uint64
	bulk      uint64              // the number of messages received on Bulk
	held      map[uint32][]heldUp // by shard
	heldCount int                 // the total number of messages in held

	epoch    atomic.Uint64 // 0 while the link is down, or after a gap
	received atomic.Uint64
	batches  [classes][]heldUp // a reusable buffer for each class
}

// heldUp is a received message that must not be delivered until an earlier announcement has arrived.
type heldUp struct {
	after uint64 // the number of the Bulk message that must be delivered first
	up    *Up
}

// maxHeld is how many messages may wait for announcements.
const maxHeld = 1 << 18

func (c *coreEnd) connect() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.endEpoch()
	c.up = true
}

func (c *coreEnd) disconnect(dead bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.up = false
	c.endEpoch()
	if dead {
		c.core.EdgeDown(c.name, c.incarnation, c.lastEpoch, true)
	}
}

// endEpoch ends the current epoch, if there is one.
func (c *coreEnd) endEpoch() {
	c.held, c.heldCount = nil, 0
	c.epoch.Store(0)
	if c.queue.isOpen(c.lastEpoch) && c.lastEpoch != 0 {
		c.queue.setEpoch(0)
		c.core.EdgeDown(c.name, c.incarnation, c.lastEpoch, false)
	}
}

func (c *coreEnd) handleHello(payload []byte) {
	epoch, _ := binary.Uvarint(payload)
	c.mu.Lock()
	defer c.mu.Unlock()
	if epoch == 0 || !c.up || epoch == c.epoch.Load() {
		return
	}
	c.endEpoch()
	c.lastEpoch, c.bulk = epoch, 0
	c.queue.setEpoch(epoch)
	c.received.Store(0)
	c.epoch.Store(epoch)
	c.core.EdgeUp(c.name, c.incarnation, epoch, remoteDownlink{c, epoch})
}

// failEpoch stops accepting messages in an epoch that has lost some, and asks the edge node for a new one.
func (c *coreEnd) failEpoch(epoch uint64) {
	c.epoch.CompareAndSwap(epoch, 0)
	c.askReset(epoch)
}

func (c *coreEnd) askReset(epoch uint64) {
	c.queue.enqueueControl(kindReset, binary.AppendUvarint(nil, epoch))
}

func (c *coreEnd) handleBeat(payload []byte) {
	b := new(Beat)
	if err := proto.Unmarshal(payload, b); err != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !c.up || b.Epoch == 0:
	case b.Epoch == c.epoch.Load():
		c.core.Beat(c.name, c.incarnation, b)
	default: // the epoch has ended here, or is unknown
		c.askReset(b.Epoch)
	}
}

// decodingBulk limits how many announcements are decoded at once. After a failover they arrive from all edge nodes, and
// heartbeats must not wait behind all of them for a processor.
var decodingBulk = make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1))

// handleFrame decodes a frame of messages and delivers them to the core.
func (c *coreEnd) handleFrame(class Class, payload []byte) {
	l := &c.readers[class]
	l.mu.Lock()
	defer l.mu.Unlock()
	epoch := c.epoch.Load()
	batch := c.batches[class][:0]
	v := l.readFrame(payload, epoch, true, func(after uint64, b []byte) bool {
		if class == Bulk {
			decodingBulk <- struct{}{}
			defer func() { <-decodingBulk }()
		}
		m := new(Up)
		if proto.Unmarshal(b, m) != nil {
			return false
		}
		batch = append(batch, heldUp{after, m})
		return true
	})
	c.batches[class] = batch
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range batch {
		if c.epoch.Load() != epoch {
			break
		}
		if class == Bulk {
			c.bulk++
		}
		c.deliverInOrder(class, h, epoch)
	}
	clear(batch)
	if epoch != 0 && c.epoch.Load() == epoch && (v == frameGap || c.heldCount > maxHeld) {
		c.failEpoch(epoch)
	}
}

// deliverInOrder delivers a message, or holds it until the announcement that precedes it has arrived. After an
// announcement, it delivers the messages that were waiting for it.
func (c *coreEnd) deliverInOrder(class Class, h heldUp, epoch uint64) {
	n := h.up.Shard
	if class != Bulk && h.after > c.bulk {
		if c.held == nil {
			c.held = make(map[uint32][]heldUp)
		}
		c.held[n] = append(c.held[n], h)
		c.heldCount++
		return
	}
	c.deliver(h.up, epoch)
	if class != Bulk || len(c.held) == 0 {
		return
	}
	list := c.held[n]
	for len(list) > 0 && list[0].after <= c.bulk {
		c.deliver(list[0].up, epoch)
		list = list[1:]
		c.heldCount--
	}
	c.held[n] = list
	if len(list) == 0 {
		delete(c.held, n)
	}
}

func (c *coreEnd) deliver(m *Up, epoch uint64) {
	m.Edge, m.Incarnation, m.Epoch, m.Seq = c.name, c.incarnation, epoch, c.received.Add(1)
	c.core.Up(m)
}

// remoteDownlink is the Downlink of a Remote for one epoch.
type remoteDownlink struct {
	c     *coreEnd
	epoch uint64
}

func (d remoteDownlink) Down(m *Down) {
	m.Node = "" // the receiver fills it in
	d.c.queue.enqueueMessage(Commands, d.epoch, Shards, m)
}

func (d remoteDownlink) Beat(b *Beat) {
	b.Received = d.c.received.Load()
	d.c.queue.enqueueBeat(d.epoch, kindDownBeat, b)
}
