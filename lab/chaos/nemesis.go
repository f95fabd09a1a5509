//go:build linux

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"muster/actors/link"
	"muster/cluster/health"
)

// inject injects one fault, heals it, waits for the cluster to recover, and records the fault in the history.
func (c *campaign) inject(ctx context.Context, i injection) {
	span := faultSpan{Fault: i.fault, Nodes: i.nodes, From: c.now()}
	var nodes []*node
	for _, name := range i.nodes {
		nodes = append(nodes, cmp.Or(c.nodes[name], c.workers[name]))
	}
	if err := c.runFault(ctx, i, nodes); err != nil && ctx.Err() == nil {
		c.failf("%v: %v", i, err)
	}
	span.To = c.now()
	c.awaitRecovery(ctx, i)
	span.Whole = c.now()
	c.withLock(func() { c.faults = append(c.faults, span) })
}

// runFault starts a fault, holds it and heals it.
func (c *campaign) runFault(ctx context.Context, i injection, nodes []*node) (err error) {
	switch i.fault {
	case killEdge:
		err = c.killEdge(ctx, nodes[0], i.hold)
	case killCore, killMajority, killAll, blackout, killWorker:
		inParallel(nodes, (*node).kill)
		sleep(ctx, i.hold)
		err = c.restart(nodes)
	case pauseCore, pauseEdge, pauseWorker:
		inParallel(nodes, func(n *node) { n.signal(syscall.SIGSTOP) })
		sleep(ctx, i.hold)
		inParallel(nodes, func(n *node) { n.signal(syscall.SIGCONT) })
	case partition, oneWay, bridge, gossipOnly, raftOnly:
		err = c.cutLinks(i)
		c.holdPartition(ctx, i)
		c.net.heal()
	case slowLine, thinLine:
		err = c.degradeLinks(i)
		sleep(ctx, i.hold)
		c.net.heal()
	case rolling:
		err = c.rollingRestart(ctx, nodes)
	case wipe:
		inParallel(nodes, (*node).kill)
		sleep(ctx, i.hold)
		err = c.wipeAndRestart(nodes[0])
	case replaceDisks:
		err = c.replaceDisks(ctx, nodes)
	case diskLow, diskFull:
		err = c.fillDisk(ctx, nodes[0], i)
	case announcement:
		err = c.announce(ctx, i)
	case overload, overloadKill:
		err = c.overload(ctx, nodes, i.hold)
	case slowDisks, slowDisk:
		err = c.slowDownDisks(ctx, i)
	case starvedCPU:
		err = c.starve(ctx, nodes, i.hold)
	case doubleStart:
		err = nodes[0].startDuplicate(ctx, "is in use by another process")
	case logUnread, logClosed:
		err = c.blockLog(ctx, nodes[0], i)
	case crowded:
		err = c.exhaustDescriptors(ctx, nodes[0], i.hold)
	case olderDisk:
		err = c.startOnOlderDisk(ctx, nodes, i.hold)
	case clonedDisk:
		err = c.startOnClonedDisk(ctx, nodes[0])
	case drainCore:
		err = c.drainAndRejoin(ctx, nodes[0])
	case wrongClock, skewedClock:
		err = os.WriteFile(nodes[0].clockFile(), []byte(i.clockOffset.String()), 0o644)
		sleep(ctx, i.hold)
		err = errors.Join(err, os.Remove(nodes[0].clockFile()))
	}
	return err
}

// cutLinks drops the packets of an injection's cuts until the network is healed.
func (c *campaign) cutLinks(i injection) error {
	for _, k := range i.cuts {
		if err := c.net.dropPackets(cut{from: c.top.spec(k[0]), to: c.top.spec(k[1]), only: i.only}); err != nil {
			return err
		}
	}
	return nil
}

// degradeLinks gives the links between an injection's node and all others its quality, until the network is healed.
func (c *campaign) degradeLinks(i injection) error {
	var others []nodeSpec
	for _, p := range c.top.specs {
		if p.name != i.nodes[0] {
			others = append(others, p)
		}
	}
	return c.net.degradeLink(c.top.spec(i.nodes[0]), others, i.link)
}

func inParallel(nodes []*node, f func(*node)) {
	var all sync.WaitGroup
	for _, n := range nodes {
		all.Go(func() { f(n) })
	}
	all.Wait()
}

func (c *campaign) restart(nodes []*node) error {
	for _, n := range nodes {
		if n.running() {
			continue
		}
		if err := n.start(); err != nil {
			return err
		}
	}
	return nil
}

// rollingRestart restarts the nodes one at a time, and waits after each until the cluster is healthy. With
// Options.From, the first one is an upgrade.
func (c *campaign) rollingRestart(ctx context.Context, nodes []*node) error {
	for _, n := range nodes {
		if ctx.Err() != nil {
			return nil
		}
		if err := n.stop(stopTimeout); err != nil {
			c.failf("%v", err)
		}
		n.program = c.opt.Server
		if err := n.start(); err != nil {
			return err
		}
		if err := c.awaitHealthy(ctx, c.opt.Settle); err != nil && ctx.Err() == nil {
			c.failf("after the restart of %s: %v", n.name, err)
		}
	}
	return nil
}

// wipeAndRestart erases a stopped node's data and starts it, so that it joins as a new node.
func (c *campaign) wipeAndRestart(n *node) error {
	if err := n.clearData(); err != nil {
		return err
	}
	return n.start()
}

// fillDisk leaves only i.amount bytes free on a node's disk. The server may exit when a write fails.
func (c *campaign) fillDisk(ctx context.Context, n *node, i injection) error {
	n.allowExit(true)
	if err := c.net.setFreeSpace(n.data, i.amount); err != nil {
		return err
	}
	sleep(ctx, i.hold)
	if err := c.net.setFreeSpace(n.data, -1); err != nil {
		return err
	}
	sleep(ctx, pollInterval) // let a failing server finish exiting
	n.allowExit(false)
	return c.restart([]*node{n})
}

