package clusterdemo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/edge/console"
	"muster/internal/platform"
	"muster/lab/balancer"
	"muster/lab/launch"
	"muster/node"
)

var nodeNames = [...]string{"n1", "n2", "n3"}

const (
	size         = len(nodeNames)
	startTimeout = 3 * time.Minute
	pollInterval = 200 * time.Millisecond
	pollTimeout  = time.Second
)

// DevDrainWindow replaces the drain-window of --dev, which also limits the handover of shards and can be too short.
const DevDrainWindow = "4s"

// demo is a running cluster.
type demo struct {
	app       *App // nil without the user's configuration
	nodes     []*process
	events    eventLog
	balancer  *balancer.Balancer
	placement placement
	actors    []actor // set before the page is served

	proxySwitch proxySwitch // of the clients' address
}

// Run runs the demo until ctx or its script ends it. When it returns, its processes have exited and their data is
// deleted.
func Run(ctx context.Context, o Options) (err error) {
	clients, err := listen("listen", o.Listen)
	if err != nil {
		return err
	}
	defer clients.Close()
	api, err := listen("api-listen", o.APIListen)
	if err != nil {
		return err
	}
	defer api.Close()
	janitor, err := startJanitor()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, janitor.close()) }()
	d, err := newDemo(janitor, o.App)
	if err != nil {
		return err
	}
	defer d.stopNodes()

	running, stop := context.WithCancel(ctx)
	var watchers sync.WaitGroup
	defer watchers.Wait()
	defer stop()
	watchers.Go(func() { d.balancer.CheckHealth(running, d.printHealth) })
	watchers.Go(func() { d.placement.follow(running, d) })

	fmt.Fprintln(o.Out, "starting three nodes with temporary data in", janitor.dir)
	fmt.Fprintln(o.Out, "they form a cluster and copy each shard to every node, which takes about 15 seconds")
	if err := d.startCluster(running); ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	fmt.Fprint(o.Out, d.notice(clients.Addr(), api.Addr()))
	d.events.printTo(o.Log)
	return d.serve(running, clients, api, o.Script)
}

func listen(flag, address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", address)
	if errors.Is(err, platform.ErrAddressInUse) {
		return nil, fmt.Errorf("%s: %s is in use by another program; stop it or choose another port with --%[1]s",
			flag, address)
	} else if err != nil {
		return nil, fmt.Errorf("%s: cannot listen on %s: %w", flag, address, node.RootCause(err))
	}
	return listener, nil
}

// serve serves both addresses and plays the script, if there is one.
func (d *demo) serve(ctx context.Context, clients, api net.Listener, script *Script) error {
	serving, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	for listener, handler := range map[net.Listener]http.Handler{clients: d.routes(), api: d.proxy(balancer.API)} {
		server := &http.Server{
			Handler: handler, ReadHeaderTimeout: 10 * time.Second,
			BaseContext: func(net.Listener) context.Context { return serving }, // ends the proxied sockets
		}
		defer server.Close()
		go func() { stop(server.Serve(listener)) }()
	}
	if script != nil {
		// Nothing waits for this goroutine, because a read from standard input cannot be interrupted.
		go func() {
			if err := d.play(serving, script); err != nil {
				stop(err)
			}
		}()
	}
	<-serving.Done()
	if err := context.Cause(serving); ctx.Err() == nil && !errors.Is(err, errExit) {
		return err
	}
	return nil
}

