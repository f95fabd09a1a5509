//go:build linux

package chaos

import (
	"cmp"
	"context"
	"errors"
	"os"
	"syscall"
	"time"
)

const (
	flapDown     = 3 * time.Second
	flapUp       = 7 * time.Second
	throttleStop = 475 * time.Millisecond
	throttleRun  = 25 * time.Millisecond
	stutterEvery = 3
	stutterSync  = "1.5s"
	syncPoll     = 2 * time.Millisecond
)

// holdDrillFault injects the fault of a drill, and repairs it after i.hold.
func (c *campaign) holdDrillFault(ctx context.Context, i injection) (err error) {
	ctx, cancel := context.WithTimeout(ctx, i.hold)
	defer cancel()
	var nodes []*node
	for _, name := range i.nodes {
		nodes = append(nodes, c.nodes[name])
	}
	if drillRules[i.fault].proxies > 0 {
		nodes = c.proxies[:1]
	}
	n := cmp.Or(nodes...) // the first, if there is one
	switch i.fault {
	case powerLoss, reloads, zoneLoss, twoMachines:
		for _, n := range nodes {
			err = errors.Join(err, c.net.unplug(n.nodeSpec)) // first, so that nobody sees the kernel close the sockets
		}
		inParallel(nodes, (*node).kill)
	case failovers:
		err = c.crashInTurn(ctx, nodes)
	case delayedNode:
		err = c.degradeLinks(i)
	case proxyFreeze:
		defer c.floatingAddress.withdraw(0)()
		fallthrough
	case freeze:
		n.signal(syscall.SIGSTOP)
		defer n.signal(syscall.SIGCONT)
	case crash, nodeReturn, proxyAway:
		n.kill()
	case split, lostPeers, cutLink:
		err = c.cutLinks(i)
	case flapping:
		err = c.flap(ctx, n)
	case throttledCPU:
		throttle(ctx, n)
	case stutteringDisk:
		err = interceptSyncs(ctx, c.syncFile(n.name), stutter)
	case hungDisk:
		err = interceptSyncs(ctx, c.syncFile(n.name), hang)
	case clientPort:
		err = c.net.blockPort(n.nodeSpec, n.ports.listen)
	case apiPort:
		err = c.net.blockPort(n.nodeSpec, n.ports.api)
	case gossipPort:
		err = c.net.blockPort(n.nodeSpec, n.ports.gossip)
	case actorPort:
		err = c.net.blockPort(n.nodeSpec, n.ports.actor)
	case raftPort:
		err = c.net.blockPort(n.nodeSpec, n.ports.raft)
	}
	if err != nil {
		return err
	}
	<-ctx.Done()
	c.net.heal()
	return c.restart(nodes)
}

// crashInTurn kills each node, and starts it again well before the next one.
func (c *campaign) crashInTurn(ctx context.Context, nodes []*node) error {
	for _, n := range nodes {
		n.kill()
		sleep(ctx, failoverOutage)
		if err := n.start(); err != nil {
			return err
		}
		sleep(ctx, failoverEvery-failoverOutage)
	}
	return nil
}

func (c *campaign) flap(ctx context.Context, n *node) error {
	for ctx.Err() == nil {
		if err := c.net.unplug(n.nodeSpec); err != nil {
			return err
		}
		sleep(ctx, flapDown)
		c.net.heal()
		sleep(ctx, flapUp)
	}
	return nil
}

// throttle stops a process for most of each period, as the kernel does once a container has used its CPU quota.
func throttle(ctx context.Context, n *node) {
	for ctx.Err() == nil {
		n.signal(syscall.SIGSTOP)
		sleep(ctx, throttleStop)
		n.signal(syscall.SIGCONT)
		sleep(ctx, throttleRun)
	}
}

// interceptSyncs turns a server's --sync-file into a named pipe while answer runs. The server reads that file before
// each sync, so each sync waits until answer has supplied its delay.
func interceptSyncs(ctx context.Context, file string, answer func(context.Context, string) error) error {
	if err := replacePipe(file); err != nil {
		return err
	}
	answerErr := answer(ctx, file)
	pipe, err := os.OpenFile(file, os.O_RDWR, 0) // releases the syncs that still wait
	if err != nil {
		return err
	}
	return errors.Join(answerErr, os.Remove(file), pipe.Close())
}

func replacePipe(file string) error {
	if err := syscall.Mkfifo(file+".next", 0o600); err != nil {
		return err
	}
	return os.Rename(file+".next", file)
}

func hang(ctx context.Context, _ string) error {
	<-ctx.Done()
	return nil
}

// stutter delays every third sync until ctx ends.
func stutter(ctx context.Context, file string) error {
	for syncs := 0; sleep(ctx, syncPoll); {
		pipe, err := os.OpenFile(file, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if errors.Is(err, syscall.ENXIO) { // no sync is waiting
			continue
		}
		if err != nil {
			return err
		}
		syncs++
		if syncs%stutterEvery == 0 {
			_, err = pipe.WriteString(stutterSync)
		}
		// The next sync gets a new pipe, so that this one cannot be counted twice.
		if err := errors.Join(err, replacePipe(file), pipe.Close()); err != nil {
			return err
		}
	}
	return nil
}
