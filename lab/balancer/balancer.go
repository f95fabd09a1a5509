// Package balancer is the load balancer of the chaos tests and the cluster demo.
//
// It assigns each request to the healthiest server with the fewest connections, and tries the next one if that is
// safe. It learns of failures from health checks, like HAProxy, or only from failed requests, like nginx. Like both, it
// never closes a connection to a dead server: clients must notice that themselves.
package balancer

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Port identifies one of a server's listeners.
type Port int

// The listeners of a server.
const (
	Clients Port = iota
	API
	ports // their number
)

// Addresses holds the address of each of a server's listeners.
type Addresses [ports]string

// Options configure a Balancer.
type Options struct {
	ConnectTimeout time.Duration // for one server, before the next is tried
	AvoidFor       time.Duration // how long a server is the last choice after a failed request

	// HealthChecks makes servers Silent until CheckHealth has reached them. Otherwise they are Ready.
	HealthChecks bool
	// ProbeFirst asks for /readyz before each request, as deploy/nginx.conf does. A frozen server accepts connections,
	// so only this or HealthChecks keeps requests away from it.
	ProbeFirst bool
	// Unreachable, if set, reports whether connects to a server should time out, as if its machine had no power.
	Unreachable func(server int) bool
}

// Balancer distributes requests over servers, which are identified by their index in the argument of New.
type Balancer struct {
	options Options

	mu      sync.Mutex
	servers []*server
}

// server is a Balancer's view of a server. Its fields after addresses are guarded by Balancer.mu.
type server struct {
	index       int
	addresses   Addresses
	health      Health
	connections [ports]int
	avoidUntil  time.Time
}

// New returns a balancer for some servers.
func New(servers []Addresses, o Options) *Balancer {
	health := Ready
	if o.HealthChecks {
		health = Silent
	}
	b := &Balancer{options: o}
	for i, addresses := range servers {
		b.servers = append(b.servers, &server{index: i, addresses: addresses, health: health})
	}
	return b
}

// Connections returns the number of open connections to a server's client listener.
func (b *Balancer) Connections(server int) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.servers[server].connections[Clients]
}

// acquire counts a connection to the best server that has not been tried. It returns nil if there is none.
func (b *Balancer) acquire(port Port, tried []*server) *server {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	var best *server
	for _, i := range rand.Perm(len(b.servers)) { // breaks ties
		s := b.servers[i]
		if s.health == Silent || slices.Contains(tried, s) {
			continue
		}
		if best == nil || s.isBetter(best, port, now) {
			best = s
		}
	}
	if best != nil {
		best.connections[port]++
	}
	return best
}

// isBetter prefers a server that is ready, then one whose last failure is longer ago, then one with fewer connections.
func (s *server) isBetter(other *server, port Port, now time.Time) bool {
	if s.health != other.health {
		return s.health == Ready
	}
	return cmp.Or(
		cmp.Compare(max(0, s.avoidUntil.Sub(now)), max(0, other.avoidUntil.Sub(now))),
		cmp.Compare(s.connections[port], other.connections[port]),
	) < 0
}

// release undoes acquire.
func (b *Balancer) release(s *server, port Port) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.connections[port]--
}

func (b *Balancer) markFailed(s *server) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.avoidUntil = time.Now().Add(b.options.AvoidFor)
}
