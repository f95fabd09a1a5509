package stream

import (
	"log/slog"
	"sync"
	"time"
)

const (
	repeatEvery = 10 * time.Second
	maxSubjects = 1024
)

// repeatLog logs a recurring warning at most once per subject every 10 s.
type repeatLog struct {
	log  *slog.Logger
	mu   sync.Mutex
	seen map[string]time.Time
}

func (q *repeatLog) warn(what, subject string, attrs ...any) {
	q.mu.Lock()
	now, key := time.Now(), what+" "+subject
	again := now.Sub(q.seen[key]) < repeatEvery
	if !again {
		if len(q.seen) >= maxSubjects {
			clear(q.seen)
		}
		q.seen[key] = now
	}
	q.mu.Unlock()
	if !again {
		q.log.Warn("stream: "+what, attrs...)
	}
}
