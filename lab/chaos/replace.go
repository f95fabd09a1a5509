//go:build linux

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// gateWait is how long one request to the safe-to-stop route may wait.
const gateWait = 2 * time.Second

// replaceDisks erases the disk of each core node in turn, as an operator would. Between two nodes it waits for one of
// the documented gates and for nothing else. The gates alternate, because each must be sufficient by itself.
func (c *campaign) replaceDisks(ctx context.Context, nodes []*node) error {
	for i, n := range nodes {
		n.kill()
		if err := c.wipeAndRestart(n); err != nil {
			return err
		}
		gate, check := n.name+" is ready", func(int) error { return c.askReady(ctx, n) }
		if i+1 < len(nodes) && (i+c.injected)%2 == 1 {
			next := nodes[i+1]
			gate = next.name + " is safe to stop"
			check = func(attempt int) error { return c.askSafeToStop(ctx, nodes[attempt%len(nodes)], next) }
		}
		begin := time.Now()
		if err := awaitGate(ctx, check); err != nil {
			return fmt.Errorf("after replacing %s, waited %v until %s: %w", n.name, rebuildTimeout, gate, err)
		}
		c.log(fmt.Sprintf("replaced %s; %s after %.1f s", n.name, gate, time.Since(begin).Seconds()))
	}
	return nil
}

// awaitGate repeats a check until it passes. After rebuildTimeout it returns the check's last error.
func awaitGate(ctx context.Context, check func(attempt int) error) error {
	ctx, cancel := context.WithTimeout(ctx, rebuildTimeout)
	defer cancel()
	for attempt := 0; ; attempt++ {
		if err := check(attempt); err == nil || !sleep(ctx, backoffMin) {
			return err
		}
	}
}

func (c *campaign) askReady(ctx context.Context, n *node) error {
	return c.load.call(ctx, n.nodeSpec, callTimeout, http.MethodGet, "/readyz", "", new(struct{}))
}

// askSafeToStop asks one core node whether it is safe to stop another, or the same one.
func (c *campaign) askSafeToStop(ctx context.Context, asked, about *node) error {
	path := fmt.Sprintf("/v1/nodes/%s/safe-to-stop?wait_ms=%d", about.name, gateWait.Milliseconds())
	return c.load.call(ctx, asked.nodeSpec, gateWait+callTimeout, http.MethodGet, path, "", new(struct{}))
}
