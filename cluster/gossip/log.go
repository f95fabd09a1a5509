package gossip

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"muster/internal/repeats"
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
	filter repeats.Filter
}

func newRepeatLog(log *slog.Logger) *repeatLog {
	return &repeatLog{log: log, filter: repeats.Filter{Interval: repeatEvery, MaxKeys: maxKeys}}
}

func (l *repeatLog) print(level slog.Level, key, text string, args ...any) {
	if !l.log.Enabled(context.Background(), level) {
		return
	}
	omitted, ok := l.filter.Allow(key)
	if !ok {
		return
	}
	if omitted > 0 {
		args = append(args, "omitted", omitted)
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