// newDemo chooses the nodes' ports and arguments. It does not tune failure detection or grace periods.
func newDemo(janitor *janitor, app *App) (*demo, error) {
	d := &demo{app: app, actors: []actor{}}
	apiKey := node.DevSecret
	settings := []string{"--dev", "--log-level", "warn", "--drain-window", DevDrainWindow}
	if app != nil {
		file := filepath.Join(janitor.dir, "muster.yaml") // arguments would show the secrets to other users
		if err := os.WriteFile(file, app.Settings, 0o600); err != nil {
			return nil, err
		}
		apiKey = app.APIKey
		settings = []string{"--config", file}
	}
	var seeds []string
	for _, name := range nodeNames {
		var ports [5]string
		for j := range ports {
			port, err := launch.ReservePortWithoutFile()
			if err != nil {
				return nil, err
			}
			ports[j] = strconv.Itoa(port)
		}
		const host = "127.0.0.1:"
		p := &process{
			name: name, apiKey: apiKey,
			addresses: balancer.Addresses{balancer.Clients: host + ports[0], balancer.API: host + ports[1]},
			logFile:   filepath.Join(janitor.dir, name+".log"), janitor: janitor, events: &d.events, state: down,
		}
		p.args = []string{
			"serve", "--node-name", name, "--data", filepath.Join(janitor.dir, name),
			"--listen", p.addresses[balancer.Clients], "--api-listen", p.addresses[balancer.API],
			"--gossip-port", ports[2], "--actor-port", ports[3], "--raft-port", ports[4],
		}
		p.args = append(p.args, settings...)
		d.nodes = append(d.nodes, p)
		seeds = append(seeds, host+ports[2])
	}
	for _, p := range d.nodes {
		p.args = append(p.args, "--join", strings.Join(seeds, ","), "--expect", strconv.Itoa(size))
	}
	d.balancer = newBalancer(d.nodes)
	return d, nil
}

// startCluster starts the nodes, waits until the cluster can lose any of them, and creates the samples.
func (d *demo) startCluster(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for _, p := range d.nodes {
		if err := p.start(); err != nil {
			return err
		}
	}
	for len(d.withHealth(balancer.Ready)) < size || !d.placement.formed() {
		for _, p := range d.nodes {
			if state, _ := p.status(); state == down {
				return fmt.Errorf("node %s has exited: %s", p.name, p.lastLogLine())
			}
		}
		if !pause(ctx, pollInterval) {
			return fmt.Errorf("the nodes did not form a cluster within %v: %s", startTimeout, d.nodes[0].lastLogLine())
		}
	}
	if d.app == nil {
		d.actors, err = createActors(ctx, d.nodes, d.placement.leaders())
	}
	return err
}

func (d *demo) stopNodes() {
	for _, p := range d.nodes {
		p.close()
	}
}

func (d *demo) notice(address, api net.Addr) string {
	var b strings.Builder
	fmt.Fprintf(&b, "muster demo-cluster: three nodes, reachable from this machine only\n")
	if d.app == nil {
		fmt.Fprintf(&b, "  demo       http://%s%s   (break nodes while users chat)\n", address, pagePath)
		fmt.Fprintf(&b, "  more       http://%s/?as=alice and /game   (other demos on the same cluster)\n", address)
		fmt.Fprintf(&b, "  clients    ws://%s/v1/ws   token: muster token alice\n", address)
		fmt.Fprintf(&b, "  HTTP API   http://%s   key: %s\n", api, node.DevSecret)
	} else {
		fmt.Fprintf(&b, "  buttons    http://%s%s   (break the nodes and the proxy)\n", address, pagePath)
		fmt.Fprintf(&b, "  clients    ws://%s/v1/ws   with your app's tokens\n", address)
		fmt.Fprintf(&b, "  HTTP API   http://%s   with your backend's key\n", api)
	}
	for _, p := range d.nodes {
		fmt.Fprintf(&b, "  %-9s  console http://%s%s   key: %s\n",
			p.name, p.addresses[balancer.API], console.Path, p.apiKey)
	}
	fmt.Fprintf(&b, "  logs       %s, n2.log and n3.log\n", d.nodes[0].logFile)
	fmt.Fprintf(&b, "  stop       Ctrl-C, which also deletes the data\n")
	fmt.Fprintf(&b, "ready listen=%s api=%s\n", address, api)
	return b.String()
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
