package chaos

import (
	"context"
	"time"
)

// proxyTimeout is how long the balancer tries to connect to one server before it tries the next, as in
// deploy/nginx.conf.
const proxyTimeout = time.Second

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
