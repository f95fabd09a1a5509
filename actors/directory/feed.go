package directory

import (
	"slices"
	"time"

	"muster/actors/link"
)

const (
	lease    = 5 * time.Second // of a directory's wish
	announce = 100             // lobbies in one announcement
)

// Feed is what one shard knows of one directory. Whoever sends its announcements adds source and term.
type Feed struct {
	seq   uint64
	until time.Time
}

func (f *Feed) next(lobbies []*link.Listing) *link.Listed {
	f.seq++
	return &link.Listed{Seq: f.seq, Lobbies: lobbies}
}

// Wanted answers a directory's wish. all reads the shard's lobbies for it.
func (f *Feed) Wanted(now time.Time, m *link.ListWanted, all func() []*link.Listing) (out []*link.Listed) {
	lapsed := !now.Before(f.until)
	f.until = now.Add(lease)
	if !m.All && !lapsed {
		return []*link.Listed{f.next(nil)}
	}
	for part := range slices.Chunk(all(), announce) {
		out = append(out, f.next(part))
	}
	out = append(out, f.next(nil))
	out[0].Begins, out[len(out)-1].Ends = true, true
	return out
}

// Changed announces a change that is committed; nil if nobody wants to hear of it.
func (f *Feed) Changed(now time.Time, l *link.Listing) *link.Listed {
	if !now.Before(f.until) {
		f.until = time.Time{} // even if the clock goes back
		return nil
	}
	return f.next([]*link.Listing{l})
}
