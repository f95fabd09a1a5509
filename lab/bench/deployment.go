//go:build linux

package bench

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"muster/clients/go/backend"
	"muster/edge/auth"
	"muster/lab/bench/app"
)

// deployment is the servers that simulated users visit, together with the generator's side of their sockets.
type deployment struct {
	r       *runner
	e       *engine
	world   *app.World
	api     *backend.Client
	nodes   []*target // whose metrics are read; none if those of --api cannot be
	entries []*target // to which users connect in turn
	dials   int
	frame   []byte // reused for each command
	failure error  // of the generator
	loss    error  // why a socket last failed

	cluster  *processes    // nil with --url
	provider *pushProvider // nil unless the cluster sends notifications
}

// tutorialFlags are the settings of the chat tutorial.
var tutorialFlags = []string{"--push", "--search", "*:/text"}

// withCluster starts nodes with default limits and further flags, and calls run.
func (r *runner) withCluster(nodes int, flags []string, run func(*deployment) error) error {
	own := *r
	own.defaultLimits = true
	own.opt.Serve = slices.Concat(flags, r.opt.Serve)
	r.defaultLimits = true // for the note on raised limits
	cluster, err := own.startNodes(nodes)
	if err != nil {
		return err
	}
	defer cluster.stop()
	if _, err := cluster.awaitEvenLeaders(time.Minute); err != nil {
		return err
	}
	return r.visit(&deployment{cluster: cluster, nodes: cluster.cores, entries: cluster.cores}, run)
}

// withApp calls run with the deployment of --url, or else with a cluster that has search and a push provider.
func (r *runner) withApp(run func(*deployment) error) error {
	if r.opt.URL != "" {
		d, err := runningDeployment(r.ctx, r.opt)
		if err != nil {
			return err
		}
		fmt.Fprintf(r.opt.Progress, "The benchmark's users, rooms and messages will stay in the app %q.\n", r.opt.App)
		return r.visit(d, run)
	}
	dir, err := os.MkdirTemp("", "muster-bench-push")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	provider, err := startPushProvider(dir)
	if err != nil {
		return err
	}
	defer provider.Close()
	flags := append([]string{"--apns", provider.setting}, tutorialFlags...)
	return r.withCluster(cmp.Or(r.opt.Nodes, 3), flags, func(d *deployment) error {
		d.provider = provider
		return run(d)
	})
}

// runningDeployment returns the servers of --url and --api.
func runningDeployment(ctx context.Context, o Options) (*deployment, error) {
	if o.API == "" {
		return nil, errors.New("--url requires --api, to create the users' rooms")
	}
	d := &deployment{}
	for address := range strings.SplitSeq(o.URL, ",") {
		entry, err := resolveEntry(ctx, address)
		if err != nil {
			return nil, fmt.Errorf("--url: %w", err)
		}
		d.entries = append(d.entries, entry)
	}
	for address := range strings.SplitSeq(o.API, ",") {
		d.nodes = append(d.nodes, &target{api: strings.TrimSuffix(address, "/"), apiKey: o.APIKey})
	}
	return d, nil
}

func resolveEntry(ctx context.Context, address string) (*target, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "ws" && u.Scheme != "wss" || u.Hostname() == "" {
		return nil, fmt.Errorf("%q is not a ws:// or wss:// URL", address)
	}
	entry := &target{host: u.Host, path: cmp.Or(strings.TrimSuffix(u.Path, "/"), "/v1/ws")}
	port := cmp.Or(u.Port(), "80")
	if u.Scheme == "wss" {
		port = cmp.Or(u.Port(), "443")
		entry.tls = &tls.Config{ServerName: u.Hostname(), NextProtos: []string{"http/1.1"}}
	}
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip4", u.Hostname())
	if err != nil {
		return nil, err
	}
	entry.addr, err = netip.ParseAddrPort(ips[0].Unmap().String() + ":" + port)
	return entry, err
}

// visit completes a deployment, calls run, and closes all sockets.
func (r *runner) visit(d *deployment, run func(*deployment) error) (err error) {
	// HTTP clients and the push provider must not wait for the thread that blocks in epoll.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	d.r = r
	d.world = app.NewWorld(r.opt.Seed, d.dial)
	if d.api, err = d.newAPIClient(); err != nil {
		return d.blame("--api", err)
	}
	defer d.api.Close()
	if d.e, err = newEngine(); err != nil {
		return err
	}
	defer d.e.close()
	if _, err := d.readMetrics(); err != nil && d.cluster == nil {
		fmt.Fprintf(r.opt.Progress, "The results omit costs, because the metrics cannot be read: %v\n", err)
		d.nodes = nil
	}
	return run(d)
}

// newAPIClient returns a client for the nodes' current addresses.
func (d *deployment) newAPIClient() (*backend.Client, error) {
	options := backend.Options{Key: d.r.opt.APIKey, App: d.r.opt.App, Timeout: 5 * time.Minute}
	for _, node := range d.nodes {
		options.URLs = append(options.URLs, node.api)
	}
	return backend.New(options)
}

// token signs a token that allows all that the kit does, even without --client-rooms.
func (d *deployment) token(user string) string {
	token, err := d.r.opt.sign(user, auth.All(), time.Now())
	d.failure = cmp.Or(d.failure, err)
	return token
}

// socket implements app.Socket.
type socket struct {
	client
	d *deployment
}

