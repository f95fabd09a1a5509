package link

import (
	"bytes"
	"context"
	"encoding/binary"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
)

// The messages of a class form a stream of length-prefixed records, which is split into frames at arbitrary points.
// Each frame starts with its epoch and its number, so the receiver detects a missing frame when the next one arrives.
// An empty frame is sent every second, so that the loss of the last frame is detected too.
const (
	maxFrame   = 256<<10 - 32 // bytes per frame
	maxMessage = 16 << 20     // bytes per message
	startFrame = 512          // the initial capacity of a frame
)

// sendQueue holds the outgoing frames of one end of a link.
type sendQueue struct {
	remote *Remote
	kind   byte // the kind of the frames that carry messages

	mu        sync.Mutex
	epoch     uint64 // 0 while the link is down
	sent      uint64 // the number of messages in this epoch
	hello     []byte // resent until the core node responds
	classes   [classes]classQueue
	lastBulk  [Shards]uint64 // the number of the last message on Bulk, by shard
	bulk      uint64         // the number of messages on Bulk
	doublings int            // how many times the queues' limit has doubled
}

// maxDoublings caps the growth of the queues' limit: the default of 64 MiB grows to at most 1 GiB.
const maxDoublings = 4

// classQueue holds the outgoing frames of one class.
type classQueue struct {
	wake       chan struct{}
	queue      []frame
	queued     int    // bytes
	current    []byte // the frame that is being filled
	number     uint64 // the number of that frame, or of the next one
	overflowed bool   // the queue has overflowed in this epoch
	due        bool   // send a frame even if it is empty
}

type frame struct {
	kind    byte
	payload []byte
}

func (q *sendQueue) start(ctx context.Context, r *Remote, kind byte, on ...Class) {
	q.remote, q.kind = r, kind
	for _, class := range on {
		wake := make(chan struct{}, 1)
		q.classes[class].wake = wake
		r.writers.Go(func() { q.writeLoop(ctx, class, wake) })
	}
}

// setEpoch starts an epoch, or ends it if epoch is 0. It drops all queued frames.
func (q *sendQueue) setEpoch(epoch uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.epoch, q.sent, q.bulk, q.lastBulk, q.hello = epoch, 0, 0, [Shards]uint64{}, nil
	for i := range q.classes {
		q.classes[i] = classQueue{wake: q.classes[i].wake}
	}
}

func (q *sendQueue) isOpen(epoch uint64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.epoch == epoch
}

// enqueueControl queues a frame on the Control class.
func (q *sendQueue) enqueueControl(kind byte, payload []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if kind == kindHello {
		q.hello = payload
	}
	if l := &q.classes[Control]; len(l.queue) < 64 { // any excess consists of heartbeats, which can be dropped
		l.push(frame{kind, payload})
	}
}

// stopHello stops resending the hello frame.
func (q *sendQueue) stopHello() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.hello = nil
}

// enqueueBeat queues a heartbeat, and makes each of the other classes send a frame even if it is empty.
func (q *sendQueue) enqueueBeat(epoch uint64, kind byte, b *Beat) {
	q.mu.Lock()
	if q.epoch != epoch {
		q.mu.Unlock()
		return
	}
	b.Epoch, b.Sent = epoch, q.sent
	for i := range q.classes {
		if l := &q.classes[i]; Class(i) != Control && l.wake != nil {
			l.due = true
			l.signal()
		}
	}
	q.mu.Unlock()
	if payload, err := proto.Marshal(b); err == nil {
		q.enqueueControl(kind, payload)
	}
}

// enqueueMessage queues a message, and returns false if the epoch has ended. A message that is not on Bulk carries the
// number of its shard's last Bulk message, which the receiver must deliver first.
func (q *sendQueue) enqueueMessage(class Class, epoch uint64, shard uint32, m proto.Message) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.epoch != epoch {
		return false
	}
	after := uint64(0)
	if class != Bulk && shard < Shards {
		after = q.lastBulk[shard]
	}
	l := &q.classes[class]
	if !l.overflowed && !q.encode(l, after, m) {
		return true // drop it without causing a gap, because a new epoch could not send it either
	}
	q.sent++
	if class == Bulk && shard < Shards {
		q.bulk++
		q.lastBulk[shard] = q.bulk
	}
	l.signal()
	return true
}

