package gossip

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	repeatEvery = 30 * time.Second // the minimum interval between two lines with the same key
	maxKeys     = 256
	maxLine     = 300
	keyBytes    = 24
)

// repeatLog logs at most one line per key every 30 s, with the number of lines that it omitted.
type repeatLog struct {
	log *slog.Logger
	// closed drops memberlist's lines: it closes its sockets before it stops sending, and reports each failed send.
	closed atomic.Bool

	mu   sync.Mutex
	said map[string]lastLine
}

type lastLine struct {
	at      time.Time
	omitted int
}

func newRepeatLog(log *slog.Logger) *repeatLog {
	return &repeatLog{log: log, said: map[string]lastLine{}}
}

func (l *repeatLog) print(level slog.Level, key, text string, args ...any) {
	if !l.log.Enabled(context.Background(), level) {
		return
	}
	now := time.Now()
	l.mu.Lock()
	before, ok := l.said[key]
	if ok && now.Sub(before.at) < repeatEvery {
		before.omitted++
		l.said[key] = before
		l.mu.Unlock()
		return
	}
	if len(l.said) >= maxKeys {
		clear(l.said)
	}
	l.said[key] = lastLine{at: now}
	l.mu.Unlock()
	if before.omitted > 0 {
		args = append(args, "omitted", before.omitted)
	}
	l.log.Log(context.Background(), level, "gossip: "+text, args...)
}

// memberlistLog parses memberlist's log lines, which have the form "[LEVEL] memberlist: text". It logs errors as
// warnings, because gossip tolerates failed exchanges. The start of the text is the rate limit's key, since names and
// addresses come later in a line.
type memberlistLog struct{ l *repeatLog }

func (w memberlistLog) Write(line []byte) (int, error) {
	if w.l.closed.Load() {
		return len(line), nil
	}
	level, text := slog.LevelWarn, strings.TrimSpace(string(line))
	if tag, rest, ok := strings.Cut(text, "] "); ok && strings.HasPrefix(tag, "[") {
		text = rest
		switch tag {
		case "[DEBUG":
			level = slog.LevelDebug
		case "[INFO":
			level = slog.LevelInfo
		}
	}
	text = strings.TrimPrefix(text, "memberlist: ")
	if strings.HasPrefix(text, "ignoring alive message") || strings.HasPrefix(text, "Failed push/pull merge") {
		level = slog.LevelDebug // the delegate has logged the reason
	}
	text = text[:min(len(text), maxLine)]
	w.l.print(level, text[:min(len(text), keyBytes)], text)
	return len(line), nil
}
