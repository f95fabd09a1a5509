package cluster

import "sync/atomic"

// budget bounds the bytes of proposals in flight, per shard and in total. It is safe for concurrent use.
type budget struct {
	shardLimit, totalLimit int64
	all                    atomic.Int64
	shards                 [256]atomic.Int64
	meta                   atomic.Int64
}

func newBudget(perShard, inAll int64) *budget {
	return &budget{shardLimit: perShard, totalLimit: inAll}
}

func (b *budget) shardCounter(shard uint32) *atomic.Int64 {
	if shard < uint32(len(b.shards)) {
		return &b.shards[shard]
	}
	return &b.meta
}

// reserve reserves n bytes. It returns ErrBusy if that would exceed a limit, unless nothing else is in flight.
func (b *budget) reserve(shard uint32, n int64) error {
	s := b.shardCounter(shard)
	if v := s.Add(n); v > b.shardLimit && v > n {
		s.Add(-n)
		return ErrBusy
	}
	if v := b.all.Add(n); v > b.totalLimit && v > n {
		b.all.Add(-n)
		s.Add(-n)
		return ErrBusy
	}
	return nil
}

func (b *budget) release(shard uint32, n int64) {
	b.shardCounter(shard).Add(-n)
	b.all.Add(-n)
}
