package hub

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/admission"
)

// Answer receives the reply to a call, exactly once and in a turn of the calling hub. The reply is nil if the call
// timed out, or if the shard's leader was lost and the request cannot be repeated safely.
type Answer func(*link.Down)

// call is a request to a shard that has not been answered yet.
type call struct {
	answer  Answer
	shard   uint32
	started int64    // clock ms
	expires int64    // clock ms
	retry   *link.Up // the request, if it may be sent again
	unsafe  bool     // retry only if the leader confirms that it has not started on the request
	waiting bool     // for the shard to open
	span    *tracing.Span
}

type deadline struct {
	at   int64
	call uint64
}

type timeoutClass int

const (
	short timeoutClass = iota // Config.ShortTimeout
	long                      // Config.CallTimeout
)

// Call sends a request to a shard, waiting for a leader if necessary. If the leader is lost before it answers, the
// request goes to the next one, unless it might take effect twice. The call's span is a child of parent, which may be
// nil.
func (h *Hub) Call(shard uint32, up *link.Up, parent *tracing.Span, answer Answer) {
	if id, ok := h.startCall(shard, long, up, parent, answer); ok {
		h.sendOrWait(shard, id, up)
	}
}

// CallNow is like Call, but fails at once if the shard has no leader, and never repeats the request.
func (h *Hub) CallNow(shard uint32, up *link.Up, parent *tracing.Span, answer Answer) {
	if id, ok := h.startCall(shard, long, up, parent, answer); ok && !h.sendCall(h.calls[id], up) {
		h.finishCall(id, nil)
	}
}

// CallShort is CallNow with the short timeout.
func (h *Hub) CallShort(shard uint32, up *link.Up, answer Answer) {
	if id, ok := h.startCall(shard, short, up, nil, answer); ok && !h.Notify(shard, up) {
		h.finishCall(id, nil)
	}
}

// CallCached answers a request with a reply that is already known. It is measured and traced like any other call.
func (h *Hub) CallCached(shard uint32, up *link.Up, parent *tracing.Span, reply *link.Down, answer Answer) {
	id, _ := h.startCall(shard, long, up, parent, answer)
	h.finishCall(id, reply)
}

// Backoff runs then after the call timeout, or earlier if the shard loses its leader.
func (h *Hub) Backoff(shard uint32, then func()) {
	h.registerCall(shard, long, func(*link.Down) { then() })
}

func (h *Hub) registerCall(shard uint32, class timeoutClass, answer Answer) (uint64, *call) {
	timeout := h.Group.cfg.CallTimeout
	if class == short {
		timeout = h.Group.cfg.ShortTimeout
	}
	id, c := h.Group.NextID(), &call{answer: answer, shard: shard, started: h.Now()}
	c.expires = c.started + timeout.Milliseconds()
	h.calls[id], h.deadlines[class] = c, append(h.deadlines[class], deadline{c.expires, id})
	h.rearmBefore(c.expires)
	return id, c
}

// startCall registers a call and puts its ID and span into the request. If up is not a request, it fails the call.
func (h *Hub) startCall(shard uint32, class timeoutClass, up *link.Up, parent *tracing.Span,
	answer Answer) (id uint64, ok bool) {
	id, c := h.registerCall(shard, class, answer)
	if !setCallID(up, id) {
		h.finishCall(id, nil)
		return id, false
	}
	if parent != nil {
		c.span = parent.Child("call").Number("muster.shard", uint64(shard))
		up.Trace = c.span.Trace()
	}
	return id, true
}

// sendOrWait sends a call's request, or keeps it until the shard opens. It also decides whether the request may be
// repeated. A user's act and a request to a room's occupants never are. A room command without a client ID is repeated
// only if the leader reports that it has not started on it.
func (h *Hub) sendOrWait(shard uint32, id uint64, up *link.Up) {
	if a := up.GetAttach(); a != nil {
		if s := h.Conns.Sockets.ByID(a.Conn); s == nil || s.Closing() {
			return // attaching a closed socket would replace the client's new session, or leave one that nobody ends
		}
	}
	c, act := h.calls[id], up.GetAct()
	if up.GetRoom() == nil && (act == nil || act.GetCommand() != nil) {
		c.retry = &link.Up{Body: up.Body, Trace: up.Trace} // the link keeps up
		c.unsafe = act != nil && !act.List && len(act.Id) == 0
	}
	c.waiting = false
	if !h.sendCall(c, up) {
		h.waitForLeader(id, c, up)
	}
}

