//go:build !unix

package platform

import "time"

// CPUTime returns 0, which means that the processor time of this process is unknown.
func CPUTime() time.Duration { return 0 }
