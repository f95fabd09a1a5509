package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"

	"github.com/spf13/cobra"

	"muster/edge/filestore"
	"muster/internal/bucket"
	"muster/internal/progress"
	"muster/node"
	"muster/node/attachments"
	"muster/node/backups"
	"muster/node/owner"
	"muster/persistence"
)

func filesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "files", Short: "Check, move, prune or restore attachments", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(filesCheckCommand(), filesMoveCommand(), filesPruneCommand(), filesRestoreCommand())
	return cmd
}

func filesCheckCommand() *cobra.Command {
	var origin string
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Have a running node probe its file store",
		Long: `Have a running node store, sign, download and delete a small object, and print the cause of each
failure. The exit code is 1 if there is a problem.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			path := node.FileCheckPath
			if origin != "" {
				path += "?origin=" + url.QueryEscape(origin)
			}
			var body bytes.Buffer
			if err := client.ask(cmd.Context(), http.MethodPost, path, &limited{&body, 1 << 20}); err != nil {
				return err
			}
			var check filestore.FileStoreCheck
			if err := json.Unmarshal(body.Bytes(), &check); err != nil {
				return faultf("the server's response is not JSON: %w", err)
			}
			out := cmd.OutOrStdout()
			if check.ConditionalWrites != "" {
				fmt.Fprintln(out, "conditional writes:", check.ConditionalWrites)
			}
			for _, p := range check.Problems {
				fmt.Fprintf(out, "%s: %s\n", p.Cause, p.Message)
			}
			if len(check.Problems) > 0 {
				return faultf("the file store %s has a problem", check.Store)
			}
			fmt.Fprintln(out, "ok:", check.Store)
			return nil
		},
	}
	addClusterAPIFlags(cmd)
	cmd.Flags().StringVar(&origin, "for-origin", "", "Check CORS for this origin instead of the node's --origin.")
	return cmd
}

func filesRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore",
		Short: "Refill a running cluster's file bucket from its backups",
		Long: `Copy each attachment that the bucket lacks from the backup location. Deleted files stay deleted. If
the command is interrupted, run it again. The exit code is 1 if a missing file has no backup.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			var body bytes.Buffer
			err = client.ask(cmd.Context(), http.MethodPost, node.FileRestorePath, &limited{&body, 1 << 20})
			if err != nil {
				return err
			}
			var doc node.FileRestoreDoc
			if err := json.Unmarshal(body.Bytes(), &doc); err != nil {
				return faultf("the server's response is not JSON: %w", err)
			}
			fmt.Fprintln(cmd.OutOrStdout(), "restored", countOf(doc.Restored, "file"))
			if doc.Lost > 0 {
				return faultf("the backups lack %s; see the logs of the core nodes", countOf(doc.Lost, "file"))
			}
			return nil
		},
	}
	addClusterAPIFlags(cmd)
	return cmd
}

func filesMoveCommand() *cobra.Command {
	return stoppedFilesCommand(&cobra.Command{
		Use:   "move",
		Short: "Move a stopped node's attachments to its bucket",
		Long: `Copy the attachments in a stopped node's data directory to the bucket of --file-store. Each file is
read back and compared before it is deleted from the directory. If the command is interrupted, run it
again. Then start the node with the same settings.`,
		Example: "  muster files move --config muster.yaml",
	}, func(cmd *cobra.Command, s attachments.Stopped) error {
		if s.Bucket == nil {
			return usageErrorf(cmd, "set file-store to the URL of the bucket")
		}
		p := &progress.Transfer{Label: "moving"}
		totals, err := s.Store.FileTotals(cmd.Context())
		if err != nil {
			return fault(err)
		}
		p.Total = totals.Files
		done := attachments.Moved{Files: &p.Done, Bytes: &p.Bytes}
		stop := showProgress(cmd.ErrOrStderr(), p)
		err = s.Move(cmd.Context(), &done)
		stop()
		fmt.Fprintf(cmd.OutOrStdout(), "moved %d files (%s) to %s, and dropped %d deleted ones\n", p.Done.Load(),
			formatSize(uint64(p.Bytes.Load())), s.Bucket.URL(), done.Deleted)
		if err != nil {
			return faultf("%w; nothing is lost, so run the command again", err)
		}
		if done.Unknown > 0 {
			return faultf("%d files belong to no message and were left in place; see `muster files prune`",
				done.Unknown)
		}
		return nil
	})
}

