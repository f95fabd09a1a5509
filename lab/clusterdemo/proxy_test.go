package clusterdemo

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"muster/lab/balancer"
)

func TestProxyReportsWhetherARequestMayHaveBeenApplied(t *testing.T) {
	crashing := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	defer crashing.Close()
	for address, want := range map[string]int{
		crashing.Listener.Addr().String(): http.StatusBadGateway,
		"127.0.0.1:-1":                    http.StatusServiceUnavailable,
	} {
		d := &demo{balancer: balancer.New([]balancer.Addresses{{balancer.API: address}}, balancer.Options{})}
		response := httptest.NewRecorder()
		d.proxy(balancer.API).ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/", strings.NewReader("x")))
		if response.Code != want {
			t.Errorf("a node at %s: status %d, want %d", address, response.Code, want)
		}
	}
}
