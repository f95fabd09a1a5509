package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"muster/internal/progress"
	"muster/node/backups"
	"muster/persistence"
)

// readFunc consumes a full backup and its increments.
type readFunc func([]persistence.BackupFile) (persistence.Summary, error)

// backupReader reads the backup that a command names, from a location or from files.
type backupReader struct {
	cmd    *cobra.Command
	source *storedBackup // supplies the ledger; nil if there is no location
}

func (r *backupReader) fromLocation(args []string, label string, read readFunc) (sum persistence.Summary, err error) {
	if r.source, err = openStoredBackup(r.cmd, args); err != nil {
		return sum, err
	}
	defer r.source.location.Close()
	fmt.Fprintln(r.cmd.ErrOrStderr(), label, r.source.describe())
	return r.source.read(label, read)
}

// fromArgs also accepts files. noLedger describes what the command would do without a location.
func (r *backupReader) fromArgs(args []string, label, noLedger string,
	read readFunc) (sum persistence.Summary, err error) {
	if namesLocation(args) {
		return r.fromLocation(args, label, read)
	}
	if err := rejectLocationFlags(r.cmd); err != nil {
		return sum, err
	}
	if hasBackupLocation(r.cmd) {
		if r.source, err = listBackups(r.cmd, nil); err != nil {
			return sum, fmt.Errorf("%w; to %s, unset backup-location", err, noLedger)
		}
		defer r.source.location.Close()
	}
	return readBackups(r.cmd, label, args, read)
}

// readBackups opens the named backups and passes them to read, showing progress.
func readBackups(cmd *cobra.Command, label string, names []string, read readFunc) (sum persistence.Summary, err error) {
	if i := slices.Index(names, "-"); i >= 0 && slices.Contains(names[i+1:], "-") {
		return sum, usageErrorf(cmd, "only one backup can come from standard input")
	}
	ids, err := readIdentities(cmd)
	if err != nil {
		return sum, err
	}
	p := &progress.Transfer{Label: label}
	var files []persistence.BackupFile
	var sizes []int64
	for _, name := range names {
		in, size := cmd.InOrStdin(), int64(0)
		if name == "-" {
			name = "standard input"
		} else {
			var f *os.File
			if f, size, err = openBackupFile(name); err != nil {
				return sum, err
			}
			defer f.Close()
			in = f
			// Report a truncated file now, not after reading all the others. An uncompressed backup has no manifest.
			_, err := persistence.ReadManifest(f, size)
			if size > 0 && errors.Is(err, persistence.ErrBackup) && !isEncrypted(f) {
				return sum, backupFault(name, err)
			}
		}
		sizes, p.Total = append(sizes, size), p.Total+size
		content, err := ids.Decrypt(backupInput{cmd.Context(), in, p})
		if err != nil {
			return sum, backupFault(name, err)
		}
		files = append(files, persistence.BackupFile{Name: name, Reader: content})
	}
	if slices.Contains(sizes, 0) {
		p.Total = 0
	}
	defer showProgress(cmd.ErrOrStderr(), p)()
	sum, err = read(files)
	if file, ok := errors.AsType[*persistence.BackupFileError](err); ok {
		err = backupFault(file.Name, file.Err)
	}
	return sum, err
}

func isEncrypted(f io.ReaderAt) bool {
	start := make([]byte, len(backups.AgeHeader))
	_, err := f.ReadAt(start, 0)
	return err == nil && string(start) == backups.AgeHeader
}

// openBackupFile opens a backup. The size is 0 unless it is a regular file.
func openBackupFile(name string) (f *os.File, size int64, err error) {
	if f, err = os.Open(name); err != nil {
		return nil, 0, faultf("cannot read %s: %w", name, rootCause(err))
	}
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		size = info.Size()
	}
	return f, size, nil
}

// readBase reads the manifest of the file that --incremental names. Without the flag it returns nil.
func readBase(name string) (*persistence.Manifest, error) {
	if name == "" {
		return nil, nil
	}
	f, size, err := openBackupFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if size == 0 {
		return nil, faultf("%s: the base of an incremental backup must be a regular file that is not empty", name)
	}
	if isEncrypted(f) {
		return nil, faultf("%s: the base of an incremental backup cannot be encrypted", name)
	}
	base, err := persistence.ReadManifest(f, size)
	if err != nil {
		return nil, backupFault(name, err)
	}
	base.File = filepath.Base(name)
	return base, nil
}

// backupFault reports an error that the named backup caused.
func backupFault(name string, err error) error {
	text := strings.TrimPrefix(err.Error(), "persistence: ")
	if errors.Is(err, persistence.ErrBackup) {
		text += "; use a different backup"
	}
	return faultf("%s: %s", name, text)
}

// backupInput counts what is read, and fails once ctx ends.
type backupInput struct {
	ctx      context.Context
	r        io.Reader
	progress *progress.Transfer
}

func (in backupInput) Read(b []byte) (int, error) {
	if err := in.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := in.r.Read(b)
	in.progress.Done.Store(in.progress.Bytes.Add(int64(n)))
	return n, err
}
