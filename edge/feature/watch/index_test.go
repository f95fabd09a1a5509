package watch

import (
	"fmt"
	"runtime"
	"testing"

	"muster/edge/hub/hubtest"
	"muster/edge/transport/conn"
)

func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

// P11, the edge node's part: a watch costs at most 40 B, counting its row, its ref and its share of a target that has
// 20 watchers.
func TestBytesPerWatch(t *testing.T) {
	const sockets, each = 4000, 20
	g := hubtest.NewGroup(func() *conn.Socket {
		return &conn.Socket{State: new(Watches), User: &conn.User{State: new(Watcher)}}
	})
	sv := New(g, each)[0]
	list, names := make([]*conn.Socket, sockets), make([]conn.UserKey, sockets)
	for i := range list {
		list[i], names[i] = hubtest.NewSocket(g), conn.UserKey{App: "default", ID: fmt.Sprint("user", i)}
	}
	before := heap()
	for i, s := range list {
		for j := range each {
			k := names[(i*7+j*101)%sockets]
			sv.addWatch(s, nil, sv.findOrAdd(k.Shard(), k), false)
		}
	}
	per := float64(heap()-before) / (sockets * each)
	t.Logf("%.1f B per watch", per)
	if per > 40 {
		t.Errorf("%.1f B per watch, want at most 40", per)
	}
	for _, s := range list {
		for w := watchesOf(s); len(w.refs) > 0; {
			sv.removeWatch(s, nil, w.refs[0], false)
		}
	}
	if n := sv.Count.Watches.Load(); n != 0 {
		t.Fatalf("%d rows left", n)
	}
}
