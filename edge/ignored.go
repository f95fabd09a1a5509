package edge

import (
	"log/slog"
	"time"

	"muster/edge/request"
	"muster/internal/repeats"
)

const (
	ignoredLogInterval = time.Minute
	maxLoggedFields    = 100 // in each interval
)

// newIgnoredLog returns a log that writes each ignored field at most once in each interval.
func newIgnoredLog(log *slog.Logger) request.IgnoredLog {
	recent := &repeats.Filter{Interval: ignoredLogInterval, MaxKeys: maxLoggedFields, Strict: true}
	return func(name, field string) {
		if _, ok := recent.Allow(name + field); ok {
			log.Warn("ignored a field of a request", "request", name, "field", field)
		}
	}
}

// Ignored returns the log of ignored fields, for the HTTP API to share. It is nil without Config.LogIgnored.
func (e *Edge) Ignored() request.IgnoredLog { return e.ignored }
