//go:build !linux

package cluster

import "time"

// suspended is unavailable on this platform, so Clock treats a suspend like any other jump of the system clock.
func suspended() time.Duration { return 0 }
