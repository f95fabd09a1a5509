package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"muster/actors/row"
	"muster/edge/console"
	"muster/node"
)

func serveCommand() *cobra.Command {
	var printOnly bool
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run the server",
		Long: `Run the server.

You can also set each flag in a YAML file (--config) or as an environment variable. For example,
--api-listen is api-listen in the file and MUSTER_API_LISTEN in the environment. Flags override the
environment, which overrides the file. Durations look like 20s, 5m, 12h or 7d.

SIGTERM or SIGINT disconnects clients gradually over --drain-window and then stops the server. A
second signal stops it immediately. SIGHUP reads the configuration file and the files that it names
again. It applies new keys, certificates, room defaults, pools and hooks, and logs which other changes
need a restart. With --dev, SIGHUP stops the server instead, so that closing the terminal ends it.`,
		Example: "  muster serve --dev\n  muster serve --config muster.yaml --print-config",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, from, err := loadServerConfig(cmd.Flags())
			if err != nil {
				return err
			}
			for _, doubt := range append(cfg.doubts(from, environment()), repeatedHooks(cmd.Flags())...) {
				newLogger(cfg, cmd.ErrOrStderr()).Warn(doubt)
			}
			if printOnly {
				return fault(printConfig(cmd.OutOrStdout(), cfg, from))
			}
			signals := make(chan os.Signal, 2)
			hangups := make(chan os.Signal, 1)
			if !cfg.Dev {
				signal.Notify(hangups, syscall.SIGHUP)
			} else if !signal.Ignored(syscall.SIGHUP) { // unlike below nohup
				signal.Notify(signals, syscall.SIGHUP)
			}
			signal.Notify(signals, syscall.SIGTERM, os.Interrupt)
			defer signal.Stop(signals)
			defer signal.Stop(hangups)
			signal.Ignore(syscall.SIGPIPE) // of whoever read the log
			limitMemory(cfg, from)
			cfg.HeapLimit = heapLimit(cfg, from, debug.SetMemoryLimit(-1))
			relaxTimers()
			cfg.collector = newCollectorPacer(cfg, from)
			row.Reads(cfg.Records().Newest())
			stderr := newLogQueue(cfg, cmd.ErrOrStderr())
			defer stderr.Close()
			return serve(cmd.Context(), cfg, stderr, signals, newReloader(cmd.Flags(), cfg, hangups))
		},
	}
	addFlags(cmd.Flags())
	cmd.Flags().BoolVar(&printOnly, "print-config", false, "Print every setting with its source, then exit.")
	addFixtureFlag(cmd.Flags())
	ignoreUnusedSettings(cmd)
	cmd.Annotations = map[string]string{flagsByTopic: ""}
	return cmd
}

// serve runs a server until one of signals came and it has drained, or a second one came.
func serve(ctx context.Context, cfg Config, stderr *logQueue, signals <-chan os.Signal, reloads *reloader) error {
	log := newLogger(cfg, stderr)
	stderr.adopt(log)
	processors := runtime.GOMAXPROCS(0)
	build, _ := debug.ReadBuildInfo()
	cfg.Log, cfg.Version, cfg.Processors = log, versionString(build), func() int { return processors }
	cfg.Metrics = []prometheus.Collector{stderr.dropped, reloads.failed}
	n, err := startUnless(ctx, signals, cfg)
	if n == nil {
		return err
	}
	defer n.Stop()
	if cfg.Dev {
		fmt.Fprint(stderr, devNotice(n, cfg))
	}
	defer alongside(ctx,
		func(ctx context.Context) { announceReady(ctx, n, stderr) },
		func(ctx context.Context) { reloads.run(ctx, n, log) },
	)()
	if disk := n.Disk(); disk != nil {
		cfg.collector.buffers = disk.Store.HeapBytes
		defer addDiskThread(processors)()
	}
	defer alongside(ctx, cfg.collector.run)()
	select {
	case sig := <-signals:
		log.Info("draining; a second signal stops the server immediately", "signal", sig, "window", cfg.DrainWindow)
	case <-n.Failed():
		return n.Err()
	case <-ctx.Done():
		return nil
	}
	drain, cancel := context.WithCancel(ctx)
	defer cancel()
	drained := make(chan struct{})
	go func() {
		defer close(drained)
		n.Drain(drain)
		if cfg.SafeStop {
			n.AwaitSafeStop(drain)
		}
	}()
	select {
	case <-signals:
		log.Info("stopping immediately")
		cancel()
		<-drained
	case <-drained:
	case <-n.Failed():
	}
	return n.Err()
}

// alongside runs functions until end is called, which waits for them.
func alongside(ctx context.Context, run ...func(context.Context)) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	for _, f := range run {
		running.Go(func() { f(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}

// startUnless starts a node, unless a signal comes first: it may wait long for its cluster. To end then is no failure,
// and there is no node.
func startUnless(ctx context.Context, signals <-chan os.Signal, cfg Config) (*node.Node, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type started struct {
		n   *node.Node
		err error
	}
	done := make(chan started, 1)
	go func() {
		n, err := node.Start(ctx, cfg.Config)
		done <- started{n, err}
	}()
	select {
	case r := <-done:
		return r.n, r.err
	case sig := <-signals:
		cancel()
		if r := <-done; r.n != nil {
			r.n.Stop()
		}
		cfg.Log.Info("stopped before startup finished", "signal", sig)
		return nil, nil
	}
}

// announceReady prints the ready line once all shards are open.
func announceReady(ctx context.Context, n *node.Node, stderr io.Writer) {
	if n.Ready(ctx) == nil {
		fmt.Fprintf(stderr, "ready listen=%s api=%s node=%s\n", n.Addr(), n.APIAddr(), n.Name())
	}
}

// devNotice says what --dev means.
func devNotice(n *node.Node, cfg Config) string {
	var b strings.Builder
	fmt.Fprintf(&b, "muster --dev: development mode, reachable from this machine only\n")
	fmt.Fprintf(&b, "  demo       http://%s/   (a chat; sign in with any name)\n", n.Addr())
	fmt.Fprintf(&b, "  lobbies    http://%s/game, /chess, /cards and /desk   (games and a support desk)\n", n.Addr())
	fmt.Fprintf(&b, "  console    %s%s   key: %s\n", n.APIURL(), console.Path, devSecret)
	fmt.Fprintf(&b, "  clients    ws://%s/v1/ws   token: muster token alice\n", n.Addr())
	if cfg.Pusher && cfg.PusherKey+cfg.PusherSecret == "" {
		fmt.Fprintf(&b, "  Pusher     %s   app id %s, key and secret: dev\n", n.Addr(), cfg.PusherAppID)
	}
	fmt.Fprintf(&b, "  HTTP API   %s/v1/openapi.html   Authorization: Bearer %s\n", n.APIURL(), devSecret)
	fmt.Fprintf(&b, "  keys       tokens HS256 %q, API %q (well known; never use them in production)\n",
		devSecret, devSecret)
	audience := cmp.Or(strings.Join(cfg.DefaultAudience, ","), "everyone sees everything")
	fmt.Fprintf(&b, "  privacy    %s, unless a user sets their own rules\n", audience)
	if dir, temporary := n.Dir(); temporary {
		fmt.Fprintf(&b, "  data       %s, deleted on exit; use --data DIR to keep your data\n", dir)
	} else if dir != "" {
		fmt.Fprintf(&b, "  data       %s\n", dir)
	}
	return b.String()
}
