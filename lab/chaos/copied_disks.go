//go:build linux

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const refusalTimeout = 15 * time.Second // for a server to refuse to start on an outdated disk

// copyData copies the data directory of a stopped node and returns the copy's path.
func (c *campaign) copyData(n *node, name string) (dir string, err error) {
	dir = filepath.Join(c.dir, name)
	return dir, errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(n.data)))
}

// restoreData replaces the node's data with a copy.
func (n *node) restoreData(from string) error {
	if err := n.clearData(); err != nil {
		return err
	}
	return os.CopyFS(n.data, os.DirFS(from))
}

// clearData empties the node's data directory. It keeps the directory itself, which may be a mount point.
func (n *node) clearData() error {
	entries, err := os.ReadDir(n.data)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := os.RemoveAll(filepath.Join(n.data, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// snapshotDisk stops a node, copies its data directory, restarts it and waits until the cluster is healthy.
func (c *campaign) snapshotDisk(ctx context.Context, n *node) (dir string, err error) {
	if err := n.stop(stopTimeout); err != nil {
		return "", err
	}
	if dir, err = c.copyData(n, "older"); err != nil {
		return dir, err
	}
	if err := n.start(); err != nil {
		return dir, err
	}
	return dir, c.awaitHealthy(ctx, c.opt.Settle)
}

// startOnOlderDisk starts the first node on an outdated copy of its disk, while only the second node runs, which has
// also missed writes. The first node must refuse to start, because the two would form a majority that lacks
// acknowledged writes.
func (c *campaign) startOnOlderDisk(ctx context.Context, nodes []*node, hold time.Duration) error {
	first, second := nodes[0], nodes[1]
	older, err := c.snapshotDisk(ctx, first)
	defer os.RemoveAll(older)
	if err != nil {
		return err
	}
	sleep(ctx, hold)
	if err := second.stop(stopTimeout); err != nil {
		return err
	}
	sleep(ctx, hold)
	inParallel(nodes, (*node).kill)
	newest, err := c.copyData(first, "newest")
	defer os.RemoveAll(newest)
	if err != nil {
		return err
	}
	if err := errors.Join(first.restoreData(older), second.start()); err != nil {
		return err
	}
	if err := first.expectRefusal(ctx, "STORE_OLD"); err != nil {
		c.failf("with an outdated disk: %v", err)
	} else if err := first.restoreData(newest); err != nil {
		return err
	}
	return c.restart(nodes)
}

// startOnClonedDisk starts a second process on a copy of a node's disk. The process must be rejected.
func (c *campaign) startOnClonedDisk(ctx context.Context, n *node) error {
	clone, err := c.snapshotDisk(ctx, n)
	defer os.RemoveAll(clone)
	if err != nil {
		return err
	}
	return n.startDuplicate(ctx, "STORE_COPIED", "--data", clone)
}

// expectRefusal starts the server, and returns an error unless it exits with why in its last log line.
func (n *node) expectRefusal(ctx context.Context, why string) error {
	n.allowExit(true)
	defer n.allowExit(false)
	if err := n.start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, refusalTimeout)
	defer cancel()
	err := n.awaitReady(ctx)
	if err != nil && !n.running() && strings.Contains(err.Error(), why) {
		return nil
	}
	return fmt.Errorf("%s was not rejected: %w", n.name, cmp.Or(err, errors.New("it became ready")))
}
