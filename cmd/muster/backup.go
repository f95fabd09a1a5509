package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"muster/actors/link"
	"muster/internal/progress"
	"muster/node"
	"muster/persistence"
)

func backupCommand() *cobra.Command {
	var baseFile string
	cmd := &cobra.Command{
		Use:   "backup FILE|-",
		Short: "Back up a running cluster or a stopped node's data directory",
		Long: `Write a compressed backup of all stored data to FILE, or to standard output if FILE is -. An
existing file is never overwritten. The backup includes the attachments in the node's data directory,
but not those in a bucket.

With --incremental, FILE holds only what has changed since an earlier backup. To restore it, you
need the full backup and every increment up to FILE.

By default, the backup comes from a running server over its HTTP API. In a cluster, any core node
can back up all shards; each shard is a consistent snapshot. With --data, the backup is read from
the data directory of a stopped server.`,
		Example: "  muster backup sunday.backup --api http://127.0.0.1:8001 --api-key KEY\n" +
			"  muster backup monday.backup --incremental sunday.backup --config muster.yaml\n" +
			"  muster backup sunday.backup --data /var/lib/muster",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("app") { // whoever is given the file would get the data of all other apps
				return errors.New("--app: a backup always contains all apps; use `muster export --app` for one app")
			}
			from := backupOverAPI
			if cmd.Flags().Changed("data") {
				from = backupOffline
			}
			if cmd.Flags().Changed("incremental") && baseFile == "" {
				return usageErrorf(cmd, "--incremental needs the name of the previous backup")
			}
			base, err := readBase(baseFile)
			if err != nil {
				return err
			}
			plan := persistence.BackupPlan{Base: base}
			plan.NoFiles, _ = cmd.Flags().GetBool("no-files")
			var sum persistence.Summary
			err = saveBackup(cmd, args[0], func(cmd *cobra.Command, w io.Writer) error {
				return copyChecked(cmd, w, &sum, func(w io.Writer) error { return from(cmd, w, plan) })
			})
			if err == nil && args[0] != "-" {
				fmt.Fprintln(cmd.ErrOrStderr(), sum.DescribeFiles())
			}
			return err
		},
	}
	addAPIFlags(cmd)
	cmd.Flag("app").Hidden = true
	cmd.Flags().Var(new(pathFlag), "data",
		"Back up this data directory instead of a running server. The server must be stopped.")
	ignoreFlags(cmd, with("data"), "api", "api-listen", "api-key", "api-ca")
	cmd.Flags().StringVar(&baseFile, "incremental", "",
		"Save only what has changed since `BASE_FILE`, the previous full or incremental backup.")
	cmd.Flags().Bool("no-files", false, "Leave out the attachments in the node's data directory.")
	return cmd
}

// copyChecked passes the backup that write produces to w. It shows progress, and checks that the backup is complete.
func copyChecked(cmd *cobra.Command, w io.Writer, sum *persistence.Summary, write func(io.Writer) error) error {
	p := &progress.Transfer{Label: "backing up", Total: link.Shards + 1}
	defer showProgress(cmd.ErrOrStderr(), p)()
	r, pipe := io.Pipe()
	checked := make(chan error, 1)
	go func() {
		var err error
		*sum, err = persistence.CopyBackup(io.MultiWriter(w, p), r, func(groups int) { p.Done.Store(int64(groups)) })
		r.Close()
		checked <- err
	}()
	writeErr := write(pipe)
	pipe.Close()
	checkErr := <-checked
	if checkErr == nil || writeErr != nil && !errors.Is(writeErr, io.ErrClosedPipe) {
		return writeErr
	}
	return faultf("the server's response is not a usable backup: %s",
		strings.TrimPrefix(checkErr.Error(), "persistence: "))
}

// saveBackup writes what from gives into a file that appears only when it is whole.
func saveBackup(cmd *cobra.Command, name string, from func(*cobra.Command, io.Writer) error) error {
	defer endWithSignal(cmd)()
	if name == "-" {
		return (&backupTarget{ctx: cmd.Context(), name: "standard output", w: rawOutput(cmd.OutOrStdout())}).take(cmd, from)
	}
	if _, err := os.Lstat(name); err == nil {
		return fmt.Errorf("%s already exists; choose another file name", name)
	}
	f, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".partial-*")
	if err != nil {
		return faultf("cannot write %s: %w", name, rootCause(err))
	}
	to := &backupTarget{ctx: cmd.Context(), name: name, w: f}
	if err = to.take(cmd, from); err == nil {
		err = keep(f, name)
	}
	if err != nil {
		_ = f.Close()
		_ = os.Remove(f.Name())
		return err
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s: %d bytes\n", name, to.size)
	return nil
}

