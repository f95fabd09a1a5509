package watch

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

const (
	sameUserGap = 100    // the least ms between two views of one user for one socket
	quietBatch  = 1000   // ms for which changes of users who are not on the client's screen are batched
	inactiveMax = 200    // changes that are held for an inactive client
	inactiveAge = 60_000 // ms for which they are held
)

// queueIfOwed queues the target's view for a row, unless the client already has the same view from an earlier leader.
func (sv *Service) queueIfOwed(ref uint32, t *Target, r *row, now int64) {
	if r.is(rowOwed | rowQueued) {
		sv.queue(ref, t, r, now)
	} else {
		sv.Count.Withheld.Add(1)
	}
}

// queue adds the target to the pending output of a row's socket. If it is already there, the new view has simply
// replaced the old one.
func (sv *Service) queue(ref uint32, t *Target, r *row, now int64) {
	out, sockets, index := &sv.hub.Out, &sv.hub.Conns.Sockets, r.socket()
	r.set(rowOwed, false)
	if f := out.Fanout(); f != nil {
		out.TraceWrite(f, sockets.At(index))
	}
	if r.is(rowQueued) {
		sv.Count.Merged.Add(1)
		return
	}
	s := sockets.At(index)
	if s == nil || s.Closing() {
		return
	}
	r.set(rowQueued, true)
	t.queued++
	p := out.Queue(index, ref, now)
	out.Schedule(index, p, sv.dueAt(s, p, r, now), now)
}

func (t *Target) unqueue(r *row) {
	r.set(rowQueued, false)
	t.queued--
	t.dropUnusedViews()
}

// dueAt returns when a row's view may be written. That is now, with these exceptions:
//   - An inactive client gets changes in batches.
//   - Users who are not on the client's screen are sent once a second.
//   - The same user is not sent twice within 100 ms.
func (sv *Service) dueAt(s *conn.Socket, p *hub.Pending, r *row, now int64) int64 {
	switch {
	case s.Is(conn.Inactive):
		if len(p.Refs) >= inactiveMax {
			return now
		}
		return p.Since + inactiveAge
	case r.is(rowQuiet):
		return p.Since + quietBatch
	}
	if ago := uint32(now) - r.sent; r.sent != 0 && ago < sameUserGap {
		return now + int64(sameUserGap-ago)
	}
	return now
}

// NextFrame implements [hub.Source]. It encodes one frame of presences.
func (sv *Service) NextFrame(s *conn.Socket, p *hub.Pending, now int64) (frame []byte, shared bool) {
	sv.parts = sv.parts[:0]
	var last *encodedView
	size, n := 0, 0
	for ; n < len(p.Refs) && size < hub.FrameTarget; n++ {
		t := sv.target(p.Refs[n])
		r := t.row(s.Index)
		if r == nil || !r.is(rowQueued) {
			continue
		}
		if v := t.sentFor(r.mask()); v != nil && v.current != nil { // otherwise the view for a new mask is yet to come
			last = v.current
			b := last.encode()
			sv.parts, size = append(sv.parts, b), size+len(b)
		}
		r.sent = max(uint32(now), 1)
		t.unqueue(r)
	}
	p.Refs = append(p.Refs[:0], p.Refs[n:]...)
	views := len(sv.parts)
	if views == 0 {
		return nil, false
	}
	sv.Count.Deliveries.Add(int64(views))
	sv.Count.Frames.Add(1)
	if views == 1 {
		return last.frameAlone(), true
	}
	sv.frame = wire.AppendPresencePush(conn.NewFrame(sv.frame), sv.parts...)
	return conn.SealFrame(sv.frame), false
}

// Discard implements [hub.Source].
func (sv *Service) Discard(socket uint32, refs []uint32) {
	for _, ref := range refs {
		t := sv.target(ref)
		if r := t.row(socket); r != nil && r.is(rowQueued) {
			t.unqueue(r)
		}
	}
}

// encodedView is what the watchers with one mask see of a user. It is encoded at most once.
type encodedView struct {
	user          string
	term, version uint64
	view          *link.View // nil means offline with nothing to show
	json, frame   []byte
}

// encode returns the view as an element of a presence push.
func (v *encodedView) encode() []byte {
	if v.json == nil {
		v.json = PresenceOf(v.user, v.term, v.version, v.view).AppendJSON(nil)
	}
	return v.json
}

// frameAlone returns a frame that carries only this view.
func (v *encodedView) frameAlone() []byte {
	if v.frame == nil {
		b := conn.NewFrame(make([]byte, 0, len(v.encode())+wire.PresencePushOverhead+conn.MaxHeader))
		v.frame = conn.SealFrame(wire.AppendPresencePush(b, v.json))
	}
	return v.frame
}
