package hub

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/edge/transport/conn"
)

// The bytes of clients' commands that may wait for one shard to open. Further commands fail as if they had timed out.
const (
	maxWaitingBytes        = 4 << 20
	maxWaitingBytesPerUser = 512 << 10
)

// waitingCalls holds the requests that wait for a shard to open.
type waitingCalls struct {
	calls  []waitingCall
	bytes  int                  // of clients' commands
	byUser map[conn.UserKey]int // the same, by sender
}

type waitingCall struct {
	id     uint64
	up     *link.Up
	sender conn.UserKey
	bytes  int // 0 unless it is a client's command
}

// add appends a request. It returns false if the request is a client's command and does not fit.
func (w *waitingCalls) add(id uint64, up *link.Up) bool {
	call, act := waitingCall{id: id, up: up}, up.GetAct()
	if publisher := act.GetPublish().GetSender(); publisher != "" || act.GetSession() != "" {
		call.sender, call.bytes = conn.UserKey{App: act.App, ID: cmp.Or(publisher, act.User)}, proto.Size(act)
		if w.bytes+call.bytes > maxWaitingBytes || w.byUser[call.sender]+call.bytes > maxWaitingBytesPerUser {
			return false
		}
		if w.byUser == nil {
			w.byUser = map[conn.UserKey]int{}
		}
		w.bytes += call.bytes
		w.byUser[call.sender] += call.bytes
	}
	w.calls = append(w.calls, call)
	return true
}

// dropEnded removes the oldest requests for as long as their calls have ended.
func (w *waitingCalls) dropEnded(open map[uint64]*call) {
	for len(w.calls) > 0 && open[w.calls[0].id] == nil {
		if first := w.calls[0]; first.bytes > 0 {
			w.bytes -= first.bytes
			w.byUser[first.sender] -= first.bytes
			if w.byUser[first.sender] == 0 {
				delete(w.byUser, first.sender)
			}
		}
		w.calls[0], w.calls = waitingCall{}, w.calls[1:]
	}
}