// keep gives a file that is whole its name.
func keep(f *os.File, name string) error {
	err := f.Sync()
	if err == nil {
		err = f.Close()
	}
	if err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return faultf("cannot write %s: %w", name, rootCause(err))
	}
	return nil
}

// endWithSignal lets a command clean up before a signal ends it; the second signal ends it at once.
func endWithSignal(cmd *cobra.Command) (stop func()) {
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	cmd.SetContext(ctx)
	return stop
}

// backupTarget is where a backup goes until ctx ends. It knows whether it is to blame for an error.
type backupTarget struct {
	ctx  context.Context
	name string
	w    io.Writer
	size int64
	err  error
}

func (t *backupTarget) take(cmd *cobra.Command, from func(*cobra.Command, io.Writer) error) error {
	err := from(cmd, t)
	switch {
	case err == nil:
		return nil
	case t.ctx.Err() != nil:
		return faultf("interrupted by a signal; nothing was saved")
	case t.err != nil:
		return faultf("cannot write %s: %w", t.name, rootCause(t.err))
	}
	return err
}

func (t *backupTarget) Write(b []byte) (n int, err error) {
	if t.err = t.ctx.Err(); t.err == nil {
		n, t.err = t.w.Write(b)
	}
	t.size += int64(n)
	return n, t.err
}

func backupOverAPI(cmd *cobra.Command, w io.Writer, plan persistence.BackupPlan) error {
	client, err := newAPIClient(cmd)
	if err != nil {
		return err
	}
	return client.downloadBackup(cmd.Context(), w, plan)
}

func backupOffline(cmd *cobra.Command, w io.Writer, plan persistence.BackupPlan) error {
	dir, _ := cmd.Flags().GetString("data")
	client, err := newAPIClient(cmd)
	if err != nil {
		return err
	}
	store, err := openOffline(dir, fmt.Sprintf("back up the running server instead: muster backup %s --api %s",
		cmd.Flags().Arg(0), client.base))
	if err != nil {
		return err
	}
	return fault(errors.Join(backupStore(cmd.Context(), store, w, plan), store.Close()))
}

func backupStore(ctx context.Context, store *persistence.Store, w io.Writer, plan persistence.BackupPlan) (err error) {
	if err := holdsAll(store); err != nil {
		return err
	}
	if err := plan.Base.CheckCluster(store.Identity().Cluster); err != nil {
		return backupFault(plan.Base.File, err)
	}
	if plan.Groups, err = store.Groups(); err != nil {
		return err
	}
	return store.WriteBackup(ctx, w, plan)
}

// holdsAll refuses a directory that has a part of its cluster, as what is restored from it would never be ready, or a part of what was acknowledged.
func holdsAll(store *persistence.Store) error {
	if pending, err := store.Pending(); err != nil || pending != nil {
		return cmp.Or(err, errors.New("this directory was restored, and its later erasures and revocations are not "+
			"applied yet; start the server once"))
	}
	groups, err := store.Groups()
	if err != nil {
		return err
	}
	n := 0
	var behind error
	for _, g := range groups {
		_, state, _, last, err := store.Load(g)
		if err != nil {
			return err
		}
		if behind == nil {
			behind = allApplied(store, g, state.Applied, last)
		}
		if state.Applied > 0 { // else it waits for its first snapshot
			n++
		}
	}
	if n <= link.Shards {
		return fmt.Errorf("this directory holds only %d of the cluster's %d groups; back up a running core node "+
			"with --api instead", n, link.Shards+1)
	}
	return behind
}

// allApplied refuses a group whose log goes on where its rows end: a killed server leaves it so, and a backup has the rows alone.
// Entries without data change nothing.
func allApplied(store *persistence.Store, group uint32, applied, last uint64) error {
	rest, err := store.Entries(group, applied+1, last+1, 1<<62)
	if err != nil {
		return err
	}
	for _, e := range rest {
		if len(e.GetData()) > 0 {
			return fmt.Errorf("the log of %s has changes that are not applied yet, because the server was killed or "+
				"had lost its majority; start the server, then back it up with --api or stop it cleanly and try again",
				groupName(group))
		}
	}
	return nil
}

// openOffline opens a directory that exists and that no server uses; inUse is what to do if one does.
func openOffline(dir, inUse string) (*persistence.Store, error) {
	store, err := persistence.Open(dir, persistence.Options{Ballast: -1})
	if err != nil {
		return nil, offlineFault(dir, err, inUse)
	}
	return store, nil
}

func offlineFault(dir string, err error, inUse string) error {
	if errors.Is(err, persistence.ErrLocked) {
		return faultf("%s; %s", strings.TrimPrefix(err.Error(), "persistence: "), inUse)
	}
	return node.StorageFault(dir, err)
}
