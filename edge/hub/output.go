package hub

import (
	"runtime"
	"slices"

	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// FrameTarget is the size in bytes at which a batch is closed. A stalled socket may hold twice this in its queue.
const FrameTarget = 4 << 10

// Output batches what one hub writes to sockets.
//
// A socket's pending output consists of whole frames and of updates. Frames are never dropped or merged, and go out in
// the next flush. An update is only a reference that the [Source] encodes when the socket is writable, so the latest
// value wins and a stalled reader costs four bytes per update. A socket with pending output is always in the dirty
// list, in the ring of delayed writes, or waiting to be woken.
type Output struct {
	hub    *Hub
	bit    uint64 // identifies the hub to conn.Socket.Writable
	source Source

	pending   map[uint32]*Pending // by socket index
	spare     []*Pending
	dirty     []uint32 // the sockets to write to in the next flush
	delayed   ring
	corked    []corkedSocket // oldest first
	flushSent bool           // a flush is in the mailbox
	flushTask func()         // allocated once
	joined    []byte         // scratch space

	fanout *Fanout                          // of the message of this turn, if it is traced
	writes map[*conn.Socket][]*tracing.Span // of writes that the kernel has not taken yet
}

// Source encodes the updates that it has queued with [Output.Queue].
type Source interface {
	// NextFrame removes at least one reference from the front of p.Refs and returns the frame for those removed, which
	// may be empty. A frame that is not shared is valid until the next call.
	NextFrame(s *conn.Socket, p *Pending, now int64) (frame []byte, shared bool)
	// Discard is called with the references that were queued for a socket that has closed.
	Discard(socket uint32, refs []uint32)
}

// Pending is the output that one hub has yet to write to one socket.
type Pending struct {
	Refs  []uint32 // the updates, in the terms of the Source
	Since int64    // clock ms at which the oldest item was queued

	dirty  bool     // it is in the dirty list
	due    int64    // when it is due in the ring, or 0
	frames [][]byte // they precede the updates, in the same write
}

func (o *Output) init(h *Hub) {
	*o = Output{hub: h, bit: 1 << h.Index, pending: map[uint32]*Pending{}, writes: map[*conn.Socket][]*tracing.Span{}}
	o.flushTask = o.runFlushTask
}

// SetSource sets the hub's only source of updates. Call it before the edge node has a link.
func (o *Output) SetSource(source Source) { o.source = source }

// Writable reports whether a socket's write queue is empty. If not, the Wake hooks run once it is.
func (o *Output) Writable(s *conn.Socket) bool { return s.Writable(o.bit) }

// Post writes a frame in the next flush, together with whatever else is pending for the socket, so that a reply and
// the push that it causes share one write. The frame must never be modified.
func (o *Output) Post(s *conn.Socket, frame []byte) {
	if s.Closing() {
		return
	}
	p := o.pending[s.Index]
	if p == nil {
		p = o.newPending(s.Index, o.hub.Now())
	}
	p.frames = append(p.frames, frame)
	o.markDirty(s.Index, p)
}

// PostReply posts the reply to a command. A command without an ID gets only errors.
func (o *Output) PostReply(s *conn.Socket, r *wire.Reply) {
	if s.Is(conn.Sessionless) { // it gets no pushes to stay in order with
		s.Send(r)
	} else if r.Id != 0 || r.GetError() != nil {
		frame := conn.ReplyFrame(r)
		s.ChargeReply(len(frame))
		o.Post(s, frame)
	}
}

// HasPosted reports whether frames are waiting for the next flush. A direct write would overtake them.
func (o *Output) HasPosted(s *conn.Socket) bool {
	p := o.pending[s.Index]
	return p != nil && len(p.frames) > 0
}

// Queue adds an update for a socket. The caller must pass the result to Schedule.
func (o *Output) Queue(socket, ref uint32, now int64) *Pending {
	p := o.pending[socket]
	if p == nil {
		p = o.newPending(socket, now)
	}
	p.Refs = append(p.Refs, ref)
	return p
}

// Schedule makes sure that a socket's pending output is written no later than due, in clock ms.
func (o *Output) Schedule(socket uint32, p *Pending, due, now int64) {
	if due <= now {
		o.markDirty(socket, p)
	} else if p.due == 0 || due < p.due {
		p.due = due
		o.delayed.add(socket, due, now)
		o.hub.rearmBefore(due)
	}
}

// Unqueue withdraws an update.
func (o *Output) Unqueue(socket, ref uint32) {
	if p := o.pending[socket]; p != nil {
		if i := slices.Index(p.Refs, ref); i >= 0 {
			p.Refs = slices.Delete(p.Refs, i, i+1)
		}
	}
}

// Wake runs the Wake hooks for a socket, and writes its pending output in the next flush.
func (o *Output) Wake(s *conn.Socket) {
	for i := range o.hub.features {
		if wake := o.hub.features[i].Wake; wake != nil {
			wake(s)
		}
	}
	o.checkWrites(s)
	if p := o.pending[s.Index]; p != nil && o.hub.Conns.Sockets.At(s.Index) == s {
		o.markDirty(s.Index, p)
	}
}

func (o *Output) markDirty(socket uint32, p *Pending) {
	p.due = 0
	if !p.dirty {
		p.dirty, o.dirty = true, append(o.dirty, socket)
		o.FlushSoon()
	}
}

// markDue marks the sockets whose delay has passed.
func (o *Output) markDue(now int64) {
	o.delayed.takeDue(now, func(socket uint32) {
		if p := o.pending[socket]; p != nil && p.due > now {
			o.delayed.add(socket, p.due, now)
		} else if p != nil && p.due != 0 {
			o.markDirty(socket, p)
		}
	})
}

// FlushSoon flushes after the messages that are in the mailbox now.
func (o *Output) FlushSoon() {
	if !o.flushSent {
		o.flushSent = true
		// Go runs the hub as soon as one shard has woken it. The other shards that are ready add their output first.
		runtime.Gosched()
		o.hub.Send(o.flushTask)
	}
}

func (o *Output) runFlushTask() {
	defer func() { // also after a panic
		o.flushSent = false
		if len(o.corked) > 0 {
			o.FlushSoon()
		}
	}()
	o.Flush()
}

// Flush writes all output that is due, and a slice of the broadcasts.
func (o *Output) Flush() {
	h := o.hub
	now := h.Now()
	for i := range h.features {
		if flush := h.features[i].Flush; flush != nil {
			flush()
		}
	}
	for _, socket := range o.dirty {
		if p := o.pending[socket]; p != nil && p.dirty {
			p.dirty = false
			o.flushSocket(socket, p, now)
		}
	}
	o.dirty = o.dirty[:0]
	o.uncorkSlice(now)
}

// flushSocket writes a socket's pending output for as long as the kernel takes it.
func (o *Output) flushSocket(socket uint32, p *Pending, now int64) {
	s := o.hub.Conns.Sockets.At(socket)
	if s == nil || s.Closing() {
		o.discard(socket)
		return
	}
	for len(p.Refs) > 0 || len(p.frames) > 0 {
		if !s.UpdatesHeld() && o.Writable(s) {
			o.writeOnce(s, p, now)
			continue
		}
		for _, frame := range p.frames {
			s.Deliver(frame, true)
		}
		p.frames = nil
		if len(p.Refs) > 0 {
			return // until the socket wakes the hub
		}
	}
	o.recycle(socket, p)
	o.checkWrites(s)
}

// writeOnce writes the pending frames and one frame of updates with a single system call.
func (o *Output) writeOnce(s *conn.Socket, p *Pending, now int64) {
	var frame []byte
	var shared bool
	if len(p.Refs) > 0 {
		frame, shared = o.source.NextFrame(s, p, now)
	}
	if len(p.frames) > 0 {
		o.joined = o.joined[:0]
		for _, b := range p.frames {
			o.joined = append(o.joined, b...)
		}
		o.joined, p.frames = append(o.joined, frame...), nil
		frame, shared = o.joined, false
	}
	if len(frame) > 0 {
		s.Deliver(frame, shared)
	}
	if cap(o.joined) > wire.MaxFrame {
		o.joined = nil
	}
}

// discard drops the pending output of a socket that has closed.
func (o *Output) discard(socket uint32) {
	if p := o.pending[socket]; p != nil {
		o.source.Discard(socket, p.Refs)
		o.recycle(socket, p)
	}
}

func (o *Output) newPending(socket uint32, now int64) (p *Pending) {
	if n := len(o.spare); n > 0 {
		p, o.spare = o.spare[n-1], o.spare[:n-1]
	} else {
		p = &Pending{Refs: make([]uint32, 0, 4)}
	}
	p.Since, o.pending[socket] = now, p
	return p
}

func (o *Output) recycle(socket uint32, p *Pending) {
	delete(o.pending, socket)
	if cap(p.Refs) <= 64 && len(o.spare) < 1024 {
		*p = Pending{Refs: p.Refs[:0]}
		o.spare = append(o.spare, p)
	}
}
