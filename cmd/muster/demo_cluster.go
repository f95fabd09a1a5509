package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"muster/lab/clusterdemo"
)

const demoClusterHelp = `Start three nodes on this machine, each in its own process, behind a load balancer. A web
page has buttons to kill, silence, freeze and restart a node. Sample users chat on it, and it counts
the users who go offline and the messages that are lost, and measures each pause.

To test your own app instead, pass --config or settings of "muster serve", such as --dev or --webhook.
MUSTER_ variables then apply too. The nodes use your keys, hooks, rules and limits, but never the
addresses, cluster, data directory, backup location or bucket in your configuration.

A script has one command per line. NODE is n1, n2, n3, all, or busiest for the one with most clients.

  kill NODE      end the process, which closes its sockets
  silence NODE   cut the power: nothing responds, and no socket is closed
  freeze NODE    pause the process until "thaw NODE"
  restart NODE   restart gracefully, or start a node that is out
  kill proxy     break all client connections, and accept none until "restart proxy"
  recover        bring back everything that is out
  wait 30s       do nothing for this long
  wait ready     wait until the running nodes serve all users
  exit           stop, like Ctrl-C

Standard output logs what happens when. Ctrl-C stops the nodes and deletes their data.`

func demoClusterCommand() *cobra.Command {
	var opt clusterdemo.Options
	var faults faultFlags
	cmd := &cobra.Command{
		Use:   "demo-cluster",
		Short: "Run three nodes on this machine, and break them under a demo or your app",
		Long:  demoClusterHelp,
		Example: "  muster demo-cluster\n  muster demo-cluster --config muster.yaml --faults kill,silence\n" +
			"  muster demo-cluster --dev --script faults.txt",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			opt.Out = cmd.ErrOrStderr()
			opt.Log = cmd.OutOrStdout()
			if opt.Script, err = faults.load(cmd); err != nil {
				return err
			}
			if opt.App, err = loadDemoApp(cmd.Flags(), environment(), opt.Out); err != nil {
				return err
			}
			if opt.App == nil && opt.Script == nil && !cmd.Flags().Changed("api-listen") {
				opt.APIListen = "127.0.0.1:0" // --listen alone is enough to run the demo beside a server
			}
			if err := opt.Check(); err != nil {
				return err
			}
			signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
			if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
				signals = append(signals, syscall.SIGHUP)
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), signals...)
			defer stop()
			return fault(clusterdemo.Run(ctx, opt))
		},
	}
	cmd.Flags().StringVar(&opt.Listen, "listen", "127.0.0.1:8000", "Loopback address for clients and the page.")
	cmd.Flags().StringVar(&opt.APIListen, "api-listen", "127.0.0.1:8001",
		"Loopback address of the HTTP API. Without settings, faults or a script, the default is a free port.")
	faults.declare(cmd)
	addDemoSettings(cmd.Flags())
	return cmd
}

// faultFlags holds the flags that choose the demo's faults.
type faultFlags struct {
	script           pathFlag
	faults           listFlag
	interval, outage time.Duration
}

func (f *faultFlags) declare(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.Var(&f.script, "script", "File with commands to run once the cluster is ready, or - for standard input.")
	flags.Var(&f.faults, "faults",
		"Faults to inject in turn: kill, silence, freeze or restart for the busiest node, or proxy.")
	flags.DurationVar(&f.interval, "interval", 30*time.Second, "How long all nodes are ready before each of --faults.")
	flags.DurationVar(&f.outage, "outage", 45*time.Second, "How long each of --faults keeps its node out.")
	ignoreFlags(cmd, without("faults"), "interval", "outage")
}

// load returns the script that the flags describe, or nil.
func (f *faultFlags) load(cmd *cobra.Command) (*clusterdemo.Script, error) {
	scheduled := cmd.Flags().Changed("faults")
	scripted := cmd.Flags().Changed("script")
	switch {
	case scheduled && scripted:
		return nil, errors.New("--faults and --script are both set; remove one of them")
	case scheduled:
		return clusterdemo.Schedule(f.faults, f.interval, f.outage)
	case !scripted:
		return nil, nil
	case f.script == "-":
		return clusterdemo.StreamScript("stdin", cmd.InOrStdin(), isTerminal(os.Stdin)), nil
	}
	file, err := os.Open(string(f.script))
	if err != nil {
		return nil, fmt.Errorf("cannot read --script: %w", err)
	}
	defer file.Close()
	return clusterdemo.ReadScript(file.Name(), file)
}

// demoJanitorCommand is a child process of `muster demo-cluster`. It must outlive its parent, so it ignores signals.
func demoJanitorCommand() *cobra.Command {
	return &cobra.Command{
		Use: clusterdemo.JanitorCommand, Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
			return fault(clusterdemo.Janitor(cmd.InOrStdin(), rawOutput(cmd.OutOrStdout())))
		},
	}
}
