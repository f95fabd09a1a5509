// Package repeats suppresses repeated log lines.
package repeats

import (
	"maps"
	"math"
	"sync"
	"time"
)

// Forever is the Interval of a Filter that allows each key only once.
const Forever = time.Duration(math.MaxInt64)

// Filter allows one line per key in each interval. It remembers at most MaxKeys keys, because peers choose them. It is
// safe for concurrent use.
type Filter struct {
	Interval time.Duration
	MaxKeys  int
	// Strict also limits the lines to MaxKeys in each interval, for keys that anyone can invent. Otherwise a full
	// filter forgets all keys, so that it never hides a new one.
	Strict bool

	mu   sync.Mutex
	last map[string]line
}

type line struct {
	at      time.Time
	omitted int
}

// Allow reports whether to log a line now. If so, it also returns how many lines with this key it has suppressed since
// the previous one.
func (f *Filter) Allow(key string) (omitted int, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	previous, known := f.last[key]
	if known && now.Sub(previous.at) < f.Interval {
		previous.omitted++
		f.last[key] = previous
		return 0, false
	}
	if len(f.last) >= f.MaxKeys {
		maps.DeleteFunc(f.last, func(_ string, l line) bool { return !f.Strict || now.Sub(l.at) >= f.Interval })
	}
	if len(f.last) >= f.MaxKeys {
		return 0, false
	}
	if f.last == nil {
		f.last = map[string]line{}
	}
	f.last[key] = line{at: now}
	return previous.omitted, true
}
