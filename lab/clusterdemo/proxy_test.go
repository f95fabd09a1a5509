package clusterdemo

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// startProxy puts a balancer in front of two nodes, and returns its URL. It prefers the first, and the second echoes.
func startProxy(t *testing.T, first http.HandlerFunc) (*balancer, string) {
	echo := func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = io.WriteString(w, "second:"+string(body))
	}
	var nodes []*process
	for _, handler := range []http.HandlerFunc{first, echo} {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		p := &process{state: down, events: &eventLog{}}
		p.addresses[clientPort] = server.Listener.Addr().String()
		nodes = append(nodes, p)
	}
	b := newBalancer(nodes)
	b.setHealth(b.upstreams[0], ready)
	b.setHealth(b.upstreams[1], notReady)
	front := httptest.NewServer(b.proxy(clientPort))
	t.Cleanup(front.Close)
	return b, front.URL
}

func TestProxyRetriesOnlyWhatIsSafe(t *testing.T) {
	refuse := func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "first", http.StatusServiceUnavailable) }
	crash := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	for _, c := range []struct {
		name, method, body string
		first              http.HandlerFunc
		prepare            func(*balancer)
		want               string
	}{
		{name: "503 to a GET", method: "GET", first: refuse, want: "200 OK second:"},
		{name: "503 to a POST", method: "POST", body: "x", first: refuse, want: "503 Service Unavailable first"},
		{name: "crash during a GET", method: "GET", first: crash, want: "200 OK second:"},
		{name: "crash during a POST", method: "POST", body: "x", first: crash, want: "502"},
		{name: "failed connect", method: "POST", body: "x", first: refuse, want: "200 OK second:x",
			prepare: func(b *balancer) { b.upstreams[0].addresses[clientPort] = "127.0.0.1:-1" }},
		{name: "503 from the last node", method: "GET", first: refuse, want: "503 Service Unavailable first",
			prepare: func(b *balancer) { b.setHealth(b.upstreams[1], silent) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			b, url := startProxy(t, c.first)
			if c.prepare != nil {
				c.prepare(b)
			}
			request, _ := http.NewRequest(c.method, url, strings.NewReader(c.body))
			response, err := direct.RoundTrip(request)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			body, _ := io.ReadAll(response.Body)
			if got := response.Status + " " + string(body); !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestConnectionsOutlastAFailedHealthCheck(t *testing.T) {
	thawed := make(chan struct{})
	b, url := startProxy(t, func(w http.ResponseWriter, _ *http.Request) {
		w.(http.Flusher).Flush()
		<-thawed
		_, _ = io.WriteString(w, "still here")
	})
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if b.busiest(b.withHealth(ready, notReady)) != b.upstreams[0].process {
		t.Error("the node with the only connection is not the busiest")
	}
	b.setHealth(b.upstreams[0], silent)
	close(thawed)
	if body, err := io.ReadAll(response.Body); string(body) != "still here" {
		t.Errorf("got %q, %v", body, err)
	}
}
