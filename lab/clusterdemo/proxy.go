package clusterdemo

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"slices"
	"time"

	"muster/clients/wire"
	"muster/lab/balancer"
)

// connectTimeout is that of the proxy files in deploy/.
const connectTimeout = time.Second

func newBalancer(nodes []*process) *balancer.Balancer {
	var servers []balancer.Addresses
	for _, p := range nodes {
		servers = append(servers, p.addresses)
	}
	return balancer.New(servers, balancer.Options{
		ConnectTimeout: connectTimeout,
		HealthChecks:   true,
		// The kernel completes connects for a stopped process, which a machine without power would not.
		Unreachable: func(i int) bool {
			state, _ := nodes[i].status()
			return state == silenced
		},
	})
}

// proxy returns a handler that passes requests to one port of the nodes.
func (d *demo) proxy(to balancer.Port) http.Handler {
	return &httputil.ReverseProxy{
		Transport: d.balancer.Transport(to),
		// Host stays as it is, because nodes compare it with the page's origin.
		Rewrite: func(p *httputil.ProxyRequest) { p.Out.URL.Scheme = "http" },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			if errors.Is(err, balancer.ErrNoServer) {
				writeError(w, http.StatusServiceUnavailable, wire.CodeNotReady, "no node has responded; try again")
				return
			}
			http.Error(w, "the node closed the connection, and may have applied the request", http.StatusBadGateway)
		},
		ErrorLog: log.New(io.Discard, "", 0), // broken connections are the point of the demo
	}
}

func (d *demo) printHealth(i int, h balancer.Health) {
	clients := d.balancer.Connections(i)
	d.events.print(fmt.Sprintf("health check: %s is %s (client connections: %d)", d.nodes[i].name, h, clients))
}

// withHealth returns the nodes whose latest health check had any of these results.
func (d *demo) withHealth(results ...balancer.Health) (nodes []*process) {
	for i, p := range d.nodes {
		if slices.Contains(results, d.balancer.Health(i)) {
			nodes = append(nodes, p)
		}
	}
	return nodes
}

// busiest returns the one among some nodes that has the most client connections. It shuffles them to break ties.
func (d *demo) busiest(nodes []*process) *process {
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	connections := func(p *process) int { return d.balancer.Connections(slices.Index(d.nodes, p)) }
	return slices.MaxFunc(nodes, func(p, q *process) int { return cmp.Compare(connections(p), connections(q)) })
}
