// Package sleep pauses a goroutine that must end with its context.
package sleep

import (
	"context"
	"time"
)

// For waits until d has passed or ctx ends. It returns false if ctx has ended.
func For(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
