package balancer

import (
	"context"
	"net/http"
	"sync"
	"time"
)

const (
	checkInterval = 200 * time.Millisecond
	checkTimeout  = time.Second
)

// Health is the result of a health check.
type Health string

// The results of a health check.
const (
	Ready    Health = "ready"
	NotReady Health = "not ready" // it is starting or stopping, or has no majority; used only if no ready server works
	Silent   Health = "silent"    // never used
)

// Direct reaches a server without the balancer. It never uses a proxy from the environment, and keeps no idle
// connection that a kill could break.
var Direct http.RoundTripper = &http.Transport{DisableKeepAlives: true}

// Probe checks the health of the server whose client listener has this address.
func Probe(ctx context.Context, address string) Health {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/readyz", nil)
	if err != nil {
		return Silent
	}
	response, err := Direct.RoundTrip(request)
	if err != nil {
		return Silent
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return NotReady
	}
	return Ready
}

// CheckHealth probes all servers until ctx ends, and calls changed whenever a server's result changes.
func (b *Balancer) CheckHealth(ctx context.Context, changed func(server int, h Health)) {
	var checks sync.WaitGroup
	for _, s := range b.servers {
		checks.Go(func() {
			for pause(ctx, checkInterval) {
				h := Probe(ctx, s.addresses[Clients])
				if ctx.Err() == nil && h != b.Health(s.index) {
					b.setHealth(s.index, h)
					changed(s.index, h)
				}
			}
		})
	}
	checks.Wait()
}

// probeUntilReady probes the servers in the order in which a request would try them, and marks those before the first
// ready one as failed.
func (b *Balancer) probeUntilReady(ctx context.Context) {
	var tried []*server
	for s := b.acquire(Clients, tried); s != nil; s = b.acquire(Clients, tried) {
		health := Probe(ctx, s.addresses[Clients])
		b.release(s, Clients)
		if health == Ready || ctx.Err() != nil {
			return
		}
		b.markFailed(s)
		tried = append(tried, s)
	}
}

// Health returns the result of a server's latest health check.
func (b *Balancer) Health(server int) Health {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.servers[server].health
}

func (b *Balancer) setHealth(server int, h Health) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.servers[server].health = h
}

// pause waits for a duration. It returns false if ctx ends first.
func pause(ctx context.Context, duration time.Duration) bool {
	select {
	case <-time.After(duration):
		return true
	case <-ctx.Done():
		return false
	}
}
