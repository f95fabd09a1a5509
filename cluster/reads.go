package cluster

import (
	"encoding/binary"
	"slices"

	"go.etcd.io/raft/v3"
)

// reads tracks linearizable reads through raft's ReadIndex protocol. Requested reads are sent to a quorum in one round,
// confirmed at an index, and answered once that index is applied.
type reads struct {
	requested   []uint64
	round       uint64
	sent        map[uint64][]uint64
	confirmedAt []confirmedReads
}

type confirmedReads struct {
	index uint64
	ids   []uint64
}

func (r *reads) sendRound(g *group) {
	if len(r.requested) == 0 || g.open == 0 {
		return
	}
	if r.sent == nil {
		r.sent = map[uint64][]uint64{}
	}
	r.round++ // each round needs a unique context
	r.sent[r.round] = r.requested
	r.requested = nil
	g.raft.ReadIndex(binary.BigEndian.AppendUint64(nil, r.round))
}

func (r *reads) confirmRound(s raft.ReadState) {
	round := binary.BigEndian.Uint64(s.RequestCtx)
	if ids, ok := r.sent[round]; ok {
		delete(r.sent, round)
		r.confirmedAt = append(r.confirmedAt, confirmedReads{s.Index, ids})
	}
}

func (r *reads) emitReady(g *group, to *[]Event) {
	n := 0
	for ; n < len(r.confirmedAt) && r.confirmedAt[n].index <= g.state.Applied; n++ {
		for _, id := range r.confirmedAt[n].ids {
			*to = append(*to, ReadReady{Shard: g.shard(), ID: id})
		}
	}
	r.confirmedAt = r.confirmedAt[n:]
}

// fail fails all pending reads when the term ends, in request order.
func (r *reads) fail(g *group, to *[]Event) {
	var ids []uint64
	for _, k := range r.confirmedAt {
		ids = append(ids, k.ids...)
	}
	for _, s := range r.sent {
		ids = append(ids, s...)
	}
	ids = append(ids, r.requested...)
	slices.Sort(ids)
	for _, id := range ids {
		*to = append(*to, ReadReady{Shard: g.shard(), ID: id, Err: ErrNotLeader})
	}
	r.requested, r.sent, r.confirmedAt = nil, nil, nil
}
