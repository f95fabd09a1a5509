package main

import (
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"muster/lab/chaos"
)

func chaosCommand() *cobra.Command {
	opt := chaos.Options{}
	var minutes float64
	var help strings.Builder
	for _, s := range chaos.Scenarios {
		help.WriteString("  " + s.Name + strings.Repeat(" ", max(1, 19-len(s.Name))) + s.Help + "\n")
	}
	cmd := &cobra.Command{
		Use:   "chaos [SCENARIO…]",
		Short: "Inject faults into a test cluster and check its guarantees",
		Long: `Start a test cluster on this machine, put it under load and inject faults. Then check that no
acknowledged write was lost and that every client saw correct presence.

Network and disk faults require root, which gives each server its own network namespace. Without
root they are skipped. Without a SCENARIO, all scenarios that this machine supports run.

A drill injects one lasting fault into a cluster with default settings, and measures what users and
operators see. It ignores --minutes, --faults, --watches and --changes.

Scenarios:
` + help.String() + `
The exit code is 1 if a check fails. See docs/internals/chaos.md for the report.`,
		Args:      cobra.OnlyValidArgs,
		ValidArgs: chaos.Names(),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
			defer stop()
			opt.Scenarios, opt.Length = slices.Clone(args), time.Duration(minutes*float64(time.Minute))
			opt.Out, opt.Progress, opt.Terminal = cmd.OutOrStdout(), rawOutput(cmd.ErrOrStderr()), isTerminal(cmd.ErrOrStderr())
			if err := opt.Check(); err != nil {
				return err
			}
			return fault(chaos.Run(ctx, opt))
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&opt.Seed, "seed", 0, "seed for the faults and the workload (default: random, printed at the start)")
	f.Float64Var(&minutes, "minutes", 2, "how long each scenario injects faults")
	f.IntVar(&opt.Jobs, "jobs", 1, "number of scenarios that run at once, each on its own cluster")
	f.IntVar(&opt.Faults, "faults", 0, "end each scenario after this many faults instead of after --minutes")
	f.DurationVar(&opt.Hold, "hold", 0, "how long each fault lasts (default: chosen by the seed)")
	f.IntVar(&opt.Cores, "cores", 3, "number of core nodes; --cores 1 --edges 0 runs a single server")
	f.IntVar(&opt.Edges, "edges", 2, "number of edge nodes")
	f.IntVar(&opt.Both, "both", 0, "number of nodes with both roles")
	f.IntVar(&opt.Sessions, "sessions", 60, "number of users who connect, leave and watch each other")
	f.IntVar(&opt.Watches, "watches", 8, "number of users that each user watches")
	f.IntVar(&opt.Changes, "changes", 10, "total status changes and disconnects per second")
	f.IntVar(&opt.Sends, "sends", 200, "durable messages per second, of which 164 probe the shards")
	f.DurationVar(&opt.Settle, "settle", 45*time.Second, "time allowed for recovery after a fault")
	f.BoolVar(&opt.Loopback, "loopback", false, "use loopback instead of network namespaces, even as root")
	f.BoolVar(&opt.JSON, "json", false, "print the report as JSON")
	f.StringVar(&opt.Report, "report", "muster-chaos", "directory for the report, server logs and audit files; each scenario overwrites its own files")
	f.StringVar(&opt.From, "from", "", "older muster binary that the servers start with, until the scenario rolling upgrades them")
	f.StringVar(&opt.Server, "server", "", "muster binary that the servers run, such as another release (default: this one)")
	f.StringArrayVar(&opt.Serve, "serve", nil, "extra flag for every server, for example --serve=--gogc=50 (repeatable)")
	f.StringVar(&opt.Proxy, "proxy", "", "connect clients through a real proxy with this nginx.conf, haproxy.cfg or Caddyfile from deploy/")
	f.StringVar(&opt.Clients, "clients", "", "in a drill, the command that runs the users' clients (default: the Go SDK)")
	f.StringVar(&opt.Victim, "victim", "", "in a drill, the node that fails, such as b1, c1 or e1 (default: chosen by the seed)")
	f.DurationVar(&opt.Slack, "slack", 0, "extra time allowed until users are served and the operator is shown the node")
	return cmd
}

// chaosWorkerCommand is a bot's worker process in `muster chaos bots`.
func chaosWorkerCommand() *cobra.Command {
	var perQuestion bool
	c := &cobra.Command{
		Use: "chaos-worker NAME URL…", Hidden: true, Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM)
			defer stop()
			return fault(chaos.BotWorker(ctx, args[0], args[1:], perQuestion, cmd.ErrOrStderr()))
		},
	}
	c.Flags().BoolVar(&perQuestion, "per-question", false, "Lease each question by itself.")
	return c
}

// chaosWritersCommand is the child process of `muster chaos`.
func chaosWritersCommand() *cobra.Command {
	return &cobra.Command{
		Use: "chaos-writers", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fault(chaos.Writers(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout()))
		},
	}
}