// drainAndRejoin drains and stops a node, and then lets it join as a new node.
func (c *campaign) drainAndRejoin(ctx context.Context, n *node) error {
	if err := c.drainAndStop(ctx, n); err != nil {
		return err
	}
	return c.wipeAndRestart(n)
}

// drainAndStop moves all replicas off a node and stops it.
func (c *campaign) drainAndStop(ctx context.Context, n *node) error {
	var asked struct{}
	other := c.top.spec(without(c.top.cores(), []string{n.name})[0])
	err := c.load.call(ctx, other, 4*callTimeout, http.MethodPost, "/v1/nodes/"+n.name+"/drain", "{}", &asked)
	if err != nil {
		return fmt.Errorf("drain: %w", err)
	}
	limited, cancel := context.WithTimeout(ctx, rebuildTimeout)
	defer cancel()
	for {
		state, err := c.fetchClusterState(limited)
		if err == nil && state.countReplicas(n.name) == 0 {
			break
		}
		if !sleep(limited, pollInterval) {
			return fmt.Errorf("drain: %s still holds %d replicas after %v",
				n.name, state.countReplicas(n.name), rebuildTimeout)
		}
	}
	return n.stop(stopTimeout)
}

// clusterState is the response of /v1/cluster.
type clusterState struct {
	Cluster string `json:"cluster"`
	Nodes   []struct {
		Name  string `json:"name"`
		Role  string `json:"role"`
		State string `json:"state"`
		Holds int    `json:"holds"`
		Meta  bool   `json:"meta"`
		Sick  *struct {
			Cause string `json:"cause"`
		} `json:"sick"`
	} `json:"nodes"`
	Shards []struct {
		Shard    uint32   `json:"shard"`
		Leader   string   `json:"leader"`
		Voters   []string `json:"voters"`
		Learners []string `json:"learners"`
	} `json:"shards"`
	Survives struct {
		Nodes int `json:"nodes"`
	} `json:"survives"`
}

// activeCores returns the names of the core nodes in the state "active".
func (s clusterState) activeCores() (names []string) {
	for _, n := range s.Nodes {
		if n.State == "active" && n.Role != string(edge) {
			names = append(names, n.Name)
		}
	}
	return names
}

func (s clusterState) countReplicas(name string) (n int) {
	for _, shard := range s.Shards {
		for _, r := range append(append([]string(nil), shard.Voters...), shard.Learners...) {
			if r == name {
				n++
			}
		}
	}
	return n
}

// describeProblems returns "" if every shard has a leader and enough voters, and no inactive node still votes.
// Otherwise it describes what is wrong.
func (s clusterState) describeProblems(cores int) string {
	voters := 1
	if cores >= replicas {
		voters = replicas
	}
	var list []string
	for _, n := range s.Nodes { // voter names are not enough: a wiped node rejoins under its old name
		if n.State != "active" && (n.Holds > 0 || n.Meta) {
			list = append(list, fmt.Sprintf("%s, which is %s, still votes in %d shards (metadata group: %v)",
				n.Name, n.State, n.Holds, n.Meta))
		}
	}
	for _, shard := range s.Shards {
		if shard.Leader == "" || len(shard.Voters) < voters {
			list = append(list, fmt.Sprintf("shard %d: leader %q, voters %v, learners %v",
				shard.Shard, shard.Leader, shard.Voters, shard.Learners))
		}
	}
	if len(list) > 5 {
		list = append(list[:5], fmt.Sprintf("and %d more", len(list)-5))
	}
	return strings.Join(list, "; ")
}

// fetchClusterState asks the core nodes in turn until one responds. Edge nodes do not have the state.
func (c *campaign) fetchClusterState(ctx context.Context) (s clusterState, err error) {
	for _, name := range c.top.cores() {
		if !c.joined[name] {
			continue
		}
		if err = c.load.call(ctx, c.top.spec(name), callTimeout, http.MethodGet, "/v1/cluster", "", &s); err == nil {
			return s, nil
		}
	}
	return s, err
}

// awaitHealthy waits until every started server is ready and, in a cluster, every shard has a leader and its voters.
func (c *campaign) awaitHealthy(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	deadline := time.AfterFunc(limit, cancel)
	defer deadline.Stop()
	for extended := false; ; {
		why := c.unhealthyReason(ctx)
		if why == "" {
			return nil
		}
		if !extended && strings.Contains(why, "quarantined") { // repeated faults keep a node out by design
			deadline.Reset(limit + health.MaxHold)
			extended = true
		}
		if !sleep(ctx, pollInterval) {
			c.recordStuckStarts(ctx)
			return fmt.Errorf("%s", why)
		}
	}
}

// unhealthyReason returns why the cluster is not healthy, or "" if it is.
func (c *campaign) unhealthyReason(ctx context.Context) string {
	cores := 0
	for name := range c.joined {
		n := c.nodes[name]
		if !n.running() {
			return name + " is not running"
		}
		if err := c.askReady(ctx, n); err != nil {
			return fmt.Sprintf("%s: %v", name, err)
		}
		if n.isCore() {
			cores++
		}
	}
	if c.top.specs[0].role == single {
		return ""
	}
	s, err := c.fetchClusterState(ctx)
	if err != nil {
		return fmt.Sprintf("/v1/cluster: %v", err)
	}
	c.nodes[c.top.cores()[0]].recordClusterID(s.Cluster)
	if len(s.Shards) < link.Shards {
		return fmt.Sprintf("/v1/cluster lists %d shards", len(s.Shards))
	}
	return s.describeProblems(cores)
}
