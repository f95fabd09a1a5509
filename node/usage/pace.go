package usage

import (
	"context"
	"time"

	"muster/internal/sleep"
)

const (
	rowsPerPause = 50 // a few milliseconds of work
	scanPause    = 100 * time.Millisecond
)

// pace slows down a measurement that nobody waits for. At full speed, it would compete with messages for seconds, and
// on all nodes at once, because they are scraped together. A nil pace never pauses.
type pace struct {
	rows   int
	paused time.Duration // in total
}

// countRow reports whether a pause is due after one more row.
func (p *pace) countRow() bool {
	if p == nil {
		return false
	}
	p.rows++
	return p.rows%rowsPerPause == 0
}

func (p *pace) pause(ctx context.Context) {
	if sleep.For(ctx, scanPause) {
		p.paused += scanPause
	}
}
