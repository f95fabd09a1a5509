package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/row"
	"muster/clients/wire"
	"muster/node"
	"muster/node/attachments"
	"muster/node/backups"
	"muster/persistence"
)

const rehearsalDownloads = 8

// rehearsal is muster rehearse.
type rehearsal struct {
	restorer
	scratch string
	noFiles bool
}

func rehearseCommand() *cobra.Command {
	r := &rehearsal{}
	cmd := &cobra.Command{
		Use:   "rehearse [LOCATION]",
		Short: "Rehearse a restore, and report its duration and what it found",
		Long: `Restore a scheduled backup into a scratch directory, start an isolated node on it, repeat the later
erasures, and read the backup of every attachment. Then delete the directory. The command only reads
from the location, so it is safe beside a running cluster. The exit code is 1 if anything is missing.

` + locationHelp,
		Example: "  muster rehearse --config muster.yaml --identity backup.key",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			defer endWithSignal(cmd)()
			r.cmd = cmd
			return r.run(args)
		},
	}
	addBackupSourceFlags(cmd)
	r.addSkipFlag(cmd)
	cmd.Flags().Var((*pathFlag)(&r.scratch), "scratch", "Work below this directory instead of $TMPDIR.")
	cmd.Flags().BoolVar(&r.noFiles, "no-files", false, "Don't check the attachments.")
	return cmd
}

func (r *rehearsal) printf(format string, args ...any) {
	fmt.Fprintf(r.cmd.OutOrStdout(), format+"\n", args...)
}

func elapsed(since time.Time) time.Duration { return time.Since(since).Round(10 * time.Millisecond) }

func (r *rehearsal) run(args []string) (err error) {
	if r.dir, err = os.MkdirTemp(r.scratch, "muster-rehearsal-*"); err != nil {
		return faultf("cannot create a scratch directory: %w; choose another place with --scratch", err)
	}
	defer os.RemoveAll(r.dir)
	began := time.Now()
	sum, err := r.fromLocation(args, "restoring", r.restore)
	if err != nil {
		return err
	}
	r.printf("restored %d rows (%s) in %v; the backup is %v old", sum.Rows, formatSize(uint64(sum.Bytes)),
		elapsed(began), time.Since(time.UnixMilli(sum.TakenAt)).Round(time.Second))
	r.printf("%s", r.ledgerNote)

	starting := time.Now()
	// Without the operator's settings, the node knows no bucket, backend or peer, and has random keys.
	n, err := node.Start(r.cmd.Context(), node.Config{Data: r.dir, Copy: true})
	if err != nil {
		return err
	}
	defer n.Stop()
	if err := n.Ready(r.cmd.Context()); err != nil {
		return fault(err)
	}
	r.printf("the node was ready after %v", elapsed(starting))
	if err := r.countRows(n.Disk().Store); err != nil {
		return fault(err)
	}
	if !r.noFiles {
		if err := r.checkFiles(n.Disk().Store); err != nil {
			return fault(err)
		}
	}
	r.printf("ok: the rehearsal took %v", elapsed(began))
	return nil
}

func (r *rehearsal) countRows(store *persistence.Store) error {
	var rooms, entries int
	for shard := range uint32(link.Shards) {
		err := store.Scan(shard, nil, nil, func(key, value []byte) bool {
			at, _ := row.Locate(key)
			switch kind := inventory.Identify(key, value).Kind; {
			case wire.KindOf(at.Owner.ID) == wire.ActionsKind:
			case kind == inventory.RoomEntry:
				entries++
			case kind != nil && kind.Name == "room":
				rooms++
			}
			return true
		})
		if err != nil {
			return err
		}
	}
	r.printf("persistent rooms: %d; messages and other entries: %d", rooms, entries)
	return nil
}

// checkFiles reads the backup of each attachment that a message has.
func (r *rehearsal) checkFiles(store *persistence.Store) error {
	began := time.Now()
	series, err := backups.ReadSeries(store)
	if err != nil {
		return err
	}
	defer r.source.location.Close()
	copies := r.source.location.Files(backups.NewSeries(series.Key))
	var mu sync.Mutex
	var usable, lost int
	var total int64
	reads, ctx := errgroup.WithContext(r.cmd.Context())
	reads.SetLimit(rehearsalDownloads)
	check := func(key string) {
		reads.Go(func() error {
			size, err := r.readFile(ctx, copies, key)
			mu.Lock()
			defer mu.Unlock()
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, persistence.ErrBackup) {
				lost++
				r.printf("missing or damaged: %s", key)
				return nil
			}
			usable++
			total += size
			return err
		})
	}
	for shard := uint32(0); shard < link.Shards && err == nil; shard++ {
		err = attachments.SentIn(store, shard, check)
	}
	if err := errors.Join(err, reads.Wait()); err != nil {
		return err
	}
	r.printf("read %s (%s) in %v", countOf(usable, "attachment"), formatSize(uint64(total)), elapsed(began))
	if lost > 0 {
		return fmt.Errorf("the backup lacks %s; if release 0.4 or backup-skip-files has left them out, pass --no-files",
			countOf(lost, "attachment"))
	}
	return nil
}

func (r *rehearsal) readFile(ctx context.Context, copies backups.Files, key string) (size int64, err error) {
	if local, err := os.Stat(filepath.Join(r.dir, persistence.FilesDir, key)); err == nil {
		return local.Size(), nil // the restore has verified it
	}
	content, err := copies.Open(ctx, key)
	if err != nil {
		return 0, err
	}
	defer content.Close()
	return io.Copy(io.Discard, content)
}
