package node

import (
	"context"
	"time"
)

// Drain turns readiness off and sends the clients away; ctx cuts it short. With --dev
// there is no other node for them to go to, so nothing waits for them.
func (n *Node) Drain(ctx context.Context) {
	n.draining.Store(true)
	if n.cfg.Dev {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, n.cfg.DrainWindow)
		defer cancel()
	}
	n.handOver(ctx)
	if err := n.edge.Drain(ctx); err != nil && ctx.Err() == nil {
		n.log.Warn("the drain did not finish cleanly", "error", err)
	}
}

// Stop stops everything at once, in the order of the way of a message. Drain comes before it where clients are to go
// elsewhere.
//
// After the disk has failed nothing is written any more, and nothing that waits for a write is answered: Stop then
// leaves all as it is, and the process should end.
func (n *Node) Stop() {
	n.closing.Do(func() {
		select {
		case <-n.failed:
			if n.broken {
				n.removeTemporary()
				return
			}
		default:
		}
		n.shut()
	})
}

// Kill ends the node as if its process had been killed: other nodes and clients hear nothing but that their connections
// are gone, and what was not stored yet is lost. A temporary data directory is lost, too.
func (n *Node) Kill() {
	n.closing.Do(func() {
		if n.exporter != nil {
			n.exporter.cut()
		}
		if n.members != nil {
			n.members.Cut()
		}
		_ = n.edge.Close()
		if n.durable != nil {
			n.durable.Stop()
		}
		n.shut()
	})
}

func (n *Node) shut() {
	if n.calls != nil {
		n.calls.Close()
	}
	n.stop()
	n.serving.Wait()
	n.closePorts()
	if n.pipe != nil {
		n.pipe.Close(true)
	}
	if n.edge != nil {
		_ = n.edge.Close()
	}
	if n.webhook != nil {
		n.webhook.Close()
	}
	if n.push != nil {
		n.push.Close()
	}
	if n.pusherWebhook != nil {
		n.pusherWebhook.Close()
	}
	if n.files != nil {
		n.files.Close()
	}
	n.flush()
	if n.members != nil {
		n.members.Rest()
	}
	if n.durable != nil {
		n.durable.Settle()
		n.durable.Stop()
	}
	if n.core != nil {
		n.core.Stop()
	}
	if n.members != nil {
		n.members.Stop()
	}
	if n.launcher != nil {
		n.launcher.close()
	}
	if n.checker != nil {
		n.checker.Close()
	}
	if n.audience != nil {
		n.audience.Close()
	}
	if n.durable != nil {
		if err := n.durable.Close(); err != nil {
			n.log.Error("cannot close the data directory", "error", err)
		}
	}
	if n.exporter != nil {
		n.exporter.close()
	}
	n.removeTemporary()
}

// flush stores what would be stored within seconds.
func (n *Node) flush() {
	if n.core == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), flushing)
	defer cancel()
	if err := n.core.Flush(ctx); err != nil {
		n.log.Warn("some pending changes were not stored before shutdown", "error", err)
	}
}

// flushing is how long a stop waits for the disk.
const flushing = 2 * time.Second