func filesPruneCommand() *cobra.Command {
	var yes bool
	cmd := stoppedFilesCommand(&cobra.Command{
		Use:   "prune",
		Short: "List missing attachments, and delete those that belong to no message",
		Long: `Compare a stopped node's data with its local attachments and its bucket. Print "unknown" for each file
that belongs to no message or upload, and "missing" for each file of a message that the store lacks.
Use it after a restore, before you start the cluster.

With --yes, unknown files are deleted. No other node may be running with the same bucket, and this
node's data must be the newest, or its files would be lost.`,
		Example: "  muster files prune --config muster.yaml\n  muster files prune --config muster.yaml --yes",
	}, func(cmd *cobra.Command, s attachments.Stopped) error {
		p, err := s.Prune(cmd.Context(), yes, func(what, key string) { fmt.Fprintln(cmd.OutOrStdout(), what, key) })
		if err != nil {
			return fault(err)
		}
		outcome := "add --yes to delete them"
		if yes || p.Unknown == 0 {
			outcome = "none is left"
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "%d files are missing; %d are unknown, %s\n", p.Missing, p.Unknown, outcome)
		return nil
	})
	cmd.Flags().BoolVar(&yes, "yes", false, "Delete the unknown files.")
	return cmd
}

// stoppedFilesCommand completes a command that works on a data directory and the bucket of its settings.
func stoppedFilesCommand(cmd *cobra.Command, run func(*cobra.Command, attachments.Stopped) error) *cobra.Command {
	addFlags(cmd.Flags(), "data", "file-store", "file-region", "file-credentials", "file-access-key", "file-secret-key")
	cmd.Flag("data").Usage = "Data directory of the node, which must be stopped."
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, _, err := loadConfig(cmd.Flags(), environment())
		if err != nil {
			return err
		}
		s := attachments.Stopped{Dir: cfg.Data}
		access, err := cfg.FileBucket()
		if err != nil {
			return err
		} else if access != nil {
			access.Guard = sync.OnceValue(func() error { return checkOwner(cmd.Context(), s, cfg.Copy) })
			s.Bucket = bucket.New(*access)
			defer s.Bucket.Close()
		}
		defer endWithSignal(cmd)()
		if s.Store, err = openOffline(cfg.Data, "stop the server first"); err != nil {
			return err
		}
		if err = checkApplied(s.Store); err == nil {
			err = run(cmd, s)
		}
		return errors.Join(err, fault(s.Store.Close()))
	}
	return cmd
}

// checkOwner returns an error if a directory is a restored copy, which must not change the bucket.
func checkOwner(ctx context.Context, s attachments.Stopped, told bool) error {
	standing, err := owner.Load(s.Store)
	if told && standing != owner.Promoted {
		return owner.ErrCopy
	}
	if err != nil || !standing.Isolated() {
		return err
	}
	if standing == owner.Copy {
		return owner.ErrCopy
	}
	series, err := backups.ReadSeries(s.Store)
	if err != nil {
		return err
	}
	id := s.Store.Identity()
	self := owner.Heartbeat{Cluster: id.Cluster, Series: backups.NewSeries(series.Key).ID, Origin: id.Origin}
	rival, err := owner.Places{s.Bucket}.Watch(ctx, self)
	if rival != "" {
		return fmt.Errorf("this directory is a copy, and cluster %s is still running with the same bucket", rival)
	}
	return err
}

// checkApplied rejects a directory whose rows lack acknowledged writes, and so perhaps some files.
func checkApplied(store *persistence.Store) error {
	groups, err := store.Groups()
	for _, group := range groups {
		_, state, _, last, err := store.Load(group)
		if err != nil {
			return fault(err)
		}
		if allApplied(store, group, state.Applied, last) != nil {
			return faultf("%s has changes that are not applied yet; start the server, stop it with SIGTERM, and try "+
				"again", groupName(group))
		}
	}
	return fault(err)
}
