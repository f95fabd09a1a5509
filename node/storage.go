package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"muster/actors/link"
	"muster/edge/auth"
	"muster/edge/listen"
	"muster/node/durable"
	"muster/node/members"
	"muster/persistence"
)

const (
	clockSlack    = 2 * time.Second // by which the clock may be behind what was committed without a word
	readyPatience = 5 * time.Second // between two lines that say why the node is not ready
)

// storage is how the data directory is to be opened. create is nil to open only one that was used before.
func (n *Node) storage(create *persistence.Identity) (durable.Config, error) {
	cache, err := ParseBytes("cache", n.cfg.Cache)
	if err != nil {
		return durable.Config{}, err
	}
	ballast := int64(0) // the default
	if n.temporary {
		ballast = -1
	}
	return durable.Config{
		Dir: n.cfg.Data, Clock: n.clock, Logger: n.log, Fatal: n.breaks, SyncDelay: n.cfg.syncDelay(),
		BatchWindow: n.cfg.BatchWindow,
		Store: persistence.Options{
			Create: create, Cluster: n.cfg.ClusterID, Cache: cache, Files: listen.StoreFiles(), Ballast: ballast,
			Logger: n.log, Fatal: n.breaks,
		},
	}, nil
}

// openStorage opens the data directory.
func (n *Node) openStorage(create *persistence.Identity) error {
	cfg, err := n.storage(create)
	if err != nil {
		return err
	}
	if err := n.openDurable(cfg); err != nil {
		return err
	}
	id := n.durable.Store.Identity()
	n.log.Info("data directory open", "dir", cfg.Dir, "cluster", id.Cluster, "node_id", id.Node, "format", id.Format)
	if err := n.loadLevel(); err != nil {
		return err
	}
	return n.checkClock(n.clock.Now())
}

// openNode opens the data directory, or makes one: for a node that meets others, with the identity
// that these give it.
func (n *Node) openNode(ctx context.Context) (err error) {
	if !n.cfg.core() {
		return n.startMembers(nil)
	}
	if n.cfg.Data == "" {
		if n.cfg.Data, err = os.MkdirTemp("", "muster-dev-*"); err != nil {
			return faultf("data: cannot create a temporary directory: %w; set a directory with --data",
				RootCause(err))
		}
		n.temporary = true
	}
	defer func() {
		var code persistence.Code
		if errors.As(err, &code) {
			err = StorageFault(n.cfg.Data, err)
		}
	}()
	if !n.cfg.clustered() {
		return n.openStorage(&persistence.Identity{Node: members.NewID(), Name: n.cfg.NodeName})
	}
	return n.openMember(ctx)
}

// openDurable opens the directory. A disk that fails meanwhile may leave the store's own
// goroutines waiting for each other: then this one goes on without them.
func (n *Node) openDurable(cfg durable.Config) error {
	type opened struct {
		node *durable.Node
		err  error
	}
	done := make(chan opened, 1)
	go func() {
		node, err := durable.Open(cfg)
		done <- opened{node, err}
	}()
	select {
	case o := <-done:
		n.durable = o.node
		return o.err
	case <-n.failed:
		return n.failure
	}
}

// checkClock compares the clock with what this node has committed: one of the two is wrong if that is later.
func (n *Node) checkClock(now time.Time) error {
	latest, err := n.durable.Latest()
	if err != nil {
		return Fault(err)
	}
	n.clock.Committed(latest)
	if behind := latest.Sub(now); behind > clockSlack {
		n.log.Warn("the system clock is behind the newest stored timestamp; it is wrong now or was ahead before",
			"behind", behind.Round(time.Second), "clock", now.UTC().Format(time.RFC3339),
			"stored", latest.UTC().Format(time.RFC3339))
	}
	return nil
}

// breaks is told that the disk cannot be trusted any more.
func (n *Node) breaks(err error) { n.fail(err, true) }

// advice is what to do about what Open refuses.
var advice = map[persistence.Code]string{
	persistence.ErrLocked:   "stop the other process, or choose another directory with --data",
	persistence.ErrNewer:    "run the version of muster that wrote it, or a newer one",
	persistence.ErrForeign:  "choose the right directory with --data, or remove --cluster-id",
	persistence.ErrReadOnly: "make it writable for this user, or choose another directory with --data",
	persistence.ErrDiskFull: "free up disk space and restart; no acknowledged write is lost",
	persistence.ErrCorrupt:  rebuild,
	persistence.ErrOld: "do not use this copy: put the newest copy back, or start with an empty directory so that " +
		"the node rejoins its cluster",
	persistence.ErrCopied: "to add a node, start it with an empty directory and its own --node-name; to move this " +
		"node, stop it before you copy its directory",
	persistence.ErrLost: rebuild,
	persistence.ErrUnrecognized: "nothing was changed; if this is a copy, copy the whole directory again, and " +
		"otherwise choose an empty directory with --data",
}

// rebuild is for a damaged directory. A backup beside the other nodes of a cluster would begin a second one.
const rebuild = "if this is a copy, copy the whole directory again; in a cluster, empty the directory and restart " +
	"so that the node gets its data from the other nodes; on a standalone node, restore a backup into an " +
	"empty directory"

// StorageFault is the one line about a data directory that cannot be used.
func StorageFault(dir string, err error) error {
	text := strings.TrimPrefix(err.Error(), "persistence: ")
	var code persistence.Code
	if errors.As(err, &code) && advice[code] != "" {
		return faultf("data directory %s: %s; %s", dir, text, advice[code])
	}
	return Fault(fmt.Errorf("data directory %s: %s", dir, text))
}

func (n *Node) removeTemporary() {
	if n.temporary {
		_ = os.RemoveAll(n.cfg.Data)
	}
}

// Ready waits until all shards are open and know who is there, and says now and
// then why not.
func (n *Node) Ready(ctx context.Context) error {
	for {
		wait, cancel := context.WithTimeout(ctx, readyPatience)
		err := n.awaitOpen(wait)
		if err == nil {
			err = n.awaitSettled(wait)
		}
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
		n.log.Warn("not ready yet", "why", strings.Join(append(n.storageNotReady(), err.Error()), "; "))
	}
}

// awaitOpen waits until all shards are open. A member of a cluster need not know who leads those it
// does not hold: awaitSettled finds out.
func (n *Node) awaitOpen(ctx context.Context) error {
	if n.members != nil {
		return nil
	}
	return n.durable.Ready(ctx)
}

// storageNotReady says why not all shards are served.
func (n *Node) storageNotReady() (why []string) {
	if n.durable != nil {
		why = n.durable.NotReady()
	}
	if n.members != nil {
		why = append(why, n.members.NotReady()...)
		if missing := n.members.Missing(); len(why) > 0 && len(missing) > 0 {
			why = append(why, "cluster: nodes are missing: "+strings.Join(missing, ", "))
		}
	}
	return why
}

// awaitSettled waits until each shard has heard from this node's edge: before that it
// answers for nobody whom it does not know. Without the edge it settles by itself in 3 s.
func (n *Node) awaitSettled(ctx context.Context) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for shard := uint32(0); shard < link.Shards; {
		down, err := n.edge.Call(ctx, &link.Up{Shard: shard,
			Body: &link.Up_Ask{Ask: &link.Ask{App: auth.DefaultApp, What: &link.Ask_Counts{Counts: true}}}})
		if err == nil && down.GetAnswer().GetCode() == link.Code_OK {
			shard++
			continue
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("shard %d does not respond", shard)
		}
	}
	return nil
}
