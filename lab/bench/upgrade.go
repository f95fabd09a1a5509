//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"muster/clients/go/backend"
	"muster/internal/release"
	"muster/lab/bench/app"
)

const (
	upgradeUsers = 500
	upgradePause = 20 * time.Second // before each node
)

// upgrade runs the users of app on an earlier release, and replaces one node after another with this build. All nodes
// keep the configuration file that the earlier release's `muster init` wrote.
func (r *runner) upgrade() (err error) {
	if r.opt.URL != "" {
		return errors.New("upgrade starts its own servers and does not accept --url")
	}
	if cmp.Or(r.opt.Nodes, 3) < 3 {
		return errors.New("upgrade needs at least three nodes")
	}
	if r.place.program, err = findProgram(r.opt.Release, "muster-release"); err != nil {
		return fmt.Errorf("%w: run `make release-binary`, or give the path of an earlier build with --release", err)
	}
	if r.data, err = os.MkdirTemp("", "muster-bench-upgrade"); err != nil {
		return err
	}
	defer os.RemoveAll(r.data)
	if r.installation, err = runInit(r.place.program, r.data); err != nil {
		return err
	}
	r.opt.Key = r.installation.jwtKey
	r.opt.APIKey = r.installation.apiKey
	online := r.conns(upgradeUsers)
	res := newResult("upgrade", fmt.Sprintf("%d users", online))
	if err := r.withCrowd(online, func(c *crowdRun) error { return c.upgrade(res, online) }); err != nil {
		return r.fail(res, err)
	}
	return r.done(res, nil)
}

func (c *crowdRun) upgrade(res *Result, online int) error {
	c.world.Audit = app.NewAudit()
	if err := c.resize(online); err != nil {
		return err
	}
	c.world.ResetStats()
	stop := c.crowd.Start()
	for _, node := range c.nodes {
		if err := c.upgradeNode(node); err != nil {
			return err
		}
		if err := c.checkSettingsAgree(); err != nil {
			return err
		}
	}
	// A session that the cluster has lost goes offline only after its grace period.
	if err := c.runFor("all nodes are upgraded", longestDown); err != nil {
		return err
	}
	stop()
	if err := c.runFor("sending the last messages", app.TypingTime+delayedWork); err != nil {
		return err
	}
	stuck := c.awaitOnline(c.crowd.Users())
	res.set("messages", float64(c.world.Audit.Messages))
	res.set("views_checked", float64(c.world.Audit.Views))
	res.set("p99_ms", quantileMillis(c.world.Stats.Delivery, 99))
	res.set("sockets_lost", float64(c.world.Stats.Lost))
	api, err := c.newAPIClient() // the nodes have new ports
	if err != nil {
		return err
	}
	defer api.Close()
	return errors.Join(stuck, c.checkErrors(), c.checkClusterLevel(api), c.finishAudit(api))
}

func (c *crowdRun) upgradeNode(node *target) error {
	if err := c.runFor("all nodes are up", c.r.duration(upgradePause)); err != nil {
		return err
	}
	c.r.logf("%4.0f s: stopping a node", c.world.Now().Seconds())
	if err := node.child.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	err := c.beside("a node drains", func() error {
		node.child.WaitOrKill(2 * time.Minute)
		return node.child.Wait()
	})
	if err != nil {
		return fmt.Errorf("a node did not stop cleanly: %w: %s", err, node.lastLines())
	}
	return c.restartNode(node)
}

// checkSettingsAgree fails if a node reports a difference, although all have the same file. That would raise an alert.
func (c *crowdRun) checkSettingsAgree() error {
	api, err := c.newAPIClient() // the node has new ports
	if err != nil {
		return err
	}
	defer api.Close()
	return c.beside("comparing the settings", func() error {
		doc, err := api.Cluster(c.r.ctx, backend.ClusterRequest{})
		if err == nil && len(doc.Differences) > 0 {
			return fmt.Errorf("the nodes report that their settings differ: %v", doc.Differences)
		}
		return err
	})
}

func (c *crowdRun) checkClusterLevel(api *backend.Client) error {
	doc, err := api.Cluster(c.r.ctx, backend.ClusterRequest{})
	if err == nil && doc.Level != release.Current.String() {
		return fmt.Errorf("the cluster level is still %s", doc.Level)
	}
	return err
}

// finishAudit compares the acknowledged messages with what users and rooms have, and returns the first faults.
func (c *crowdRun) finishAudit(api *backend.Client) error {
	audit := c.world.Audit
	for _, u := range c.crowd.Users() {
		audit.CheckDelivered(u)
	}
	for _, room := range audit.Rooms() {
		bodies := map[uint64]string{}
		for entry, err := range api.AllHistory(c.r.ctx, room, backend.HistoryRequest{}) {
			if err != nil {
				return fmt.Errorf("cannot read %s: %w", room, err)
			}
			bodies[uint64(entry.Offset)] = string(entry.Body)
		}
		audit.CheckHistory(room, bodies)
	}
	if n := len(audit.Faults); n > 0 {
		return fmt.Errorf("%d faults: %s", n, strings.Join(audit.Faults[:min(n, 10)], "; "))
	}
	if audit.Messages == 0 || audit.Views == 0 {
		return errors.New("the users did too little to check anything; raise --conns")
	}
	return nil
}
