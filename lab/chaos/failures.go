//go:build linux

package chaos

import (
	"context"
	"errors"
	"os"
)

// keptLines is how many of a process's last log lines the report shows.
const keptLines = 10

// failure describes the node's most recent process. exit is nil if it still runs.
func (n *node) failure(exit *os.ProcessState) Failure {
	f := Failure{Node: n.name, Starting: true, Log: n.logFile}
	if p := n.latest(); p != nil {
		f.Starting = !p.Ready()
		f.LastLines = p.Lines()
	}
	if exit != nil {
		f.Exit, f.ExitCode = exit.String(), new(exit.ExitCode())
	}
	return f
}

// crashed records a process that exited although the campaign did not stop it.
func (c *campaign) crashed(f Failure) {
	f.At = c.now()
	c.withLock(func() { c.failures = append(c.failures, f) })
	c.failf("%s: %s", f.Summary(), f.lastLine())
}

// recordStuckStarts records the processes that still run but have never been ready, if the wait for them timed out.
func (c *campaign) recordStuckStarts(wait context.Context) {
	if !errors.Is(wait.Err(), context.DeadlineExceeded) {
		return
	}
	for _, p := range c.top.specs {
		n := c.nodes[p.name]
		if !n.running() || n.pid() == n.reportedPID {
			continue
		}
		if f := n.failure(nil); f.Starting {
			f.At, n.reportedPID = c.now(), n.pid()
			c.withLock(func() { c.failures = append(c.failures, f) })
		}
	}
}
