package userrow

import (
	"fmt"
	"testing"
	"time"

	"muster/actors/presence"
	"muster/actors/row"
)

// BenchmarkRecords writes each kind of record, and reads it again.
func BenchmarkRecords(b *testing.B) {
	at := time.UnixMilli(1_700_000_000_000).UTC()
	for _, r := range []presence.Record{
		presence.EntryPut{Body: `{"a":1}`, Entry: presence.Entry{
			Offset: 3, At: at, Until: at.Add(time.Hour), Sender: "bob", ClientID: "01h", Size: 7,
		}},
		presence.DedupeSet{Sender: "bob", ID: id(5, 1), Epoch: 7, Offset: 3, At: at},
		presence.CursorSet{Device: "phone", Epoch: 7, Offset: 3, Seen: 20_000},
		presence.OutboxSet{Epoch: 7, Head: 3},
		presence.RelationSet{Other: "bob", Relation: presence.RelationTo, Asked: 1},
		presence.ClaimSet{HeldClaim: presence.HeldClaim{Claim: presence.Claim{ID: "manual", Source: "manual"}, At: at}},
		presence.NotifySet{Asker: "bob", Until: at},
	} {
		records, p := []presence.Record{r}, Profile{More: true}
		w := make([]row.Write, 0, 8)
		b.Run(fmt.Sprintf("write/%T", r), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				w = p.Append(w[:0], ann, records)
			}
		})
		if _, dedupe := r.(presence.DedupeSet); dedupe {
			continue
		}
		b.Run(fmt.Sprintf("read/%T", r), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Decode(w[0].Key, w[0].Value); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
