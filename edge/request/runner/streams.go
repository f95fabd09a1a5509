package runner

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// checksFinishedText reports whether a command ends a stream whose text the hook must approve. m may be nil.
func (m *Moderation) checksFinishedText(c *wire.Command) bool {
	if m == nil || m.Ask == nil || !c.GetAppend().GetEnd() {
		return false
	}
	_, checked := m.Content[wire.Content_STREAM_END]
	return checked
}

// requireApproval makes the stream that a run opens lose its text if it ends without the hook's approval. Otherwise
// its author could avoid the check by abandoning it.
func (m *Moderation) requireApproval(r *Run) {
	if failOpen, checked := m.Content[wire.Content_STREAM_END]; checked && !failOpen && r.Command.GetSend().GetOpen() {
		r.Messages[0].GetAct().TextCheck = &link.TextCheck{Required: true}
	}
}

// approveFinishedText asks the hook about the whole text of a stream that the run ends, and calls then if it approves.
// The text only grows, so its length tells the room what was approved.
func (m *Moderation) approveFinishedText(r *Run, from request.Caller, then func()) {
	chunk := r.Command.GetAppend()
	check := &ContentCheck{
		App: from.App, User: from.User, Command: r.Command.Name(), Offset: chunk.Offset,
		hook: m, failOpen: m.Content[wire.Content_STREAM_END],
	}
	check.Room, check.To, check.ClientID = request.Target(from, r.Command)
	r.readStream(from, check.Room, func(stored *wire.RoomMessage) {
		text := stored.Text
		if chunk.At+uint64(len(chunk.Text)) > uint64(len(text)) {
			text = text[:chunk.At] + chunk.Text
		}
		r.Messages[0].GetAct().TextCheck = &link.TextCheck{Approved: new(uint64(len(text)))}
		if !stored.Open || text == "" {
			then()
			return
		}
		check.Content = []contentItem{{request.ContentName(wire.Content_STREAM_END), "text", text}}
		var err *wire.Error
		r.Transport.Offload(func() { err = check.Ask() }, func() {
			switch {
			case err == nil:
				then()
			case err.Retryable:
				r.Transport.Finish(nil, err)
			default:
				r.endStream(from, wire.OutcomeFailed, &link.TextCheck{Rejected: true}, err)
			}
		})
	})
}

// readStream passes the message that the run appends to, as its caller sees it, to then. It ends the run instead if
// there is no such message, or if the chunk would leave a gap.
func (r *Run) readStream(from request.Caller, room string, then func(stored *wire.RoomMessage)) {
	chunk := r.Command.GetAppend()
	r.Transport.Hold() // or the caller's next command could overtake this one
	r.gatherAll(request.AskMessage(from, room, chunk.Offset), func(responses []*link.Down) {
		stored, err := messageOf(chunk, responses[0])
		if err != nil {
			r.Transport.Finish(nil, err)
			return
		}
		then(stored)
	})
}

// StopStream rejects the run's append with an error, and ends its stream, because the caller may no longer write.
func (r *Run) StopStream(from request.Caller, err *wire.Error) {
	r.endStream(from, wire.OutcomeStopped, &link.TextCheck{}, err)
}

// endStream replaces the run's append with one that only ends the stream, and then fails the run with an error.
func (r *Run) endStream(from request.Caller, outcome string, check *link.TextCheck, err *wire.Error) {
	c := proto.CloneOf(r.Command)
	m := c.GetAppend()
	m.At, m.Text, m.Body, m.Preview, m.ClientId, m.End, m.Outcome = 0, "", "", "", "", true, outcome
	r.Route(from, c)
	r.Messages[0].GetAct().TextCheck = check
	r.Submit(func(_ *wire.Reply, failure *wire.Error) {
		if failure.GetRetryable() {
			err = failure
		}
		r.Transport.Finish(nil, err)
	})
}
