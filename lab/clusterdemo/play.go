package clusterdemo

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"muster/lab/balancer"
)

// errExit is the result of a script's command exit.
var errExit = errors.New("the script has ended the demo")

// play runs a script. It returns nil if the cluster should keep running.
func (d *demo) play(ctx context.Context, script *Script) error {
	for s, err := range script.steps {
		if err == nil {
			err = s.locate(d.runStep(ctx, s))
		}
		if ctx.Err() != nil {
			return nil
		}
		if err == nil {
			continue
		}
		if errors.Is(err, errExit) || !script.keepGoing {
			return err
		}
		d.events.print(err.Error())
	}
	d.events.print("end of the script; the cluster keeps running")
	return nil
}

func (d *demo) runStep(ctx context.Context, s step) error {
	switch s.command {
	case waitCommand:
		pause(ctx, s.duration)
		return nil
	case readyCommand:
		return d.awaitReady(ctx)
	case recoverCommand:
		return d.recoverAll()
	case exitCommand:
		return errExit
	}
	a, _ := findAction(s.command) // the parser has checked it
	for _, target := range s.targets {
		if target == proxyName {
			if err := d.applyToProxy(a.name); err != nil {
				return fmt.Errorf("cannot %s the proxy: %w", a.name, err)
			}
			continue
		}
		nodes := d.selectNodes(target, a)
		if len(nodes) == 0 {
			return fmt.Errorf("there is no node to %s", a.name)
		}
		for _, p := range nodes {
			if err := p.apply(a); err != nil {
				return fmt.Errorf("cannot %s %s: %w", a.name, p.name, err)
			}
		}
	}
	return nil
}

func (d *demo) selectNodes(target string, a action) []*process {
	if i := slices.Index(nodeNames[:], target); i >= 0 {
		return d.nodes[i : i+1]
	}
	nodes := d.nodesIn(a.from...)
	if target == busiestNode && len(nodes) > 0 {
		return []*process{d.busiest(nodes)}
	}
	return nodes
}

// nodesIn returns the nodes that are in any of these states.
func (d *demo) nodesIn(states ...state) (nodes []*process) {
	for _, p := range d.nodes {
		if s, _ := p.status(); slices.Contains(states, s) {
			nodes = append(nodes, p)
		}
	}
	return nodes
}

// recoverAll ends every fault.
func (d *demo) recoverAll() (err error) {
	if d.proxySwitch.isKilled() {
		err = d.applyToProxy("restart")
	}
	thaw, _ := findAction("thaw")
	for _, p := range d.nodesIn(frozen) {
		err = errors.Join(err, p.apply(thaw))
	}
	restart, _ := findAction("restart")
	for _, p := range d.nodesIn(silenced, down) {
		err = errors.Join(err, p.apply(restart))
	}
	return err
}

// awaitReady waits until restarts have finished, and the running nodes are ready and lead all shards.
func (d *demo) awaitReady(ctx context.Context) error {
	for pause(ctx, pollInterval) {
		nodes := d.nodesIn(running, stopping)
		if len(nodes) <= size/2 {
			return errors.New("the cluster cannot become ready without two running nodes; use recover first")
		}
		if d.areServing(ctx, nodes) {
			d.events.print(fmt.Sprintf("the cluster is ready with %d nodes", len(nodes)))
			break
		}
	}
	return nil
}

func (d *demo) areServing(ctx context.Context, nodes []*process) bool {
	serving := map[string]bool{}
	for _, p := range nodes {
		state, _ := p.status()
		getsRequests := slices.Contains(d.withHealth(balancer.Ready), p)
		// The balancer's result can be from before the last action, so probe again.
		if state != running || !getsRequests || balancer.Probe(ctx, p.addresses[balancer.Clients]) != balancer.Ready {
			return false
		}
		serving[p.name] = true
	}
	return !slices.ContainsFunc(d.placement.leaders(), func(leader string) bool { return !serving[leader] })
}
