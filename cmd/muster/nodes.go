package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"muster/clients/go/backend"
	"muster/node"
)

var errNegativeWait = errors.New("--wait must not be negative")

func nodePath(name, verb string) string { return "/v1/nodes/" + url.PathEscape(name) + "/" + verb }

func safeToStopCommand() *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "safe-to-stop NODE",
		Short: "Check whether you can stop or replace a node without risk",
		Long: `Check whether you can stop or replace a node without risk.

The exit code is 0 if every shard keeps a majority of live voters without the node. Otherwise it is
1, and the command prints the reasons. The answer reserves nothing, so stop one node at a time.`,
		Example: "  muster safe-to-stop n2 --wait 30m && ssh n2 systemctl restart muster",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait < 0 {
				return errNegativeWait
			}
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			err = waitFor(cmd, wait, func(ctx context.Context) error {
				_, err := client.get(ctx, nodePath(args[0], "safe-to-stop"))
				if refusal, ok := errors.AsType[*backend.Error](err); ok && errors.Is(err, backend.ErrConflict) {
					return pending(refusal.Message)
				}
				return err
			})
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "it is safe to stop %s\n", args[0])
			return fault(err)
		},
	}
	addClusterAPIFlags(cmd)
	cmd.Flags().DurationVar(&wait, "wait", 0, "Wait up to this long for it to become safe, such as 30m.")
	return cmd
}

func drainCommand() *cobra.Command {
	var undo, reduce bool
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "drain NODE",
		Short: "Move all shards off a node so that you can retire it",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait < 0 {
				return errNegativeWait
			}
			if undo && wait > 0 {
				return errors.New("--wait cannot be combined with --undo")
			}
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			verb, outcome := "drain", "draining"
			if undo {
				verb, outcome = "undrain", "the drain is canceled"
			} else if reduce {
				verb = "drain?reduce"
			}
			if err := client.post(cmd.Context(), nodePath(args[0], verb)); err != nil {
				return err
			}
			if wait > 0 {
				return followDrain(cmd, client, args[0], wait)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(),
				"%s: request accepted, %s; run `muster cluster` to follow the progress\n", args[0], outcome)
			return fault(err)
		},
	}
	addClusterAPIFlags(cmd)
	cmd.Flags().BoolVar(&undo, "undo", false, "Cancel the drain.")
	cmd.Flags().BoolVar(&reduce, "reduce", false, "Drain the node even if that leaves shards with fewer voters.")
	ignoreFlags(cmd, with("undo"), "reduce")
	cmd.Flags().DurationVar(&wait, "wait", 0,
		"Show the progress and wait up to this long for the node to leave, such as 2h.")
	return cmd
}

func followDrain(cmd *cobra.Command, client *apiClient, name string, wait time.Duration) error {
	err := waitFor(cmd, wait, func(ctx context.Context) error {
		doc, err := fetchClusterDoc(ctx, client)
		if err != nil {
			return err
		}
		return drainStatus(doc, name)
	})
	if _, timedOut := errors.AsType[pending](err); timedOut {
		return faultf("%w. The drain continues; to cancel it, run `muster drain %s --undo`", err, name)
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s has left the cluster; you can stop it\n", name)
	return fault(err)
}

// drainStatus returns nil once the named node has left.
func drainStatus(doc node.ClusterDoc, name string) error {
	var latest node.NodeDoc // earlier nodes of the same name stay in the list
	for _, n := range doc.Nodes {
		if n.Name == name && (latest.Name == "" || n.SinceAt > latest.SinceAt) {
			latest = n
		}
	}
	status := fmt.Sprintf("%s is %s, shards held: %d", name, latest.State, latest.Holds)
	switch {
	case latest.State == "left":
		return nil
	case latest.State == "active":
		return faultf("the drain of %s was canceled", name)
	case latest.Waits != "":
		status += "; " + latest.Waits
	case doc.Progress != nil:
		status += "; " + describeProgress(doc.Progress)
	}
	return pending(status)
}

func removeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Remove a permanently failed node and replace its replicas immediately",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			if err := client.post(cmd.Context(), nodePath(args[0], "remove")); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: removed; its shards are moving to other nodes\n", args[0])
			return fault(err)
		},
	}
	addClusterAPIFlags(cmd)
	return cmd
}

// pending is the error of a check whose condition does not hold yet. Its text describes the current state.
type pending string

func (p pending) Error() string { return string(p) }

const (
	checkInterval  = 250 * time.Millisecond
	statusInterval = 2 * time.Second // between two status lines, at least
)

// waitFor repeats check until it passes, fails for good, or the timeout is over. Meanwhile it prints each new status
// to standard error. It outlasts retryable errors, such as a server that is restarting.
func waitFor(cmd *cobra.Command, timeout time.Duration, check func(context.Context) error) error {
	deadline := time.Now().Add(timeout)
	status := statusPrinter{out: cmd.ErrOrStderr()}
	for {
		err := check(cmd.Context())
		_, isPending := errors.AsType[pending](err)
		refusal, _ := errors.AsType[*backend.Error](err)
		if !isPending && (refusal == nil || !refusal.Retryable) {
			return err
		}
		if timeout <= 0 {
			return fault(err)
		}
		if !time.Now().Before(deadline) {
			return faultf("timed out after %v: %w", timeout, err)
		}
		status.print(err.Error())
		select {
		case <-time.After(checkInterval):
		case <-cmd.Context().Done():
			return fault(err)
		}
	}
}

// statusPrinter prints a status when it has changed, but not more often than statusInterval.
type statusPrinter struct {
	out  io.Writer
	last string
	at   time.Time
}

func (p *statusPrinter) print(status string) {
	if status != p.last && time.Since(p.at) >= statusInterval {
		p.last, p.at = status, time.Now()
		fmt.Fprintln(p.out, "waiting: "+status)
	}
}
