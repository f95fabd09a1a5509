package search_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/search"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/internal/release"
)

// scanCounter counts the scans of a room's rows.
type scanCounter struct {
	core.Rows
	scans int
}

func (c *scanCounter) Each(from, to core.Row, visit func(core.Row, func(proto.Message)) bool) {
	c.scans++
	c.Rows.Each(from, to, visit)
}

func TestSmallRoomLooksForLeftoversOnlyOnce(t *testing.T) {
	for level, wantScans := range map[release.Level]bool{release.V04: true, release.V05: false} {
		w := newWorld(t, "team:a")
		w.env.Level, w.env.Push = level, true
		w.do("", `"room.create":{"members":["ann","bob"]}`)
		w.do("ann", `"send":{"body":{"text":"lunch"}}`)
		w.now = w.now.Add(2 * time.Second)
		w.step(&kernel.Input{Timer: true}) // the push round
		rows := &scanCounter{Rows: w.rows}
		if search.NeedsTimer(w.head(), rows, w.env.Search) || (rows.scans > 0) != wantScans {
			t.Errorf("level %v: %d scans for the rows of an index", level, rows.scans)
		}
	}
}
