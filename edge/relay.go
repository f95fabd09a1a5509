package edge

import (
	"context"

	"muster/actors/link"
	"muster/edge/hub"
)

// Edge nodes have no links to each other, so a core node relays their requests.

// relayTries is how many shards askEdge tries. Any shard can relay a request, so losing a core node delays nothing.
const relayTries = 16

// askEdge sends an idempotent request to another edge node, through the given shard first. It returns nil if no answer
// comes in time.
func (e *Edge) askEdge(ctx context.Context, first uint32, m *link.Relay) *link.Down {
	ctx, cancel := context.WithTimeout(ctx, 2*e.cfg.AttachTimeout)
	defer cancel()
	answers := make(chan *link.Down, 1)
	for try := range uint32(relayTries) {
		shard := (first + try) % link.Shards
		h := e.Hubs().Of(shard)
		h.Send(func() { h.CallNow(shard, relayMessage(m), nil, func(d *link.Down) { answers <- d }) })
		select {
		case d := <-answers:
			if d != nil && !hub.Moved(d) {
				return d
			}
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}

func relayMessage(m *link.Relay) *link.Up {
	return &link.Up{Body: &link.Up_Ask{Ask: &link.Ask{What: &link.Ask_Relay{Relay: m}}}}
}

func (e *Edge) receiveRelay(d *link.Down) bool {
	if m := d.GetRelay(); m != nil {
		go e.answerEdge(d.Shard, m)
	}
	return d.GetRelay() != nil
}

// answerEdge answers another edge node through the shard that relayed its request. It may block.
func (e *Edge) answerEdge(shard uint32, m *link.Relay) {
	answer := &link.Answer{Code: link.Code_BAD_REQUEST}
	if post := m.GetPost(); post != nil {
		answer = e.conns.ReceivePost(post)
	}
	h := e.Hubs().Of(shard)
	h.Send(func() {
		if c := m.GetCensus(); c != nil {
			answer = e.countSockets(shard, c)
		}
		answer.Call = m.Call
		h.Notify(shard, relayMessage(&link.Relay{Edge: m.Edge, What: &link.Relay_Answer{Answer: answer}}))
	})
}
