package hub

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

const (
	departuresKept = 10 * time.Second // well over the time that it takes to notice a lost link or leader
	maxDepartures  = 100_000          // per shard and generation
)

// departures holds a shard's recent messages about sockets that have ended, until a leader must have received them. An
// announcement only lists what is still there, but the grace period of the rest depends on why it is gone.
type departures struct {
	current, previous []*link.Up // generations
	repeated          bool       // during the current generation
}

// NotifyDeparture is Notify for a message that reports the end of a socket. An announcement may repeat
// it, so it must be idempotent.
func (h *Hub) NotifyDeparture(shard uint32, m *link.Up) {
	d := &h.shards[shard].departures
	if d.isEmpty() {
		h.ageDepartures(shard)
	}
	if len(d.current) < maxDepartures {
		d.current = append(d.current, &link.Up{Body: m.Body})
	}
	h.Notify(shard, m)
}

func (d *departures) announce(a *Announcement) {
	for _, departure := range slices.Concat(d.previous, d.current) {
		d.repeated = true
		m := a.Reserve(proto.Size(departure))
		m.Departures = append(m.Departures, departure)
	}
}

func (d *departures) isEmpty() bool { return len(d.current)+len(d.previous) == 0 }

// ageDepartures drops the older generation whenever the shard has had the same leader for a whole period.
func (h *Hub) ageDepartures(shard uint32) {
	h.After(departuresKept, func() {
		d := &h.shards[shard].departures
		if h.HasLeader(shard) && !d.repeated {
			d.previous = d.current
			d.current = nil
		}
		d.repeated = false
		if !d.isEmpty() {
			h.ageDepartures(shard)
		}
	})
}
