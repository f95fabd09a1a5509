package session

import (
	"time"

	"muster/clients/wire"
	"muster/edge/admission"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// shedCommand rejects a command, and returns true, if the hub's gate does not admit it.
func (sv *Service) shedCommand(s *conn.Socket, c *wire.Command, arrived int64) bool {
	rule := request.Of(c).Spec.Overload
	if alwaysAdmitted(s, c, rule) || sv.passesGate(s, c, arrived) {
		return false
	}
	sv.hub.Group.Count.Shed.Add(1)
	if c.Id != 0 || rule != wire.CommandSpec_DROPPED {
		sv.hub.Conns.Count.Refused.Add(1)
		busy := &wire.Reply_Error{Error: wire.CodeBusy.Error(admission.Overloaded, admission.RetryAfter())}
		sv.hub.Out.PostReply(s, &wire.Reply{Id: c.Id, Body: busy}) // rejections share a write
	}
	return true
}

func (sv *Service) passesGate(s *conn.Socket, c *wire.Command, arrived int64) bool {
	if isCast(c) {
		return sv.hub.Gate.AdmitTransient(arrived)
	}
	return sv.hub.Gate.Admit(&userOf(s.User).account, request.Work(c), arrived)
}

// alwaysAdmitted reports whether a command keeps its session current, or could not be retried. Clients end
// subscriptions and sign out with commands that have no ID.
func alwaysAdmitted(s *conn.Socket, c *wire.Command, rule wire.CommandSpec_Overload) bool {
	needsID := rule != wire.CommandSpec_DROPPED && rule != wire.CommandSpec_REJECTED_WITHOUT_ID
	return rule == wire.CommandSpec_ADMITTED || s.Is(saidBye) || c.Id == 0 && needsID
}

// reserveTurn returns how long a command must wait because it is large.
func (sv *Service) reserveTurn(s *conn.Socket, c *wire.Command) time.Duration {
	return sv.hub.Gate.ReserveTurn(&userOf(s.User).account, request.Work(c))
}

// delayIfLarge reports whether a command has to wait. If so, the socket's later commands wait behind it. A command that
// the user has no budget for does not wait to be rejected.
func (x *socketCommand) delayIfLarge() bool {
	s, sv := x.s, x.home
	if s.WorkWait() > 0 || s.Closing() {
		return false
	}
	wait := sv.reserveTurn(s, x.Command)
	if wait == 0 {
		return false
	}
	x.holdBehind()
	stateOf(s).extra.delayed = true
	sv.hub.After(wait, func() {
		if !s.Closing() { // otherwise, see runDelayed
			releaseHeld(s, 0)
		}
	})
	return true
}

// runDelayed runs the delayed commands of a client that has left. Without the delay, they would have run by now.
func runDelayed(s *conn.Socket) {
	queue := stateOf(s).extra
	if queue == nil || !queue.delayed {
		return
	}
	held := queue.held
	queue.held, queue.delayed = nil, false
	for _, x := range held {
		if x.stillAllowed() {
			x.startOrQueue()
		}
	}
}

// queueConnect passes a connect to the hub's gate.
func (sv *Service) queueConnect(o *opener) {
	s := o.socket
	if s.Closing() {
		return
	}
	sv.openers[s.ID] = o
	if wait := sv.reserveTurn(s, o.command); wait > 0 {
		sv.hub.After(wait, func() { sv.queueConnect(o) })
		return
	}
	o.admission.Start = func() {
		sv.markQueued(o, false)
		if !sv.hub.HasLeader(s.User.Shard) { // it must not keep the users of other shards waiting
			sv.hub.Gate.EndConnect(&o.admission)
		}
		sv.attach(o)
	}
	o.admission.Reject = func(retryAfter time.Duration) {
		sv.hub.Group.Count.Shed.Add(1)
		why := conn.CloseReason{Code: wire.CloseRateLimited, Retry: retryAfter}
		sv.rejectConnect(o, wire.CodeBusy.Error(admission.Overloaded, 0), why)
	}
	sv.markQueued(o, true)
	sv.hub.Gate.QueueConnect(&o.admission)
}

// markQueued keeps the gauge of waiting connects.
func (sv *Service) markQueued(o *opener, queued bool) {
	switch {
	case queued == o.queued:
	case queued:
		sv.all.Count.Waiting.Add(1)
	default:
		sv.all.Count.Waiting.Add(-1)
	}
	o.queued = queued
}

// removeOpener ends a connect, answered or not. failure is the cause for its span, or empty.
func (sv *Service) removeOpener(o *opener, failure string) {
	o.span.End(failure)
	delete(sv.openers, o.socket.ID)
	sv.markQueued(o, false)
	sv.hub.Gate.EndConnect(&o.admission)
}
