package cluster

import (
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// These limits bound the bytes of a log that are cached in memory, to serve followers without reading the disk. A sole
// member has no followers, so it caches almost nothing.
const (
	maxTail  = 128 << 10
	soleTail = 1 << 10
)

// log implements raft.Storage for a group's log on disk, and caches the newest entries in memory.
type log struct {
	g                             *group
	truncatedIndex, truncatedTerm uint64 // the log holds the indexes (truncatedIndex, last]
	last                          uint64
	tail                          []*raftpb.Entry // the cached entries, ending at last
	tailBytes                     uint64
	dropped                       int    // entries before tail that its backing array still references
	bytes                         uint64 // estimated size of the entries appended since startup and not yet truncated
	lastTerm                      uint64 // term of the last entry appended since startup
	lastTermFrom                  uint64 // the entries from this index on have lastTerm, which spares Term a cache miss
	oneEntry                      bool   // Entries returns only the first entry; see group.step
}

func newLog(g *group, last uint64) *log {
	return &log{g: g, truncatedIndex: g.state.Truncated, truncatedTerm: g.state.TruncatedTerm,
		last: max(last, g.state.Truncated)}
}

// reset empties the log after a snapshot has replaced everything up to index.
func (l *log) reset(index, term uint64) {
	l.truncatedIndex, l.truncatedTerm, l.last, l.tail, l.tailBytes, l.bytes = index, term, index, nil, 0, 0
}

// append mirrors a disk write, which replaced the log from es[0] on.
func (l *log) append(es []*raftpb.Entry) {
	if len(es) == 0 {
		return
	}
	first := es[0].GetIndex()
	if first <= l.truncatedIndex || first > l.last+1 || first <= l.g.state.Applied {
		panic(fmt.Sprintf("cluster: I2: group %d: append at %d of a log (%d, %d], applied %d",
			l.g.id, first, l.truncatedIndex, l.last, l.g.state.Applied))
	}
	for n := len(l.tail); n > 0 && l.tail[n-1].GetIndex() >= first; n-- {
		l.tailBytes -= entrySize(l.tail[n-1])
		l.tail = l.tail[: n-1 : n-1] // raft may still reference the replaced entries
	}
	l.tail = append(l.tail, es...)
	l.last = es[len(es)-1].GetIndex()
	for _, e := range es {
		if e.GetTerm() != l.lastTerm || e.GetIndex() < l.lastTermFrom {
			l.lastTerm, l.lastTermFrom = e.GetTerm(), e.GetIndex()
		}
		l.tailBytes += entrySize(e)
		l.bytes += entrySize(e)
	}
	l.trim()
}

// trim evicts applied entries from the tail until it fits its limit. Raft may still reference the slice, so evicted
// entries are not cleared. Instead, drop copies the tail once half of its array is unused.
func (l *log) trim() {
	limit, n := uint64(maxTail), 0
	if isSoleMember(l.g.state.Conf) {
		limit = soleTail
	}
	for ; l.tailBytes > limit && n < len(l.tail) && l.tail[n].GetIndex() <= l.g.state.Applied; n++ {
		l.tailBytes -= entrySize(l.tail[n])
	}
	l.drop(n)
}

func (l *log) drop(n int) {
	l.tail = l.tail[n:]
	l.dropped += n
	if l.dropped > len(l.tail) {
		l.tail, l.dropped = slices.Clone(l.tail), 0
	}
}

// truncateTo discards the entries up to index. It is called before they are deleted from the disk.
func (l *log) truncateTo(index, term uint64) {
	if index <= l.truncatedIndex {
		return
	}
	if l.last > l.truncatedIndex {
		l.bytes -= l.bytes / (l.last - l.truncatedIndex) * (min(index, l.last) - l.truncatedIndex)
	}
	l.truncatedIndex, l.truncatedTerm = index, term
	n := 0
	for ; n < len(l.tail) && l.tail[n].GetIndex() <= index; n++ {
		l.tailBytes -= entrySize(l.tail[n])
	}
	l.drop(n)
	l.last = max(l.last, index)
}

func entrySize(e *raftpb.Entry) uint64 { return uint64(len(e.GetData())) + 16 }

func (l *log) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	return l.g.hard, l.g.state.Conf, nil
}

func (l *log) Entries(lo, hi, maxBytes uint64) ([]*raftpb.Entry, error) {
	if l.oneEntry {
		hi = min(hi, lo+1)
	}
	switch {
	case lo <= l.truncatedIndex:
		return nil, raft.ErrCompacted
	case hi > l.last+1:
		return nil, raft.ErrUnavailable
	case len(l.tail) == 0 || lo < l.tail[0].GetIndex():
		return l.g.host.disk.Entries(l.g.id, lo, hi, maxBytes)
	}
	at := lo - l.tail[0].GetIndex()
	es := l.tail[at : at+hi-lo]
	total := uint64(0)
	for i, e := range es {
		total += uint64(proto.Size(e))
		if i > 0 && total > maxBytes {
			es = es[:i]
			break
		}
	}
	return es[:len(es):len(es)], nil
}

func (l *log) Term(i uint64) (uint64, error) {
	switch {
	case i < l.truncatedIndex:
		return 0, raft.ErrCompacted
	case i == l.truncatedIndex:
		return l.truncatedTerm, nil
	case i > l.last:
		return 0, raft.ErrUnavailable
	case l.lastTerm != 0 && i >= l.lastTermFrom:
		return l.lastTerm, nil
	case len(l.tail) > 0 && i >= l.tail[0].GetIndex():
		return l.tail[i-l.tail[0].GetIndex()].GetTerm(), nil
	}
	return l.g.host.disk.Term(l.g.id, i)
}

func (l *log) LastIndex() (uint64, error)  { return l.last, nil }
func (l *log) FirstIndex() (uint64, error) { return l.truncatedIndex + 1, nil }

// Snapshot describes the applied state and the current configuration. It is built on demand, because a receiver
// silently ignores a snapshot whose configuration does not include it. No snapshot is available while rows are being
// written.
func (l *log) Snapshot() (*raftpb.Snapshot, error) {
	g := l.g
	if g.applying {
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	if g.state.Applied == 0 {
		return nil, errors.New("cluster: cannot snapshot an empty replica")
	}
	conf := g.state.Conf
	if g.host.cfg.bugs.oldConfState {
		conf = g.initialConf
	}
	return &raftpb.Snapshot{
		Data: encodeSnapshotData(&g.state),
		Metadata: &raftpb.SnapshotMetadata{
			Index: new(g.state.Applied), Term: new(g.state.AppliedTerm),
			ConfState: proto.Clone(conf).(*raftpb.ConfState),
		},
	}, nil
}
