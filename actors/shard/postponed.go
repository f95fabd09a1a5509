package shard

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

const (
	postponedEvery    = 10 * time.Millisecond
	maxPostponedBytes = 1 << 20
)

// postponed holds the transfers that arrived while the store was behind or their actor was not ready, and applies
// them as soon as it can. Their sources retry too, but back off for up to a minute, so a large fan-out would end in a
// long tail on an idle node. It is safe to lose.
type postponed struct {
	queue []*link.Up
	known map[transferID]bool // the transfers in queue
	bytes int
	due   time.Time // of the next step; zero if queue is empty
}

type transferID struct {
	source          uint32
	generation, seq uint64
}

func idOf(t *link.Transfer) transferID { return transferID{t.Source, t.Generation, t.Seq} }

// add queues a transfer, unless it is queued already or there is no room.
func (p *postponed) add(m *link.Up, now time.Time) {
	id := idOf(m.GetTransfer())
	if p.known[id] || p.bytes >= maxPostponedBytes {
		return
	}
	if p.known == nil {
		p.known, p.due = map[transferID]bool{}, now.Add(postponedEvery)
	}
	p.queue, p.known[id] = append(p.queue, m), true
	p.bytes += proto.Size(m)
}

// hasLazyFrom reports whether a lazy transfer from a shard is queued.
func (p *postponed) hasLazyFrom(source uint32) bool {
	return slices.ContainsFunc(p.queue, func(m *link.Up) bool {
		return m.GetTransfer().Lazy && m.GetTransfer().Source == source
	})
}

// RetryPostponed offers the postponed transfers to their actors again. Call it when DurableSpec.Ready may agree now, so
// that later transfers of the same batch do not overtake them.
func (s *Shard) RetryPostponed(now time.Time) { s.transfers.postponed.step(s, now) }

// step applies a group of transfers, which share a log entry. It leaves most of the store's capacity to commands and
// to transfers that have just arrived.
func (p *postponed) step(s *Shard, now time.Time) {
	for range min(len(p.queue), maxGroup) {
		if !s.Storage.KeepsUp() || !s.node.bytesInFlight.ample() {
			break
		}
		m := p.queue[0]
		p.queue[0], p.queue = nil, p.queue[1:]
		delete(p.known, idOf(m.GetTransfer()))
		p.bytes -= proto.Size(m)
		s.transfers.receive(m, now) // like a retry, it is ignored if the transfer is done
	}
	if p.due = now.Add(postponedEvery); len(p.queue) == 0 {
		*p = postponed{}
	}
}
