package balancer

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

// unusable is an address to which a connect fails without leaving the process.
const unusable = "127.0.0.1:-1"

func refuse(w http.ResponseWriter, _ *http.Request) {
	w.WriteHeader(http.StatusServiceUnavailable)
	fmt.Fprint(w, "refused")
}

func crash(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func echo(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	fmt.Fprintf(w, "echo:%s", body)
}

// hold responds, and keeps the connection open until the client closes it.
func hold(w http.ResponseWriter, r *http.Request) {
	w.(http.Flusher).Flush()
	<-r.Context().Done()
}

// start returns a balancer with a server for each handler. A nil handler is a server that cannot be connected to.
func start(t *testing.T, o Options, handlers ...http.HandlerFunc) *Balancer {
	var servers []Addresses
	for _, handler := range handlers {
		address := unusable
		if handler != nil {
			server := httptest.NewServer(handler)
			t.Cleanup(server.Close)
			address = server.Listener.Addr().String()
		}
		servers = append(servers, Addresses{Clients: address})
	}
	return New(servers, o)
}

// request sends a POST with a body, or a GET if that is empty.
func request(t *testing.T, b *Balancer, body string) (*http.Response, error) {
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://muster.invalid/", nil)
	if body != "" {
		r, _ = http.NewRequestWithContext(t.Context(), http.MethodPost, r.URL.String(), strings.NewReader(body))
	}
	return b.Transport(Clients).RoundTrip(r)
}

// result describes the outcome of a request.
func result(response *http.Response, err error) string {
	if errors.Is(err, ErrNoServer) {
		return "no server"
	} else if err != nil {
		return "broken"
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return string(body)
}

func TestRetriesOnlyWhatIsSafe(t *testing.T) {
	for name, c := range map[string]struct {
		body          string
		first, second http.HandlerFunc
		want          string
	}{
		"503 to a GET":               {"", refuse, echo, "echo:"},
		"503 to a POST":              {"x", refuse, echo, "refused"},
		"crash during a GET":         {"", crash, echo, "echo:"},
		"crash during a POST":        {"x", crash, echo, "broken"},
		"failed connect":             {"x", nil, echo, "echo:x"},
		"503 from all":               {"", refuse, refuse, "refused"},
		"503, then a failed connect": {"", refuse, nil, "refused"},
		"only failed connects":       {"", nil, nil, "no server"},
	} {
		t.Run(name, func(t *testing.T) {
			b := start(t, Options{}, c.first, c.second)
			b.setHealth(1, NotReady)
			if got := result(request(t, b, c.body)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			wait.Until(t, "no connection is counted", func() bool {
				return b.Connections(0) == 0 && b.Connections(1) == 0
			})
		})
	}
}

// The server may have applied the request before it crashed.
func TestPostWithoutABodyIsNotRepeated(t *testing.T) {
	b := start(t, Options{}, crash, echo)
	b.setHealth(1, NotReady)
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://muster.invalid/", nil)
	if got := result(b.Transport(Clients).RoundTrip(r)); got != "broken" {
		t.Errorf("got %q, want the first server's failure", got)
	}
}

func TestServerWithFewestConnectionsGetsTheNext(t *testing.T) {
	b := start(t, Options{}, hold, hold)
	for pairs := 1; pairs <= 10; pairs++ {
		for range 2 {
			if _, err := request(t, b, ""); err != nil {
				t.Fatal(err)
			}
		}
		if b.Connections(0) != pairs || b.Connections(1) != pairs {
			t.Fatalf("%d and %d connections, want %d each", b.Connections(0), b.Connections(1), pairs)
		}
	}
}

func TestFailedServerIsTheLastChoice(t *testing.T) {
	var refused atomic.Int32
	b := start(t, Options{AvoidFor: time.Hour}, hold, func(w http.ResponseWriter, r *http.Request) {
		refused.Add(1)
		refuse(w, r)
	})
	for range 5 {
		if _, err := request(t, b, ""); err != nil {
			t.Fatal(err)
		}
	}
	if refused.Load() != 1 || b.Connections(0) != 5 {
		t.Errorf("the failing server got %d requests, and the other has %d", refused.Load(), b.Connections(0))
	}
}

func TestProbeKeepsRequestsFromAFrozenServer(t *testing.T) {
	var requests atomic.Int32
	frozen := func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" {
			requests.Add(1)
			return
		}
		<-r.Context().Done()
	}
	b := start(t, Options{ProbeFirst: true, AvoidFor: time.Hour}, frozen, echo)
	b.acquire(Clients, b.servers[:1]) // the frozen server now has fewer connections
	if got := result(request(t, b, "x")); got != "echo:x" || requests.Load() != 0 {
		t.Errorf("got %q, and the frozen server got %d requests", got, requests.Load())
	}
}

func TestUnreachableServerGetsNoRequest(t *testing.T) {
	b := start(t, Options{Unreachable: func(server int) bool { return server == 0 }}, refuse, echo)
	b.setHealth(1, NotReady)
	if got := result(request(t, b, "x")); got != "echo:x" {
		t.Errorf("got %q", got)
	}
}

func TestHealthChecksAffectOnlyNewConnections(t *testing.T) {
	var readyz atomic.Value
	finish := make(chan struct{})
	b := start(t, Options{HealthChecks: true}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			readyz.Load().(func(http.ResponseWriter, *http.Request))(w, r)
			return
		}
		w.(http.Flusher).Flush()
		select {
		case <-finish:
			fmt.Fprint(w, "still here")
		case <-r.Context().Done():
		}
	})
	requireNoServer := func(when string) {
		t.Helper()
		if _, err := request(t, b, ""); !errors.Is(err, ErrNoServer) {
			t.Fatalf("%s: got %v", when, err)
		}
	}
	var reported atomic.Value
	answerChecks := func(handler func(http.ResponseWriter, *http.Request), want Health) {
		t.Helper()
		readyz.Store(handler)
		wait.Until(t, string(want), func() bool { return reported.Load() == want && b.Health(0) == want })
	}

	requireNoServer("before the first check")
	readyz.Store(refuse)
	go b.CheckHealth(t.Context(), func(_ int, h Health) { reported.Store(h) })
	answerChecks(refuse, NotReady)
	answerChecks(echo, Ready)
	open, err := request(t, b, "")
	answerChecks(crash, Silent)
	requireNoServer("while it is silent")
	close(finish)
	if got := result(open, err); got != "still here" {
		t.Errorf("the open connection: %q", got)
	}
}
