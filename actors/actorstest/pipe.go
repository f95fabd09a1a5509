package actorstest

import (
	"bytes"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
)

// CheckedPipe is like link.NewPipe, but fails the test if either side has modified a command, reply or push after it
// crossed the pipe. The check runs as a cleanup, so stop both sides in a cleanup that you register later. It is off in
// benchmarks.
func CheckedPipe(t testing.TB, name string, incarnation uint64, edge link.Edge, core link.Core) *link.Pipe {
	if _, benchmark := t.(*testing.B); benchmark {
		return link.NewPipe(name, incarnation, edge, core)
	}
	sent := &payloads{encoded: map[proto.Message][]byte{}}
	t.Cleanup(func() {
		sent.mu.Lock()
		defer sent.mu.Unlock()
		for m, before := range sent.encoded {
			if now, _ := proto.Marshal(m); !bytes.Equal(now, before) {
				t.Errorf("a %T was modified after it was sent: %v", m, m)
			}
		}
	})
	return link.NewPipe(name, incarnation, checkedEdge{edge, sent}, checkedCore{core, sent})
}

// payloads holds the encoding that each payload had when it was first sent.
type payloads struct {
	mu      sync.Mutex
	encoded map[proto.Message][]byte
}

func (p *payloads) record(all ...proto.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range all {
		if _, known := p.encoded[m]; !known {
			p.encoded[m], _ = proto.Marshal(m)
		}
	}
}

type checkedEdge struct {
	link.Edge
	sent *payloads
}

func (e checkedEdge) Down(m *link.Down) {
	e.sent.record(m.GetResult().GetReply(), m.GetEntries().GetPush(), m.GetFollowing().GetPush(),
		m.GetAnswer().GetFound().GetPage())
	e.Edge.Down(m)
}

type checkedCore struct {
	link.Core
	sent *payloads
}

func (c checkedCore) Up(m *link.Up) {
	find := m.GetAsk().GetFind()
	c.sent.record(m.GetAct().GetCommand(), find.GetList(), find.GetQuick().GetJoin())
	c.Core.Up(m)
}
