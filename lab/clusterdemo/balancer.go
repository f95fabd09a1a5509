package clusterdemo

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	checkInterval = 200 * time.Millisecond
	checkTimeout  = time.Second
)

// health is the result of a node's latest health check.
type health string

const (
	ready    health = "ready"
	notReady health = "not ready" // it is starting or stopping, or has no majority
	silent   health = "silent"
)

// direct never uses a proxy from the environment, and keeps no idle connection that a kill could break.
var direct = &http.Transport{DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext}

// upstream is a node as the balancer sees it. Its fields after process are guarded by balancer.mu.
type upstream struct {
	*process
	health      health
	connections [ports]int // requests in flight, including sockets
}

// balancer is a load balancer. It assigns each request to the healthiest node with the fewest connections. As in nginx,
// HAProxy and Caddy, a node's health has no effect on its established connections: clients must notice a dead one.
type balancer struct {
	mu        sync.Mutex
	upstreams []*upstream
}

func newBalancer(nodes []*process) *balancer {
	b := &balancer{}
	for _, p := range nodes {
		b.upstreams = append(b.upstreams, &upstream{process: p, health: silent})
	}
	return b
}

// checkHealth polls each node's /readyz until ctx ends.
func (b *balancer) checkHealth(ctx context.Context) {
	var checks sync.WaitGroup
	for _, u := range b.upstreams {
		checks.Go(func() {
			for pause(ctx, checkInterval) {
				if h := probe(ctx, u.addresses[clientPort]); ctx.Err() == nil {
					b.setHealth(u, h)
				}
			}
		})
	}
	checks.Wait()
}

func probe(ctx context.Context, address string) health {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/readyz", nil) // a valid URL
	response, err := direct.RoundTrip(request)
	if err != nil {
		return silent
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return notReady
	}
	return ready
}

func (b *balancer) setHealth(u *upstream, h health) {
	b.mu.Lock()
	changed := u.health != h
	u.health = h
	clients := u.connections[clientPort]
	b.mu.Unlock()
	if changed {
		u.events.print(fmt.Sprintf("health check: %s is %s (client connections: %d)", u.name, h, clients))
	}
}

// healthOf returns the health of the node with this index.
func (b *balancer) healthOf(i int) health {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.upstreams[i].health
}

// withHealth returns the nodes that have any of these results.
func (b *balancer) withHealth(results ...health) (nodes []*process) {
	for i, u := range b.upstreams {
		if slices.Contains(results, b.healthOf(i)) {
			nodes = append(nodes, u.process)
		}
	}
	return nodes
}

// assign counts a connection to the best node that has not been tried. It returns nil if there is none.
func (b *balancer) assign(to port, tried []*upstream) *upstream {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, wanted := range []health{ready, notReady} {
		for _, u := range b.byConnections(to) {
			if u.health == wanted && !slices.Contains(tried, u) {
				u.connections[to]++
				return u
			}
		}
	}
	return nil
}

// release undoes assign.
func (b *balancer) release(u *upstream, to port) {
	b.mu.Lock()
	defer b.mu.Unlock()
	u.connections[to]--
}

// busiest returns the one among some nodes that has the most client connections.
func (b *balancer) busiest(nodes []*process) *process {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, u := range slices.Backward(b.byConnections(clientPort)) {
		if slices.Contains(nodes, u.process) {
			return u.process
		}
	}
	return nil
}

// byConnections returns the nodes in ascending order of their connections, with ties in random order. b.mu is held.
func (b *balancer) byConnections(to port) []*upstream {
	var nodes []*upstream
	for _, i := range rand.Perm(len(b.upstreams)) {
		nodes = append(nodes, b.upstreams[i])
	}
	slices.SortStableFunc(nodes, func(u, v *upstream) int { return cmp.Compare(u.connections[to], v.connections[to]) })
	return nodes
}
