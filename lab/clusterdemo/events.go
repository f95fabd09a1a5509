package clusterdemo

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// event is something that happened to a node's process, or to the proxy.
type event struct {
	Seq    int    `json:"seq"`
	Node   string `json:"node"`
	What   string `json:"what"` // the name of an action, or "exit"
	Detail string `json:"detail,omitempty"`
}

const keptEvents = 20

// eventLog prints events, and holds the latest so that every open page learns of them.
type eventLog struct {
	mu     sync.Mutex
	out    io.Writer
	seq    int
	latest []event
}

func (l *eventLog) add(e event) {
	l.print(strings.TrimSuffix(e.What+" "+e.Node+": "+e.Detail, ": "))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seq++
	e.Seq = l.seq
	l.latest = append(l.latest[max(0, len(l.latest)+1-keptEvents):], e)
}

func (l *eventLog) list() []event {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]event{}, l.latest...)
}

// printTo starts printing. Until then, the cluster is still forming.
func (l *eventLog) printTo(out io.Writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.out = out
}

// print writes a line with the time, in the format of the nodes' logs.
func (l *eventLog) print(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.out != nil {
		fmt.Fprintln(l.out, time.Now().Format("2006-01-02T15:04:05.000Z07:00"), text)
	}
}