// sendCall sends the request of a call, and returns false if the shard is unreachable.
func (h *Hub) sendCall(c *call, up *link.Up) bool {
	if isSheddable(up) {
		up.TimeoutMs = uint32(max(c.expires-h.Now(), 1))
	}
	return h.Notify(c.shard, up)
}

// isSheddable reports whether an overloaded shard may reject a request. That is true of queries, and of commands unless
// the schema exempts them. A shard must handle the other requests, because they tell it what the edge node holds.
func isSheddable(up *link.Up) bool {
	if act := up.GetAct(); act != nil {
		return wire.SpecOf(methodOf(act)).GetOverload() != wire.CommandSpec_ADMITTED_BY_SHARD
	}
	return up.GetAsk() != nil && !deletesContent(up.GetAsk())
}

// deletesContent reports whether a query is one shard's part of an erasure or a removal. The other shards do theirs
// regardless, so rejecting it would leave the work half done.
func deletesContent(ask *link.Ask) bool {
	return ask.GetErased() != nil || ask.GetRemoval() != nil && !ask.GetRemoval().Check
}

// methodOf returns the command that an act carries out, or "" if the protocol has none for it.
func methodOf(act *link.Act) string {
	switch act.What.(type) {
	case *link.Act_Claim:
		return "claim"
	case *link.Act_EndClaim:
		return "claim.end"
	case *link.Act_Invisible:
		return "status"
	case *link.Act_StatusUpdate:
		return "status.update"
	case *link.Act_Audience:
		return "audience"
	case *link.Act_Relations:
		return "block"
	case *link.Act_Contact:
		return "contact"
	case *link.Act_Publish:
		return "publish"
	case *link.Act_NotifyWhen:
		return "notify_when"
	case *link.Act_Device:
		return "device"
	case *link.Act_Ack:
		return "ack"
	}
	return act.GetCommand().Name()
}

// waitForLeader keeps a call's request until its shard opens, or fails the call if too many bytes are waiting.
func (h *Hub) waitForLeader(id uint64, c *call, up *link.Up) {
	if up.GetAct().GetEnter() != nil { // it is valid only in order with the session's other messages to the room
		act := proto.CloneOf(up.GetAct())
		act.Enter, up = nil, &link.Up{Body: &link.Up_Act{Act: act}, Trace: up.Trace}
	}
	waiting := &h.shards[c.shard].waiting
	waiting.dropEnded(h.calls)
	if c.waiting = waiting.add(id, up); !c.waiting {
		h.finishCall(id, nil)
		return
	}
	c.span.Note("waits for a leader")
}

// sendWaiting sends the requests that waited for a shard, in the order of their calls.
func (h *Hub) sendWaiting(shard uint32) {
	waiting := h.shards[shard].waiting.calls
	h.shards[shard].waiting = waitingCalls{}
	slices.SortFunc(waiting, func(a, b waitingCall) int { return cmp.Compare(a.id, b.id) })
	for _, w := range waiting {
		if h.calls[w.id] != nil {
			h.sendOrWait(shard, w.id, w.up)
		}
	}
}

// finishCall passes a reply to its caller, and returns false if the call has already ended. If the reply says that the
// core node has lost the shard, a repeatable request waits for the next leader instead.
func (h *Hub) finishCall(id uint64, reply *link.Down) bool {
	c := h.calls[id]
	if c == nil {
		return false
	}
	undecided := reply.GetResult().GetCode() == link.Code_UNKNOWN_OUTCOME
	if c.retry != nil && !c.waiting && (Moved(reply) || undecided && !c.unsafe) {
		h.waitForLeader(id, c, c.retry)
		return true
	}
	delete(h.calls, id)
	h.Group.cfg.ObserveCall(h.Now() - c.started)
	switch {
	case c.span == nil:
	case reply != nil:
		c.span.Text("muster.core", reply.Node).End(Failure(reply))
	case h.shards[c.shard].link != nil:
		c.span.End("the core did not answer in time")
	default:
		c.span.End("the core that led the shard is gone")
	}
	c.answer(reply)
	return true
}

func (h *Hub) expireCalls(now int64) {
	for class := range h.deadlines {
		for list := &h.deadlines[class]; len(*list) > 0 && (*list)[0].at <= now; {
			id := (*list)[0].call
			*list = (*list)[1:]
			h.finishCall(id, nil)
		}
	}
}

// nextExpiry returns when the first open call times out, or 0 if there is none.
func (h *Hub) nextExpiry() (at int64) {
	for class, list := range h.deadlines {
		for len(list) > 0 && h.calls[list[0].call] == nil {
			list = list[1:]
		}
		if len(list) == 0 {
			list = nil
		} else {
			at = earlier(at, list[0].at)
		}
		h.deadlines[class] = list
	}
	return at
}

