package clusterdemo

import (
	"context"
	"fmt"
	"net/http"
	"sync"
)

// proxyName is the target of the actions on the proxy in front of the nodes.
const proxyName = "proxy"

// proxySwitch kills and restarts the proxy. The proxy shares the demo's process with the page, so a kill only breaks
// its connections and keeps it from serving new ones. The zero value is a running proxy.
type proxySwitch struct {
	mu       sync.Mutex
	killed   bool
	requests map[*http.Request]context.CancelFunc
}

// checkProxyAction returns an error unless the proxy has the action.
func checkProxyAction(name string) error {
	if name != "kill" && name != "restart" {
		return fmt.Errorf("%w to the proxy; use kill or restart", errWrongState)
	}
	return nil
}

// applyToProxy performs an action and logs it as an event. Both actions break all connections, without a close frame.
func (d *demo) applyToProxy(action string) error {
	if err := checkProxyAction(action); err != nil {
		return err
	}
	s := &d.proxySwitch
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.killed && action == "kill" {
		return fmt.Errorf("%w, because the proxy is down", errWrongState)
	}
	s.killed = action == "kill"
	for _, cancel := range s.requests {
		cancel()
	}
	d.events.add(event{Node: proxyName, What: action})
	return nil
}

func (s *proxySwitch) isKilled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.killed
}

// guard returns a handler whose requests end when the proxy is killed, and get no response while it is down.
func (s *proxySwitch) guard(proxy http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		if !s.register(r, cancel) {
			panic(http.ErrAbortHandler)
		}
		defer s.unregister(r)
		proxy.ServeHTTP(w, r.WithContext(ctx))
	})
}

// register returns false if the proxy is down.
func (s *proxySwitch) register(r *http.Request, cancel context.CancelFunc) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.killed {
		return false
	}
	if s.requests == nil {
		s.requests = map[*http.Request]context.CancelFunc{}
	}
	s.requests[r] = cancel
	return true
}

func (s *proxySwitch) unregister(r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.requests, r)
}
