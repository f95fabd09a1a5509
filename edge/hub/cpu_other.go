//go:build !unix

package hub

import "time"

// cpuTime returns 0 on this system, so hubs go by their own share of writing alone.
func cpuTime() time.Duration { return 0 }
