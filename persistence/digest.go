package persistence

import (
	"context"
	"encoding/binary"
	"hash/crc64"
)

var polynomial = crc64.MakeTable(crc64.ECMA)

// Digest returns a CRC-64 of a group's rows at State.Applied, and the number of rows. Replicas that have applied the
// same entries have the same digest. Data that is specific to a replica, such as its log, is excluded. Digest reads
// every row.
func (p *Snapshot) Digest(ctx context.Context) (hash uint64, rows int64, err error) {
	h := crc64.New(polynomial)
	from, _ := partSpan(p.Group, partRow)
	for ok := p.it.SeekGE(from); ok; ok = p.it.Next() {
		if rows%1024 == 0 && ctx.Err() != nil {
			return 0, 0, ctx.Err()
		}
		value, err := p.it.ValueAndErr()
		if err != nil {
			return 0, 0, p.s.checkRead(err)
		}
		var sizes [16]byte
		inner := p.it.Key()[len(from):]
		binary.BigEndian.PutUint64(sizes[:8], uint64(len(inner)))
		binary.BigEndian.PutUint64(sizes[8:], uint64(len(value)))
		_, _ = h.Write(sizes[:])
		_, _ = h.Write(inner)
		_, _ = h.Write(value)
		rows++
	}
	return h.Sum64(), rows, p.s.checkRead(p.it.Error())
}