// Errors of [Group.Call].
var (
	ErrUnreachable = errors.New("edge: the shard cannot be reached now")
	ErrTimeout     = errors.New("edge: the core node did not respond in time")
)

// Call is the blocking form of [Hub.Call], for use outside a turn. up must name its shard.
func (g *Group) Call(ctx context.Context, up *link.Up) (*link.Down, error) {
	if up.Shard >= link.Shards {
		return nil, errors.New("edge: no such shard")
	}
	timeout := time.NewTimer(g.cfg.CallTimeout)
	defer timeout.Stop()
	h, reply, span := g.Hubs.Of(up.Shard), make(chan *link.Down, 1), tracing.From(ctx)
	arrived := h.Now()
	h.Send(func() {
		switch {
		case h.Term(up.Shard) == 0: // the process has just started: fail fast, so that the caller tries another node
			reply <- nil
			return
		case ctx.Err() != nil || h.Now()-arrived >= g.cfg.CallTimeout.Milliseconds(): // the caller has given up
			return
		case up.GetAct() != nil && !h.Gate.Admit(nil, 0, arrived):
			g.Count.Shed.Add(1)
			busy := &link.Result{Code: link.Code_BUSY, Message: admission.Overloaded}
			reply <- &link.Down{Body: &link.Down_Result{Result: busy}}
			return
		}
		h.Call(up.Shard, up, span, func(d *link.Down) {
			for i := range h.features {
				if observe := h.features[i].Observe; observe != nil {
					observe(up, d)
				}
			}
			reply <- d
		})
	})
	select {
	case d := <-reply:
		if d == nil {
			return nil, ErrUnreachable
		}
		return d, nil
	case <-timeout.C:
		return nil, ErrTimeout
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return nil, ErrTimeout
		}
		return nil, ctx.Err()
	case <-g.Conns.Done():
		return nil, ErrUnreachable
	}
}

// CallNow is the blocking form of [Hub.CallNow], for use outside a turn. up must name its shard.
func (g *Group) CallNow(up *link.Up) *link.Down {
	timeout := time.NewTimer(g.cfg.CallTimeout)
	defer timeout.Stop()
	h, reply := g.Hubs.Of(up.Shard), make(chan *link.Down, 1)
	h.Send(func() { h.CallNow(up.Shard, up, nil, func(d *link.Down) { reply <- d }) })
	select {
	case d := <-reply:
		return d
	case <-timeout.C:
		return nil
	case <-g.Conns.Done():
		return nil
	}
}

// setCallID puts a call's ID into a request. It returns false if up is not a request.
func setCallID(up *link.Up, id uint64) bool {
	switch b := up.Body.(type) {
	case *link.Up_Attach:
		b.Attach.Call = id
	case *link.Up_Interest:
		b.Interest.Call = id
	case *link.Up_Act:
		b.Act.Call = id
	case *link.Up_Ask:
		b.Ask.Call = id
	case *link.Up_Query:
		b.Query.Call = id
	case *link.Up_Room:
		b.Room.Call = id
	case *link.Up_Follow:
		b.Follow.Call = id
	default:
		return false
	}
	return true
}

// callID returns the ID of the call that a message answers, or 0. replyOnly is false if the message is also useful
// without a waiting call.
func callID(m *link.Down) (id uint64, replyOnly bool) {
	switch b := m.Body.(type) {
	case *link.Down_Attached:
		return b.Attached.Call, true
	case *link.Down_Result:
		return b.Result.Call, true
	case *link.Down_Answer:
		return b.Answer.Call, true
	case *link.Down_Room:
		return b.Room.Call, true
	case *link.Down_Views:
		return b.Views.Call, false
	case *link.Down_Following:
		return b.Following.Call, false
	}
	return 0, false
}

func replyCode(d *link.Down) link.Code {
	return cmp.Or(d.GetResult().GetCode(), d.GetAnswer().GetCode(), d.GetAttached().GetCode())
}

// Moved reports whether a reply says that the core node does not lead the shard.
func Moved(d *link.Down) bool {
	return cmp.Or(replyCode(d), d.GetFollowing().GetCode()) == link.Code_MOVING
}

// Failure returns the name of the code with which a core node rejected a request, or "". It is meant for spans.
func Failure(d *link.Down) string {
	if code := replyCode(d); code != link.Code_OK {
		return code.String()
	}
	return ""
}