// encode appends a record for m to the current frame. If the queue is full or m is too large, it discards the queue and
// skips a frame number, so that the receiver sees a gap. It returns false only if m cannot be marshaled.
func (q *sendQueue) encode(l *classQueue, after uint64, m proto.Message) bool {
	size := proto.Size(m)
	full := l.queued+len(l.current)+size > q.remote.cfg.Queue<<q.doublings
	if full || size > maxMessage {
		if full && q.doublings < maxDoublings { // otherwise the next epoch would overflow too
			q.doublings++
		}
		*l = classQueue{wake: l.wake, number: l.number + 1, overflowed: true, due: true}
		return true
	}
	if l.current == nil {
		l.beginFrame(q.epoch, size)
	}
	before := len(l.current)
	l.current = binary.AppendUvarint(l.current, uint64(size))
	if q.kind == kindUp {
		l.current = binary.AppendUvarint(l.current, after)
	}
	b, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(l.current, m)
	if err != nil { // a string is not valid UTF-8; remove the partial record
		q.remote.cfg.Log.Error("link: cannot encode a message", "peer", q.remote.cfg.Peer, "error", err)
		l.current = l.current[:before]
		return false
	}
	for l.current = b; len(l.current) > maxFrame; {
		rest := l.current[maxFrame:]
		l.sealFrame(q.kind, l.current[:maxFrame:maxFrame])
		l.beginFrame(q.epoch, len(rest))
		l.current = append(l.current, rest...)
	}
	return true
}

func (l *classQueue) beginFrame(epoch uint64, size int) {
	l.current = make([]byte, 0, max(startFrame, min(size+64, maxFrame+64)))
	l.current = binary.AppendUvarint(l.current, epoch)
	l.current = binary.AppendUvarint(l.current, l.number)
}

// sealFrame queues a finished frame.
func (l *classQueue) sealFrame(kind byte, b []byte) {
	l.number++
	l.current = nil
	l.push(frame{kind, b})
}

func (l *classQueue) push(f frame) {
	l.queue = append(l.queue, f)
	l.queued += len(f.payload)
	l.signal()
}

func (l *classQueue) signal() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// nextFrame removes and returns the next frame to send on a class.
func (q *sendQueue) nextFrame(class Class) (f frame, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	l := &q.classes[class]
	if len(l.queue) == 0 && q.epoch != 0 {
		if l.current == nil && l.due {
			l.beginFrame(q.epoch, 0)
		}
		if l.current != nil {
			l.sealFrame(q.kind, l.current)
		}
	}
	if len(l.queue) == 0 {
		l.queue = nil
		return f, false
	}
	f, l.due = l.queue[0], false
	l.queue[0] = frame{}
	l.queue = l.queue[1:]
	l.queued -= len(f.payload)
	return f, true
}

// writeLoop sends the frames of a class. Messages that are queued while it sends one frame are batched into the next.
func (q *sendQueue) writeLoop(ctx context.Context, class Class, wake <-chan struct{}) {
	for ctx.Err() == nil {
		if f, ok := q.nextFrame(class); ok {
			q.remote.send(class, f.kind, f.payload)
			continue
		}
		var again <-chan time.Time
		q.mu.Lock()
		hello := q.hello
		q.mu.Unlock()
		if class == Control && hello != nil {
			again = time.After(retryInterval)
		}
		select {
		case <-wake:
		case <-ctx.Done():
		case <-again:
			q.remote.send(class, kindHello, hello)
		}
	}
}

// classReader reassembles the records of one class from its frames.
type classReader struct {
	mu      sync.Mutex
	epoch   uint64
	number  uint64 // the number of the next frame
	partial []byte // the start of a record that continues in the next frame
}

// frameResult is the outcome of reading a frame.
type frameResult uint8

const (
	frameOK    frameResult = iota
	frameStale             // its epoch has ended or is unknown
	frameGap
)

// readFrame splits a frame of the current epoch into records, and calls each for every complete one. If ordered is
// true, each record carries the number of the Bulk message that precedes it. If each returns false, that counts as a
// gap.
func (l *classReader) readFrame(payload []byte, current uint64, ordered bool,
	each func(after uint64, record []byte) bool) frameResult {
	epoch, n := binary.Uvarint(payload)
	number, k := binary.Uvarint(payload[max(n, 0):])
	if n <= 0 || k <= 0 {
		return frameGap
	}
	if epoch != current || epoch == 0 {
		return frameStale
	}
	if l.epoch != epoch {
		l.epoch, l.number, l.partial = epoch, 0, nil
	}
	if number != l.number {
		return frameGap
	}
	l.number++
	b := payload[n+k:]
	joined := len(l.partial) > 0
	if joined {
		b = append(l.partial, b...)
		l.partial = nil
	}
	for len(b) > 0 {
		size, n := binary.Uvarint(b)
		after, k := uint64(0), 0
		if ordered && n > 0 {
			after, k = binary.Uvarint(b[n:])
		}
		if n < 0 || k < 0 || size > maxMessage {
			return frameGap
		}
		if head := n + k; n > 0 && (k > 0 || !ordered) && uint64(len(b)-head) >= size {
			if !each(after, b[head:head+int(size)]) {
				return frameGap
			}
			b = b[head+int(size):]
			continue
		}
		l.partial = b
		if !joined {
			l.partial = bytes.Clone(b)
		}
		break
	}
	return frameOK
}