func (d *deployment) dial(u *app.User) app.Socket {
	entry := d.entries[d.dials%len(d.entries)]
	d.dials++
	s := &socket{d: d}
	s.upgrade = upgradeRequest(cmp.Or(entry.host, entry.addr.String()), entry.path)
	s.tlsConfig = entry.tls
	s.opened = func(*client) { u.Opened() }
	s.line = func(_ *client, text []byte) { u.Receive(text) }
	s.gone = func(_ *client, err error) {
		if s.code != 0 {
			err = fmt.Errorf("close code %d", s.code)
		}
		d.loss = cmp.Or(err, d.loss)
		d.world.At(d.world.Now(), u.Closed)
	}
	if err := d.e.dial(&s.client, entry.addr); err != nil && s.phase == fresh {
		d.failure = err // the generator has no more sockets
	} else if err != nil {
		d.e.drop(&s.client, err)
	}
	return s
}

func (s *socket) Send(line []byte) {
	s.d.frame = appendFrame(s.d.frame[:0], opText, line)
	s.d.e.send(&s.client, s.d.frame)
}

func (s *socket) Close() {
	const goingAway = 1001
	if s.phase == live {
		s.d.e.send(&s.client, appendFrame(nil, opClose, binary.BigEndian.AppendUint16(nil, goingAway)))
	}
	s.d.e.drop(&s.client, nil)
}

// runUntil serves the users' timers and sockets until done or for at most limit. It checks done ten times a second.
func (d *deployment) runUntil(step string, limit time.Duration, done func() bool) error {
	const interval = 100 * time.Millisecond
	begin := d.world.Now()
	for elapsed := time.Duration(0); elapsed < limit && !done(); elapsed = d.world.Now() - begin {
		if err := cmp.Or(d.failure, d.r.ctx.Err()); err != nil {
			return err
		}
		d.r.bar.Show(step, elapsed.Seconds(), limit.Seconds())
		end := begin + min(elapsed+interval, limit)
		for left := end - d.world.Now(); left > 0; left = end - d.world.Now() {
			d.e.pollFor(d.world.RunTimers(left))
		}
	}
	return d.failure
}

func (d *deployment) runFor(step string, length time.Duration) error {
	return d.runUntil(step, length, func() bool { return false })
}

// beside calls a function that blocks, and serves the users meanwhile.
func (d *deployment) beside(step string, call func() error) error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	err := d.runUntil(step, time.Hour, func() bool { return len(result) > 0 })
	return cmp.Or(err, <-result)
}

// restartNode starts this build in place of a node that has exited.
func (d *deployment) restartNode(node *target) error {
	restarted, err := startProgram(d.r.place, "", node.child.Cmd.Args[1:]...)
	if err != nil {
		return err
	}
	restarted.apiKey = node.apiKey
	restarted.tls = node.tls
	err = d.beside("a node restarts", func() error { return restarted.await(time.Minute) })
	*node = *restarted
	return err
}

func (d *deployment) register(p app.Population) error {
	if d.provider == nil {
		p.Phones = nil // a real provider would receive their notifications
	}
	if err := d.beside("registering users", func() error { return p.Register(d.r.ctx, d.api) }); err != nil {
		return d.blame("--api and --api-key", fmt.Errorf("cannot register users: %w", err))
	}
	return nil
}

// awaitOnline waits until all users have connected and loaded what they show.
func (d *deployment) awaitOnline(users []*app.User) error {
	busy := func(u *app.User) bool { return !u.Idle() }
	limit := time.Minute + time.Duration(len(users))*20*time.Millisecond
	stats := &d.world.Stats
	rejected := func() bool {
		failing := len(stats.Errors) > 0 || stats.Lost > 3*len(users)
		return failing && !slices.ContainsFunc(users, (*app.User).Online)
	}
	err := d.runUntil("connecting", limit, func() bool { return !slices.ContainsFunc(users, busy) || rejected() })
	if err == nil && slices.ContainsFunc(users, busy) {
		why := cmp.Or(d.describeErrors(), fmt.Sprint(cmp.Or(d.loss, errSlow)))
		return d.blame("--url, --jwt-key, --issuer and --audience", fmt.Errorf("%w: %s", errNotConnected, why))
	}
	return err
}

// blame adds the flags that can cause an error, if the servers are those of --url.
func (d *deployment) blame(flags string, err error) error {
	if d.cluster != nil {
		return err
	}
	return fmt.Errorf("%w; check %s", err, flags)
}

var (
	errNotConnected = errors.New("not all users could connect")
	errSlow         = errors.New("the server did not answer in time")
)

// describeErrors lists the commands that were rejected for good.
func (d *deployment) describeErrors() string {
	var all []string
	for name, count := range d.world.Stats.Errors {
		all = append(all, fmt.Sprintf("%s (%d times)", name, count))
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// settle waits for up to a minute until a cluster of its own has no more background work.
func (d *deployment) settle() error {
	if d.cluster == nil {
		return nil // it may have other users
	}
	const calmProposals = 10 // per second
	for range 60 {
		u, err := d.measure(func() error { return d.runFor("settling", time.Second) })
		if err != nil || u.counters[proposalsMetric] < calmProposals {
			return err
		}
	}
	return nil
}

// checkErrors fails if a cluster of its own has rejected a command for good. Another one may have other settings.
func (d *deployment) checkErrors() error {
	if failed := d.describeErrors(); failed != "" && d.cluster != nil {
		return fmt.Errorf("commands failed: %v", failed)
	}
	return nil
}
