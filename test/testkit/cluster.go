package testkit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"muster/node"
	"muster/test/testkit/wait"
)

// Cluster is a cluster of muster processes on loopback.
//
// Its Check methods return "" if a condition holds and otherwise what is missing, for use with Eventually.
type Cluster struct {
	T     *testing.T
	Nodes map[string]*Member
	Join  string // the value of --join for nodes started from now on
	CA    string // the value of --cluster-ca; if empty, the CA is derived from the secret
}

// Member is one node of a Cluster. It outlives restarts; Process is the most recently started one.
type Member struct {
	*Process
	Name     string
	URL, API string
	Gossip   string
	Dir      string // a directory for files other than its data
	Args     []string
	Binary   string // what its next start runs; "" means this build
}

// NewCluster configures the founding core nodes of a cluster. It does not start them.
func NewCluster(t *testing.T, cores ...string) *Cluster {
	c := &Cluster{T: t, Nodes: map[string]*Member{}}
	var join []string
	for _, name := range cores {
		join = append(join, c.Add(name, "--data", t.TempDir(), "--expect", fmt.Sprint(len(cores))).Gossip)
	}
	c.Join = strings.Join(join, ",")
	return c
}

// Add configures another node. It does not start it.
func (c *Cluster) Add(name string, args ...string) *Member {
	listen, api, gossip := FreeAddress(c.T), FreeAddress(c.T), FreePort(c.T)
	m := &Member{
		Name: name, URL: "ws://" + listen + "/v1/ws", API: "http://" + api, Gossip: "127.0.0.1:" + gossip,
		Dir: c.T.TempDir(),
	}
	m.Args = append([]string{
		"serve", "--dev", "--listen", listen, "--api-listen", api, "--node-name", name,
		"--gossip-port", gossip, "--actor-port", FreePort(c.T), "--raft-port", FreePort(c.T),
		"--cluster-secret", "a secret for the test alone", "--drain-window", "1s", "--log-level", "warn",
		"--admit-new", "100000", "--conn-rate", "100000", "--conn-burst", "100000",
	}, args...)
	c.Nodes[name] = m
	return m
}

// Data returns the node's data directory.
func (m *Member) Data() string { return m.Args[slices.Index(m.Args, "--data")+1] }

// Start starts a node, with additional flags for this run only. It does not wait until the node is ready.
func (c *Cluster) Start(m *Member, args ...string) {
	c.T.Helper()
	args = slices.Concat(m.Args, []string{"--join", c.Join, "--cluster-ca", c.CA}, args)
	m.Process = StartCommand(c.T, exec.Command(cmp.Or(m.Binary, Binary(c.T)), args...))
	m.Timeout = LongTimeout
}

// Stop shuts a node down gracefully and requires exit code 0.
func (c *Cluster) Stop(m *Member) {
	c.T.Helper()
	m.Signal(syscall.SIGTERM)
	if code := m.Wait(); code != 0 {
		c.T.Fatalf("%s: exit code %d:\n%s", m.Name, code, m.Output())
	}
}

// Eventually polls until check returns "". After LongTimeout it fails the test and prints the logs of all nodes.
func (c *Cluster) Eventually(what string, check func() (missing string)) {
	c.T.Helper()
	var missing string
	if wait.Within(LongTimeout, func() bool { missing = check(); return missing == "" }) {
		return
	}
	for _, m := range c.Nodes {
		if m.Process != nil {
			c.T.Logf("log of %s:\n%s", m.Name, m.Output())
		}
	}
	c.T.Fatalf("timed out waiting for: %s: %s", what, missing)
}

// Call makes one request to a node's HTTP API: a GET if body is "", an empty POST if it is "-". If the node does not
// respond, status is 0 and response is the error.
func (c *Cluster) Call(m *Member, key, path, body string) (status int, response string) {
	method := methodFor(body)
	if body == "-" {
		body = ""
	}
	status, response, err := send(c.T.Context(), method, key, m.API+path, body)
	if err != nil {
		return 0, err.Error()
	}
	return status, response
}

// Describe returns a node's view of the cluster.
func (c *Cluster) Describe(m *Member) (doc node.ClusterDoc, err error) {
	status, text := c.Call(m, node.DevSecret, node.ClusterPath, "")
	if status != http.StatusOK {
		return doc, fmt.Errorf("%d %s", status, text)
	}
	err = json.Unmarshal([]byte(text), &doc)
	return doc, err
}

// CheckBalanced checks that m sees the given number of active core nodes, that they lead about equally many shards,
// and that every shard has three voters.
func (c *Cluster) CheckBalanced(m *Member, cores int) (missing string) {
	doc, err := c.Describe(m)
	if err != nil {
		return err.Error()
	}
	active := 0
	for _, n := range doc.Nodes {
		if n.Role == "edge" || n.State != "active" {
			continue
		}
		active++
		if fair := len(doc.Shards) / cores; n.Leads < fair*3/4 || n.Leads > fair*5/4+1 {
			return fmt.Sprintf("%s leads %d of %d", n.Name, n.Leads, len(doc.Shards))
		}
	}
	if active != cores || len(doc.Shards) != 64 {
		return fmt.Sprintf("%d cores, %d shards", active, len(doc.Shards))
	}
	for _, s := range doc.Shards {
		if len(s.Voters) != 3 || s.Leader == "" || s.Moving {
			return fmt.Sprintf("shard %+v", s)
		}
	}
	return ""
}

// CheckState checks that the node called name is in the given state, as n1 sees it.
func (c *Cluster) CheckState(name, state string) (missing string) {
	doc, err := c.Describe(c.Nodes["n1"])
	if err != nil {
		return err.Error()
	}
	if slices.ContainsFunc(doc.Nodes, func(n node.NodeDoc) bool { return n.Name == name && n.State == state }) {
		return ""
	}
	return fmt.Sprintf("%+v", doc.Nodes)
}
