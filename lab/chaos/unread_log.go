//go:build linux

package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// blockLog stops reading a server's log for the duration of the fault, or closes the pipe, and makes the server log
// heavily. The server must keep responding.
func (c *campaign) blockLog(ctx context.Context, n *node, i injection) error {
	n.mu.Lock()
	held := n.logHeld
	n.mu.Unlock()
	if i.fault == logClosed {
		n.latest().CloseOutput()
	} else {
		held.Lock()
		defer held.Unlock()
	}
	end := time.Now().Add(i.hold)
	err := c.floodLog(ctx, n)
	sleep(ctx, time.Until(end))
	if err != nil || i.fault == logUnread {
		return err
	}
	if err := n.stop(stopTimeout); err != nil {
		return err
	}
	return n.start()
}

// floodLog makes a server log four times the capacity of a pipe.
func (c *campaign) floodLog(ctx context.Context, n *node) error {
	for range 32 {
		var answer struct{}
		err := c.load.call(ctx, n.nodeSpec, callTimeout, http.MethodPost, "/v1/"+strings.Repeat("x", 8<<10), "",
			&answer)
		if !errors.Is(err, errRefused) {
			return fmt.Errorf("%s does not respond while its log output is blocked: %.100v", n.name, err)
		}
	}
	return nil
}
