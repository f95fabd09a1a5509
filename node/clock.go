package node

import (
	"os"
	"strings"
	"time"
)

// systemClock returns a function that reads the system clock. Tests skew the clock of one process with the duration in
// --clock-file, which is read on every call.
func (c *Config) systemClock() func() time.Time {
	if c.ClockFile == "" {
		return time.Now
	}
	return func() time.Time { return time.Now().Add(readDuration(c.ClockFile)) }
}

// syncDelay returns a function that reads the duration in --sync-file, or nil if that is not set. Tests use it to slow
// down each disk sync of one process.
func (c *Config) syncDelay() func() time.Duration {
	if c.SyncFile == "" {
		return nil
	}
	return func() time.Duration { return readDuration(c.SyncFile) }
}

// readDuration returns the duration in a file, or 0 if the file is missing or invalid.
func readDuration(file string) time.Duration {
	text, _ := os.ReadFile(file)
	d, _ := time.ParseDuration(strings.TrimSpace(string(text)))
	return d
}
