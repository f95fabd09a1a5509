package link

import (
	"bytes"
	"context"
	"encoding/binary"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
)

// The messages of a class are a stream of records, uvarint length and bytes, cut into frames anywhere. A frame begins
// with its epoch and its number in it, so that a frame that is missing is noticed at the next. An empty frame a second
// shows what was lost last.
const (
	maxFrame   = 256<<10 - 32 // bytes of records
	maxMessage = 16 << 20     // bytes of a message
	startFrame = 512          // capacity of a frame at first
)

// sendQueue is what one end sends.
type sendQueue struct {
	remote *Remote
	kind   byte // of frames of messages

	mu        sync.Mutex
	epoch     uint64 // 0: down
	sent      uint64 // messages
	hello     []byte // until it has been heard
	classes   [classes]classQueue
	lastBulk  [Shards]uint64 // the number of the last message on Bulk, by shard
	bulk      uint64         // messages on Bulk
	doublings int            // how often the bound of the queues was doubled
}

// maxDoublings is how often the bound of the queues is doubled at most: 64 MiB becomes 1 GiB.
const maxDoublings = 4

type classQueue struct {
	wake   chan struct{}
	queue  []frame
	queued int // bytes
	open   []byte
	number uint64 // of the frame that is open, or will be
	lost   bool   // the queue was full
	due    bool   // a frame is to be sent even if it is empty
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
		r.writers.Go(func() { q.write(ctx, class, wake) })
	}
}

// open begins an epoch; what waits of an older one is dropped.
func (q *sendQueue) open(epoch uint64) {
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

// control queues a frame of its own.
func (q *sendQueue) control(kind byte, payload []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if kind == kindHello {
		q.hello = payload
	}
	if l := &q.classes[Control]; len(l.queue) < 64 { // more can only be beats
		l.push(frame{kind, payload})
	}
}

// heard ends the repetition of hello.
func (q *sendQueue) heard() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.hello = nil
}

// beat queues a beat, and an empty frame on each class.
func (q *sendQueue) beat(epoch uint64, kind byte, b *Beat) {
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
		q.control(kind, payload)
	}
}

// message queues a message. after: whether the receiver is to wait for what was sent for the shard on Bulk.
func (q *sendQueue) message(class Class, epoch uint64, shard uint32, m proto.Message) bool {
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
	if !l.lost && !q.encode(l, after, m) {
		return true // the other end does not wait for it: the next epoch could not bring it either
	}
	q.sent++
	if class == Bulk && shard < Shards {
		q.bulk++
		q.lastBulk[shard] = q.bulk
	}
	l.signal()
	return true
}

// encode writes a record straight into the frame that is open; false if m has none.
func (q *sendQueue) encode(l *classQueue, after uint64, m proto.Message) bool {
	size := proto.Size(m)
	full := l.queued+len(l.open)+size > q.remote.cfg.Queue<<q.doublings
	if full || size > maxMessage {
		if full && q.doublings < maxDoublings { // or the next epoch, which sends as much, would end so too
			q.doublings++
		}
		*l = classQueue{wake: l.wake, number: l.number + 1, lost: true, due: true}
		return true
	}
	if l.open == nil {
		l.begin(q.epoch, size)
	}
	before := len(l.open)
	l.open = binary.AppendUvarint(l.open, uint64(size))
	if q.kind == kindUp {
		l.open = binary.AppendUvarint(l.open, after)
	}
	b, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(l.open, m)
	if err != nil { // text that is not UTF-8: nothing of it may remain
		q.remote.cfg.Log.Error("link: cannot encode a message", "peer", q.remote.cfg.Peer, "error", err)
		l.open = l.open[:before]
		return false
	}
	for l.open = b; len(l.open) > maxFrame; {
		rest := l.open[maxFrame:]
		l.seal(q.kind, l.open[:maxFrame:maxFrame])
		l.begin(q.epoch, len(rest))
		l.open = append(l.open, rest...)
	}
	return true
}

func (l *classQueue) begin(epoch uint64, size int) {
	l.open = make([]byte, 0, max(startFrame, min(size+64, maxFrame+64)))
	l.open = binary.AppendUvarint(l.open, epoch)
	l.open = binary.AppendUvarint(l.open, l.number)
}

// seal queues a frame that is full.
func (l *classQueue) seal(kind byte, b []byte) {
	l.number++
	l.open = nil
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

// next is the next frame to send of a class.
func (q *sendQueue) next(class Class) (f frame, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	l := &q.classes[class]
	if len(l.queue) == 0 && q.epoch != 0 {
		if l.open == nil && l.due {
			l.begin(q.epoch, 0)
		}
		if l.open != nil {
			l.seal(q.kind, l.open)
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

// write sends what is queued on a class. What gathers while one frame is being sent goes as the next.
func (q *sendQueue) write(ctx context.Context, class Class, wake <-chan struct{}) {
	for ctx.Err() == nil {
		if f, ok := q.next(class); ok {
			q.remote.send(class, f.kind, f.payload)
			continue
		}
		var again <-chan time.Time
		q.mu.Lock()
		hello := q.hello
		q.mu.Unlock()
		if class == Control && hello != nil {
			again = time.After(patience)
		}
		select {
		case <-wake:
		case <-ctx.Done():
		case <-again:
			q.remote.send(class, kindHello, hello)
		}
	}
}

// classReader puts the records of one class together again.
type classReader struct {
	mu     sync.Mutex
	epoch  uint64
	number uint64 // of the next frame
	part   []byte // a record whose end is yet to come
}

// verdict on a frame.
type verdict uint8

const (
	good verdict = iota
	old          // of an epoch that is over, or not known
	gap
)

// take cuts a frame of the present epoch into records. before: each has the number of a
// message on Bulk that goes before. A record that each does not take is a gap.
func (l *classReader) take(payload []byte, present uint64, before bool,
	each func(after uint64, record []byte) bool) verdict {
	epoch, n := binary.Uvarint(payload)
	number, k := binary.Uvarint(payload[max(n, 0):])
	if n <= 0 || k <= 0 {
		return gap
	}
	if epoch != present || epoch == 0 {
		return old
	}
	if l.epoch != epoch {
		l.epoch, l.number, l.part = epoch, 0, nil
	}
	if number != l.number {
		return gap
	}
	l.number++
	b := payload[n+k:]
	joined := len(l.part) > 0
	if joined {
		b = append(l.part, b...)
		l.part = nil
	}
	for len(b) > 0 {
		size, n := binary.Uvarint(b)
		after, k := uint64(0), 0
		if before && n > 0 {
			after, k = binary.Uvarint(b[n:])
		}
		if n < 0 || k < 0 || size > maxMessage {
			return gap
		}
		if head := n + k; n > 0 && (k > 0 || !before) && uint64(len(b)-head) >= size {
			if !each(after, b[head:head+int(size)]) {
				return gap
			}
			b = b[head+int(size):]
			continue
		}
		l.part = b
		if !joined {
			l.part = bytes.Clone(b)
		}
		break
	}
	return good
}
