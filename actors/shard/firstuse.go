package shard

import (
	"encoding/binary"
	"fmt"
	"time"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/row"
)

// answerFirstUse returns when the hash of an idempotency key was first used, which is now if it is new. The edge node
// needs that time to turn the key into a client ID. A key is new again once that ID has expired.
func (oc *Outcomes) answerFirstUse(q *Query, hash []byte, now time.Time) {
	rows := oc.shard.Storage.Rows(outcomesOwner)
	oldest := now.Add(-kernel.MaxIDAge)
	newest := now.Add(kernel.MaxIDAhead) // the clock of an earlier leader may have been ahead
	record := &kernel.DedupeRecord{}
	for at := newest; row.HourOf(at) >= row.HourOf(oldest); at = at.Add(-time.Hour) {
		if rows.Get(firstUseRow(hash, at), record) && record.At >= oldest.UnixMilli() {
			q.Answer.FirstUsedAt = record.At
			oc.Answer(q, nil, now)
			return
		}
	}
	record.At = now.UnixMilli()
	q.Answer.FirstUsedAt = record.At
	oc.Answer(q, row.Puts(nil, outcomesOwner, []core.Put{{Row: firstUseRow(hash, now), Value: record}}), now)
}

// firstUseRow returns the row of a key that was first used in the hour of a time. No user ID can equal its name.
func firstUseRow(hash []byte, at time.Time) core.Row {
	var id kernel.ClientID
	binary.BigEndian.PutUint64(id[:], uint64(at.UnixMilli())<<16)
	return kernel.DedupeRow(fmt.Sprintf("\x00key %.16x", hash), hourID(id))
}
