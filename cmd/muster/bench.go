package main

import (
	"os"
	"os/signal"
	"runtime/pprof"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"muster/lab/bench"
)

const benchHelp = `Run one benchmark scenario and print its measurements. Without --url, the benchmark starts its own
server on the first CPU core and generates load on the last. A baseline is a minimal program that
does only the unavoidable I/O. JSON keys call it "floor".

Scenarios for sizing and checking a deployment:
  presence 10,000 users who each watch 100, on three nodes with default settings, while one is killed
  app      how many users of the UI kit a cluster holds; with --conns, what that many cost
  connect  authenticated connects, then a reconnect of all clients within the grace period
  search   latency of message search in a million messages, and the CPU and disk that its index adds
  lobby    lobbies under game load, and compared with Colyseus (run "make colyseus" first)
  match    waits, team balance and CPU of matchmaking, simulated in virtual time without a server
  overload three times the messages or reconnects that a server can take, and its recovery
  soak     an hour of "app" while nodes are killed; fails unless memory and backlogs level off
  upgrade  "app" during a rolling upgrade from --release; fails if a message is lost or a user seems to leave

Comparisons with other servers:
  peer     presence, compared with Centrifugo (run "make peer" first)
  room     persistent rooms, compared with Centrifugo (run "make peer" first)
  online   windows of online lists of 10,000 people, compared with Centrifugo (run "make peer" first)
  latency  delivery latency at fixed rates, compared with Centrifugo and NATS JetStream (run "make peer" first)

Scenarios for Muster's developers:
  calls    every command and route on a small and a large data set; lists the ten worst
  costs    CPU, proposals and log bytes of fixed chat workloads, and costs on 3 to 12 nodes
  floor    baseline cost of WebSocket writes on this machine
  watch    status changes sent to 50 watchers, at full speed and at a fixed rate
  churn    users connecting and leaving, with 20 watchers; add --duration 10m for a soak test
  turns    CPU of a move beside a stored message, and the cost of 100,000 waiting games
  abuse    one account sends every command at its highest rate and size, beside ordinary users
  release  CPU and memory, compared with an earlier release (run "make release-binary" first)
  size     200,000 users while nodes are killed, and 30 minutes of stored messages
  push     100,000 push notifications and matches meanwhile, compared with an earlier release
  bots     the time until a question reaches a bot's worker, and the cost of an idle worker

To size your own deployment, run "app" on another machine:
  muster bench app --url wss://chat.example/v1/ws --jwt-key SECRET \
    --api http://node1:8001,http://node2:8001,http://node3:8001 --api-key KEY
It raises the load until deliveries are slow, so your real users would notice. Its users, rooms and
messages stay in an app (tenant) of their own, which later runs reuse. It registers no push tokens.
Costs and memory are sums over the nodes.

The command fails if an update is lost or a client ends with the wrong state. The simulated users
of "app", "costs" and "soak" only measure; in "upgrade", they also check every message.
See docs/internals/performance.md for the method and published results.`

