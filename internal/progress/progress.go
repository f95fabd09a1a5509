// Package progress shows how far a long command has come. Bar draws the line on a terminal, and Transfer feeds a Bar
// with the size and speed of a transfer.
package progress

import (
	"fmt"
	"io"
	"strings"
	"time"
)

const (
	stepInterval = 200 * time.Millisecond
	stepWidth    = 30
)

// Bar is one line of progress on a terminal; elsewhere it is silent.
type Bar struct {
	W    io.Writer
	On   bool // W is a terminal
	last time.Time
}

// Show draws the bar for a step, at most five times a second.
func (b *Bar) Show(step string, done, all float64) {
	if !b.On || all <= 0 || time.Since(b.last) < stepInterval {
		return
	}
	b.last = time.Now()
	part := min(max(done/all, 0), 1)
	b.draw(fmt.Sprintf("%s %3.0f %%  %s", cells("█", "░", stepWidth, 0, int(part*stepWidth)), part*100, step))
}

// Clear removes the line.
func (b *Bar) Clear() { b.draw("") }

// draw replaces the line.
func (b *Bar) draw(line string) {
	if b.On {
		fmt.Fprintf(b.W, "\r%s\x1b[K", line)
	}
}

// cells returns width cells, of which filled are full, starting at offset.
func cells(full, empty string, width, offset, filled int) string {
	return strings.Repeat(empty, offset) + strings.Repeat(full, filled) + strings.Repeat(empty, width-offset-filled)
}
