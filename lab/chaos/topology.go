package chaos

import (
	"fmt"
	"net"
	"slices"
	"strings"
)

type role string

const (
	core   role = "core"
	edge   role = "edge"
	both   role = "both"
	single role = "" // a standalone server
)

// ports are the ports that one node listens on.
type ports struct{ listen, api, gossip, actor, raft int }

// fixedPorts are the ports of a node that has its own namespace.
var fixedPorts = ports{listen: 8000, api: 8001, gossip: 7946, actor: 7947, raft: 7948}

// nodeSpec holds a node's name, role, addresses and data directory.
type nodeSpec struct {
	name  string
	role  role
	zone  string // which the node is told only in the drill that loses one
	ip    string
	ports ports
	ns    string // network namespace; "" means that of this process
	data  string // directory of the store
}

func (p nodeSpec) addr(port int) string { return net.JoinHostPort(p.ip, fmt.Sprint(port)) }
func (p nodeSpec) listen() string       { return p.addr(p.ports.listen) }
func (p nodeSpec) api() string          { return "http://" + p.addr(p.ports.api) }

// clockFile returns the path of the file from which the server reads its clock offset.
func (p nodeSpec) clockFile() string { return p.data + ".clock" }

// isCore reports whether the node stores data, and isFrontend whether clients connect to it.
func (p nodeSpec) isCore() bool     { return p.role != edge }
func (p nodeSpec) isFrontend() bool { return p.role != core }

// topology is the set of nodes in a cluster.
type topology struct {
	specs []nodeSpec
	grow  bool // the first core node forms the cluster alone, and the others join later
	grown bool // the others have joined
}

// newTopology names the nodes c1, c2, … (core), b1, … (both) and e1, … (edge), or n1 for a standalone server.
func newTopology(o Options) topology {
	if o.Cores+o.Both == 1 && o.Edges == 0 {
		return topology{specs: []nodeSpec{{name: "n1", role: single}}}
	}
	var t topology
	for _, kind := range []struct {
		role   role
		prefix string
		n      int
	}{{core, "c", o.Cores}, {both, "b", o.Both}, {edge, "e", o.Edges}} {
		for i := range kind.n {
			zone := fmt.Sprint("zone", len(t.specs)%zones+1)
			t.specs = append(t.specs, nodeSpec{name: fmt.Sprint(kind.prefix, i+1), role: kind.role, zone: zone})
		}
	}
	return t
}

func (t topology) where(f func(nodeSpec) bool) (names []string) {
	for _, p := range t.specs {
		if f(p) {
			names = append(names, p.name)
		}
	}
	return names
}

func (t topology) cores() []string     { return t.where(nodeSpec.isCore) }
func (t topology) frontends() []string { return t.where(nodeSpec.isFrontend) }
func (t topology) edges() []string     { return t.where(func(p nodeSpec) bool { return p.role == edge }) }

func (t topology) spec(name string) nodeSpec {
	for _, p := range t.specs {
		if p.name == name {
			return p
		}
	}
	panic("no node " + name)
}

// Credentials of the servers that a campaign starts. They are valid only for those servers.
const (
	tokenKey = "muster-chaos-signs-tokens-with-this-key"
	apiKey   = "muster-chaos-calls-the-api"
	secret   = "muster-chaos-joins-nodes-with-this-secret"
)

// raisedLimits lifts the rate limits that a single load generator would hit first.
var raisedLimits = []string{
	"--conn-rate", "1000000", "--conn-burst", "1000000", "--user-rate", "1000000",
	"--admit-new", "1000000", "--admit-resume", "1000000",
}

// arguments returns the command line of a node's process, with the settings that the main workload and its checkers
// need. audit is the path of its audit file.
func (t topology) arguments(p nodeSpec, audit string, more []string) []string {
	args := []string{"--default-audience", "last_seen=everyone,devices=everyone", "--clock-file", p.clockFile()}
	if p.isCore() {
		args = append(args, "--audit", audit)
	}
	return t.defaultArguments(p, slices.Concat(args, raisedLimits, more))
}

// defaultArguments returns the command line of a node with default settings.
func (t topology) defaultArguments(p nodeSpec, more []string) []string {
	args := []string{
		"serve", "--node-name", p.name, "--listen", p.listen(), "--api-listen", p.addr(p.ports.api),
		"--jwt-key", tokenKey, "--api-key", apiKey, "--log-level", "info",
	}
	if p.isCore() {
		args = append(args, "--data", p.data)
	}
	if p.role == single {
		return append(args, more...)
	}
	args = append(args, "--role", string(p.role), "--bind", p.ip, "--advertise", p.ip, "--cluster-secret", secret,
		"--gossip-port", fmt.Sprint(p.ports.gossip), "--actor-port", fmt.Sprint(p.ports.actor),
		"--raft-port", fmt.Sprint(p.ports.raft))
	args = append(args, t.joinFlags(p)...)
	return append(args, more...)
}

// joinFlags returns the flags with which a node finds the others.
func (t topology) joinFlags(p nodeSpec) []string {
	var seeds []string
	cores := t.cores()
	for _, name := range cores {
		seed := t.spec(name)
		seeds = append(seeds, seed.addr(seed.ports.gossip))
	}
	switch {
	case p.name == cores[0] && (len(cores) == 1 || t.grow && !t.grown): // it forms the cluster alone
		return nil
	case t.grow:
		return []string{"--join", strings.Join(seeds, ",")}
	case p.isCore():
		return []string{"--join", strings.Join(seeds, ","), "--expect", fmt.Sprint(len(cores))}
	}
	return []string{"--join", strings.Join(seeds, ",")}
}
