package progress

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	terminalInterval = 250 * time.Millisecond
	logInterval      = 10 * time.Second
	transferWidth    = 16 // keeps the line within 80 columns
)

// Transfer reports on a long transfer. On a terminal it redraws a bar. Elsewhere it prints a line every ten
// seconds, so a short run prints nothing.
type Transfer struct {
	Bytes atomic.Int64
	Done  atomic.Int64 // in the unit of Total
	Total int64        // 0 if unknown
	Label string

	mu  sync.Mutex // serializes the output
	out io.Writer
	bar Bar
}

// Show reports the progress until stop is called: on the bar if that is on, and otherwise as lines to out.
func (p *Transfer) Show(out io.Writer, bar Bar) (stop func()) {
	p.out, p.bar = out, bar
	interval, report := logInterval, p.PrintLine
	if bar.On {
		interval, report = terminalInterval, p.redraw
	}
	start, stopped := time.Now(), make(chan struct{})
	var printer sync.WaitGroup
	printer.Go(func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				report(p.line(time.Since(start)))
			case <-stopped:
				p.redraw("")
				return
			}
		}
	})
	return func() {
		close(stopped)
		printer.Wait()
	}
}

func (p *Transfer) redraw(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar.draw(line)
}

// PrintLine prints a message while the progress is shown.
func (p *Transfer) PrintLine(message string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar.Clear()
	fmt.Fprintln(p.out, message)
}

// Advance counts bytes of an input whose size is the total.
func (p *Transfer) Advance(bytes int) {
	p.Bytes.Add(int64(bytes))
	p.Done.Add(int64(bytes))
}

func (p *Transfer) line(elapsed time.Duration) string {
	megabytes := float64(p.Bytes.Load()) / 1e6
	line := p.Label + ": "
	if p.bar.On {
		line += p.gauge(elapsed) + " "
	}
	line += fmt.Sprintf("%.1f MB, %.1f MB/s", megabytes, megabytes/elapsed.Seconds())
	if done := min(p.Done.Load(), p.Total); done > 0 {
		left := time.Duration(float64(elapsed) * float64(p.Total-done) / float64(done))
		line += fmt.Sprintf(", %d%%, about %s left", 100*done/p.Total, left.Round(time.Second))
	}
	return line
}

// gauge draws the part that is done. Without a total, it draws a moving mark.
func (p *Transfer) gauge(elapsed time.Duration) string {
	before, filled := int(elapsed/terminalInterval)%transferWidth, 1
	if p.Total > 0 {
		before, filled = 0, int(transferWidth*min(p.Done.Load(), p.Total)/p.Total)
	}
	return "[" + cells("#", "-", transferWidth, before, filled) + "]"
}

// Write counts bytes.
func (p *Transfer) Write(b []byte) (int, error) {
	p.Bytes.Add(int64(len(b)))
	return len(b), nil
}
