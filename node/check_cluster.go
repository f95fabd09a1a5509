package node

import (
	"fmt"
	"net"
	"net/netip"
	"os"

	"muster/cluster/stream"
	"muster/edge/secret"
)

// Limits of the cluster settings.
const (
	minSecret = stream.MinSecret
	maxZone   = 64 // bytes
	maxExpect = 15
)

// clustered reports whether the node is configured for a cluster. Otherwise it is standalone, and opens no cluster
// ports. checkCluster sets Bind if another setting implies a cluster.
func (c *Config) clustered() bool { return c.Bind != "" }

// isCore reports whether the node stores data.
func (c *Config) isCore() bool { return c.Role != "edge" }

// isEdge reports whether the node accepts clients.
func (c *Config) isEdge() bool { return c.Role != "core" }

// checkCluster fills in and validates the cluster settings.
func (c *Config) checkCluster() error {
	switch c.Role {
	case "core", "edge", "both":
	default:
		return fmt.Errorf("role: %q is unknown; use core, edge or both", c.Role)
	}
	if c.Bind == "" && (len(c.Join) > 0 || c.Expect > 0 || c.Role != "both" ||
		len(c.ClusterSecret) > 0 || c.ClusterSecretFile != "" || c.ClusterCA != "") {
		c.Bind = "127.0.0.1"
	}
	if !c.clustered() {
		return nil
	}
	if err := c.checkJoin(); err != nil {
		return err
	}
	if err := c.checkBind(); err != nil {
		return err
	}
	for _, p := range []struct {
		name string
		port int
	}{{"gossip-port", c.GossipPort}, {"actor-port", c.ActorPort}, {"raft-port", c.RaftPort}} {
		if p.port < 0 || p.port > 65535 || p.port == 0 && c.Exact {
			return fmt.Errorf("%s: %d is not a port; use 1 to 65535", p.name, p.port)
		}
	}
	if len(c.Zone) > maxZone {
		return fmt.Errorf("zone: the name has %d bytes; use at most %d", len(c.Zone), maxZone)
	}
	return nil
}

// checkJoin validates Join and Expect.
func (c *Config) checkJoin() error {
	for _, a := range c.Join {
		if _, _, err := net.SplitHostPort(a); err != nil {
			return fmt.Errorf("join: %q is not an address; use host:port with the gossip port, such as 10.0.0.1:7946",
				a)
		}
	}
	switch {
	case c.Expect < 0 || c.Expect > maxExpect:
		return fmt.Errorf("expect: %d is out of range; use the number of initial core nodes, up to %d",
			c.Expect, maxExpect)
	case c.Expect > 0 && len(c.Join) == 0:
		return fmt.Errorf("expect: requires --join, so that the nodes can find each other")
	case c.Expect > 0 && c.Expect <= len(c.Join)/2:
		return fmt.Errorf("expect: %d is not a majority of the %d addresses in --join, so two separate clusters "+
			"could form; use at least %d", c.Expect, len(c.Join), len(c.Join)/2+1)
	case c.Expect > 0 && !c.isCore():
		return fmt.Errorf("expect: an edge node cannot create a cluster; remove --expect when you use --role edge")
	case len(c.Join) == 0 && !c.isCore():
		return fmt.Errorf("join: an edge node needs a core node to connect to; set --join")
	}
	return nil
}

// readCA returns the validated PEM data of ClusterCA, or nil if that is not set.
func (c *Config) readCA() ([]byte, error) {
	if c.ClusterCA == "" {
		return nil, nil
	}
	file, err := os.ReadFile(c.ClusterCA)
	if err == nil {
		file = secret.PEM(file)
		_, err = stream.KeysFromCA(file)
	}
	if err != nil {
		return nil, fmt.Errorf("cluster-ca: %w", err)
	}
	return file, nil
}

// checkBind validates the secrets and the bind address, and fills in Advertise. An address that other machines can
// reach requires a secret.
func (c *Config) checkBind() error {
	if len(c.ClusterSecret) > 0 && c.ClusterSecretFile != "" {
		return fmt.Errorf("cluster-secret and cluster-secret-file are both set; remove one of them")
	}
	secrets, err := c.Secrets()
	if err != nil {
		return err
	}
	if _, err := c.readCA(); err != nil {
		return err
	}
	if c.ClusterCA != "" && len(secrets) == 0 {
		return fmt.Errorf("cluster-ca: gossip still needs a secret; set the same --cluster-secret on all nodes")
	}
	ip, err := netip.ParseAddr(c.Bind)
	if err != nil {
		return fmt.Errorf("bind: %q is not an IP address; use an IP address of this machine", c.Bind)
	}
	if ip.IsUnspecified() && c.Advertise == "" {
		return fmt.Errorf("bind: %s means all addresses of this machine; set --advertise to the one that other "+
			"nodes should use", c.Bind)
	}
	if c.Advertise == "" {
		c.Advertise = c.Bind
	}
	if !ip.IsLoopback() && len(secrets) == 0 {
		return fmt.Errorf("bind: %s is reachable from other machines, so nodes must authenticate; set the same "+
			"--cluster-secret on all nodes", c.Bind)
	}
	return nil
}
