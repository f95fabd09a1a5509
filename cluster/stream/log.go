package stream

import (
	"log/slog"
	"time"

	"muster/internal/repeats"
)

const (
	repeatEvery = 10 * time.Second
	maxSubjects = 1024
)

// repeatLog logs a recurring warning at most once per subject every 10 s.
type repeatLog struct {
	log    *slog.Logger
	filter repeats.Filter
}

func newRepeatLog(log *slog.Logger) repeatLog {
	return repeatLog{log: log, filter: repeats.Filter{Interval: repeatEvery, MaxKeys: maxSubjects}}
}

func (q *repeatLog) warn(what, subject string, attrs ...any) {
	if _, ok := q.filter.Allow(what + " " + subject); ok {
		q.log.Warn("stream: "+what, attrs...)
	}
}