func benchCommand() *cobra.Command {
	var opt bench.Options
	var profile string
	cmd := &cobra.Command{
		Use:       "bench {" + strings.Join(bench.Scenarios, "|") + "}",
		Short:     "Benchmark Muster on this machine",
		Long:      benchHelp,
		Args:      cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs),
		ValidArgs: bench.Scenarios,
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			opt.Scenario = args[0]
			if opt.Scenario != "app" {
				opt.App = ""
			}
			if profile != "" {
				end, err := profileSelf(profile)
				if err != nil {
					return fault(err)
				}
				defer end()
			}
			opt.Out, opt.Progress, opt.Terminal = cmd.OutOrStdout(), rawOutput(cmd.ErrOrStderr()), isTerminal(cmd.ErrOrStderr())
			return fault(bench.Run(ctx, opt))
		},
	}
	f := cmd.Flags()
	f.BoolVar(&opt.JSON, "json", false, "print one JSON line per run instead of a table")
	f.StringVar(&opt.URL, "url", "", "benchmark a running server at ws://IP:PORT/v1/ws (requires --api);\n"+
		"app: ws:// or wss:// URLs, separated by commas")
	f.StringVar(&opt.API, "api", "", "HTTP API of the --url server, http://IP:PORT, used to read /metrics;\n"+
		"app: also creates the rooms; list every node, separated by commas")
	f.StringVar(&opt.App, "app", "", "app (tenant) of the users (default: muster-bench for app with --url)")
	f.StringVar(&opt.Key, "jwt-key", devSecret, "HS256 key for signing client tokens")
	f.StringVar(&opt.APIKey, "api-key", devSecret, "API key of the --url server")
	f.StringVar(&opt.Issuer, "issuer", "", "issuer (iss) of client tokens")
	f.StringVar(&opt.Audience, "audience", "", "audience (aud) of client tokens")
	f.IntVar(&opt.Conns, "conns", 0, "number of connections, players, pushes or rooms (default depends on the scenario)")
	f.DurationVar(&opt.Duration, "duration", 0, "length of each measured run (default depends on the scenario)")
	f.BoolVar(&opt.Half, "half", false, "watch, churn: run at half of the server's maximum rate")
	f.StringVar(&opt.Part, "part", "", "run only one part. peer: watch, connect, churn;\n"+
		"room: large, paced, small, tls, connect, pages, cursors, visitors; search: cost, latency;\n"+
		"release: watch, churn, memory, large, small, latency, join, change, model, replicated, cluster, reconnect;\n"+
		"lobby: model, arrivals, ends, storm, lists, slow, colyseus, leftovers, browsers, filter, quick, launch;\n"+
		"size: users, messages;\n"+
		"latency: rooms, tls, tls-memory, replicas, jetstream; turns: moves, waiting; bots: latency, idle;\n"+
		"online: occupants, members, centrifugo;\n"+
		"overload: messages, messages-cluster, reconnects, reconnects-cluster;\n"+
		"costs: rooms10, rooms50, absent, changes, skew, nodes; calls: all, archive")
	f.IntVar(&opt.Rounds, "rounds", 0,
		"rounds of a comparison, whose result is their median (default 5; 1 for app and costs)")
	f.IntVar(&opt.Nodes, "nodes", 0, "app, costs, soak, upgrade: number of nodes (default 3, or depends on the part)")
	f.IntVar(&opt.Registered, "registered", 0, "app, soak, upgrade: registered users (default five times --conns)")
	f.Uint64Var(&opt.Seed, "seed", 1, "app, costs, soak, upgrade: seed of the users, their rooms and their actions")
	f.StringVar(&opt.Release, "release", "",
		"path to an earlier build of muster (default: muster-release in this program's directory);\n"+
			"latency, overload: measure that build instead of this one; app, costs, lobby, search, calls: also measure it")
	f.StringVar(&opt.Plot, "plot", "", "latency: write an SVG plot of latency against load to this file")
	f.BoolVar(&opt.Verbose, "verbose", false,
		"app, soak, upgrade, latency, overload, calls: print a line for each step, turn, second or call")
	f.StringVar(&opt.Command, "command", "", "abuse: send only this command, or \"each\" for one run per command")
	f.IntVar(&opt.Cores, "cores", 0,
		"number of core nodes (default depends on the scenario)")
	f.IntVar(&opt.Edges, "edges", 0, "number of edge nodes for lobby and release (default 2)")
	f.StringArrayVar(&opt.Serve, "serve", nil, "extra flag for the server, for example --serve=--gogc=50 (repeatable)")
	f.StringVar(&opt.Peer, "peer", "", "path to Centrifugo 6 (default: centrifugo in this program's directory)")
	f.StringVar(&opt.NATS, "nats", "", "latency: path to NATS 2 (default: nats-server in this program's directory)")
	f.StringVar(&profile, "generator-profile", "", "write a CPU profile of the load generator to this file")
	ignoreBenchFlags(cmd)
	cmd.AddCommand(floorServerCommand(), compactCommand(), playersCommand(), watchersCommand())
	return cmd
}

// ignoreBenchFlags declares the flags that only some scenarios use.
func ignoreBenchFlags(cmd *cobra.Command) {
	for flag, scenarios := range map[string]string{
		"half": "watch churn", "plot": "latency", "nats": "latency", "command": "abuse",
		"verbose": "app soak upgrade latency overload calls",
		"peer":    "peer room latency", "release": "app costs lobby release latency overload push search upgrade calls",
		"edges": "lobby release", "cores": "lobby release size latency overload",
		"rounds": "app costs peer room lobby turns release latency calls",
		"part":   "costs peer room lobby turns search release size latency overload bots online calls",
		"nodes":  "app costs soak upgrade", "seed": "app costs soak upgrade", "registered": "app soak upgrade", "app": "app",
	} {
		ignoreFlags(cmd, unlessScenario(strings.Fields(scenarios)...), flag)
	}
	ignoreFlags(cmd, inScenario("whose size is fixed", "churn", "match"), "conns")
	ignoreFlags(cmd, inScenario("which runs until it is done", "connect", "push", "calls"), "duration")
	ignoreFlags(cmd, inScenario("which runs no Muster server", "match", "floor"),
		"url", "api", "api-key", "jwt-key", "issuer", "audience", "serve")
	ignoreFlags(cmd, without("url"), "api")
	ignoreFlags(cmd, with("url"), "serve", "nodes")
}

// watchersCommand runs one generator process of `bench presence` or `bench size`.
func watchersCommand() *cobra.Command {
	return &cobra.Command{
		Use: "watchers", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fault(bench.Watchers(cmd.InOrStdin(), cmd.OutOrStdout()))
		},
	}
}

// floorServerCommand runs the baseline server that the benchmark compares Muster with.
func floorServerCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "floor-server {coder|raw} CONNS FAN",
		Hidden: true,
		Args:   cobra.ExactArgs(3),
		RunE: func(_ *cobra.Command, args []string) error {
			conns, err := count("CONNS", args[1], 1)
			if err != nil {
				return err
			}
			fan, err := count("FAN", args[2], 0)
			if err != nil {
				return err
			}
			return fault(bench.FloorServer(args[0], conns, fan))
		},
	}
}

// profileSelf profiles this process until end is called.
func profileSelf(name string) (end func(), err error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		f.Close()
		return nil, err
	}
	return func() {
		pprof.StopCPUProfile()
		f.Close()
	}, nil
}
