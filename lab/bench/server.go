//go:build linux

package bench

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"muster/lab/launch"
	"muster/lab/metrics"
)

// target is the server that is measured: a child, or a running one.
type target struct {
	addr      netip.AddrPort
	host      string // for the Host header; "": addr
	path      string
	api       string
	apiKey    string
	pid       int              // 0: on another machine or unknown; figures come from /metrics
	child     *launch.Process  // nil for a running server
	peer      bool             // it is Centrifugo, to which clients speak in its own words
	jetStream bool             // it is NATS JetStream, which only messengers can use
	more      []*target        // the other processes of its cluster
	edges     []netip.AddrPort // where clients go by turns; empty: addr
	tls       *tls.Config      // for its clients; nil without TLS
}

// usage is what a server has used at one moment.
type usage struct {
	at         time.Time
	cpu        time.Duration
	rss        int64
	goroutines int
	files      int
	heap       int64
	storeHeap  int64 // the part of heap that holds the store's buffers
}

// childKey signs tokens and opens the API of a server in --dev.
const childKey = "muster-dev"

// keptLines is how many of a child's last lines an error shows.
const keptLines = 20

// startChild runs this binary with args on the first core and waits until it is ready.
func startChild(p placement, args ...string) (*target, error) {
	t, err := startProgram(p, p.program, args...)
	if err != nil {
		return nil, err
	}
	return t, t.await(15 * time.Second)
}

// startProgram runs a server with args on the first core. The program "" is this binary.
func startProgram(p placement, program string, args ...string) (*target, error) {
	cmd := command(program, args...)
	child, err := launch.Start(cmd, launch.Options{KeepLines: keptLines, OnThread: p.pin})
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Args[0], err)
	}
	return &target{child: child, pid: child.PID(), path: "/v1/ws", apiKey: childKey}, nil
}

// command is launch.Command without further settings that would change a measurement.
func command(program string, args ...string) *exec.Cmd {
	cmd := launch.Command(program, args...)
	cmd.Env = slices.DeleteFunc(cmd.Env, func(kv string) bool {
		return strings.HasPrefix(kv, "CENTRIFUGO_") || strings.HasPrefix(kv, "GOMAXPROCS=")
	})
	return cmd
}

// await waits until a child is ready; one that is not is ended.
func (t *target) await(limit time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	clients, api, err := t.child.WaitReady(ctx)
	if errors.Is(err, launch.ErrExited) {
		return fmt.Errorf("the server did not start: %s", t.lastLines())
	} else if err != nil {
		t.child.Kill()
		return fmt.Errorf("the server was not ready in %v: %s", limit, t.lastLines())
	}
	if api != "" {
		t.api = "http://" + api
	}
	if t.addr, err = netip.ParseAddrPort(clients); err != nil {
		return fmt.Errorf("the address in the ready line: %w", err)
	}
	return nil
}

// lastLines returns the end of a child's output.
func (t *target) lastLines() string {
	if t.child == nil {
		return ""
	}
	return strings.Join(t.child.Lines(), " | ")
}

// running is a server that somebody else started.
func running(o Options) (*target, error) {
	u, err := url.Parse(o.URL)
	if err != nil || u.Scheme != "ws" || u.Host == "" {
		return nil, fmt.Errorf("--url: %q is not a ws:// URL", o.URL)
	}
	addr, err := netip.ParseAddrPort(u.Host)
	if err != nil {
		return nil, fmt.Errorf("--url: use an IP address, for example ws://127.0.0.1:8000/v1/ws")
	}
	path := u.Path
	if path == "" || path == "/" {
		path = "/v1/ws"
	}
	t := &target{addr: addr, path: path, api: o.API, apiKey: o.APIKey}
	if o.API == "" {
		return nil, errors.New("--url requires --api, to read the server's resource use from /metrics")
	}
	_, err = t.usage()
	return t, err
}

// stop ends a child, with the others of its cluster, and waits for it.
func (t *target) stop() error {
	if t == nil || t.child == nil {
		return nil
	}
	for _, o := range append([]*target{t}, t.more...) {
		_ = o.child.Signal(syscall.SIGTERM)
		_ = o.child.Signal(syscall.SIGINT) // the second signal: at once
	}
	const limit = 10 * time.Second
	var problems []error
	for _, o := range append([]*target{t}, t.more...) {
		if !o.child.WaitOrKill(limit) {
			problems = append(problems, fmt.Errorf("the server did not stop in %v", limit))
		}
	}
	return errors.Join(problems...)
}

// entry is where the i-th client goes.
func (t *target) entry(i int) netip.AddrPort {
	if len(t.edges) == 0 {
		return t.addr
	}
	return t.edges[i%len(t.edges)]
}

// usage reads the kernel's figures of a child, or /metrics of another server.
func (t *target) usage() (usage, error) {
	u := usage{at: time.Now(), goroutines: -1, files: -1}
	if t.api != "" {
		m, err := t.metrics()
		if err != nil {
			return u, err
		}
		u.cpu = time.Duration(m["process_cpu_seconds_total"] * float64(time.Second))
		u.rss = int64(m["process_resident_memory_bytes"])
		u.files = int(m["process_open_fds"])
		u.goroutines = int(m["go_goroutines"])
		u.heap, u.storeHeap = int64(m["go_memstats_heap_alloc_bytes"]), int64(m["muster_store_heap_bytes"])
	}
	if t.pid == 0 {
		return u, nil
	}
	var err error
	if u.rss, err = residentBytes(t.pid); err != nil {
		return u, err
	}
	u.files = openFiles(t.pid)
	u.cpu, err = cpuTime(t.pid)
	u.at = time.Now()
	return u, err
}

// cpu is only the CPU time, that of all processes of a cluster; it costs the server nothing.
func (t *target) cpu() (sum time.Duration) {
	if t.pid != 0 {
		for _, o := range append([]*target{t}, t.more...) {
			d, _ := cpuTime(o.pid)
			sum += d
		}
		return sum
	}
	u, _ := t.usage()
	return u.cpu
}

// resident returns the RSS of all processes of a child cluster, in bytes.
func (t *target) resident() (sum int64) {
	for _, o := range append([]*target{t}, t.more...) {
		bytes, _ := residentBytes(o.pid)
		sum += bytes
	}
	return sum
}

func (t *target) get(path string) (io.ReadCloser, error) {
	return t.ask(http.MethodGet, path, "")
}

var errBusy = errors.New("the server is busy")

func (t *target) ask(method, path, body string) (io.ReadCloser, error) {
	req, err := http.NewRequest(method, t.api+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+t.apiKey)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		text, _ := io.ReadAll(io.LimitReader(resp.Body, 300))
		err := fmt.Errorf("%s %s%s: %s: %s", method, t.api, path, resp.Status, text)
		if resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusTooManyRequests {
			err = errors.Join(errBusy, err)
		}
		return nil, err
	}
	return resp.Body, nil
}

// metrics reads /metrics; labelled series are summed under their name.
func (t *target) metrics() (map[string]float64, error) {
	body, err := t.get("/metrics")
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return metrics.Sums(body)
}

// collect makes the server collect its garbage, so that memory can be compared.
func (t *target) collect() {
	for range 2 {
		if body, err := t.get("/debug/pprof/heap?gc=1"); err == nil {
			_, _ = io.Copy(io.Discard, body)
			body.Close()
		}
	}
}
