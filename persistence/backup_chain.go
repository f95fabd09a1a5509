package persistence

import (
	"fmt"
	"slices"
	"time"
)

// backupChain is a full backup followed by incremental backups, each based on the one before it.
type backupChain []*backupReader

// openChain reads the header of each file and checks that the files form a chain.
func openChain(files []BackupFile) (backupChain, error) {
	if len(files) == 0 {
		return nil, fail(ErrInvalid, nil, "no backup was given")
	}
	chain := make(backupChain, len(files))
	for i, file := range files {
		var err error
		if chain[i], err = openBackup(file); err != nil {
			return nil, err
		}
	}
	for i, r := range chain {
		if problem := chain.checkLink(i); problem != "" {
			return nil, r.blame(fail(ErrChain, nil, "%s", problem))
		}
		if i > 0 {
			r.base = chain[i-1]
		}
	}
	return chain, nil
}

// checkLink explains why file i cannot be at its position, or returns "".
func (c backupChain) checkLink(i int) string {
	origin := c[i].origin
	find := func(id string) int {
		return slices.IndexFunc(c, func(r *backupReader) bool { return r.origin.ID == id })
	}
	switch base := find(origin.Base.ID); {
	case origin.Cluster != c[0].origin.Cluster:
		return fmt.Sprintf("it is a backup of cluster %s, but %s is a backup of cluster %s",
			origin.Cluster, c[0].name, c[0].origin.Cluster)
	case origin.ID != "" && find(origin.ID) < i:
		return "this backup is listed twice"
	case origin.Base.ID == "" && i > 0:
		return "it is a full backup, but only the first file can be one"
	case origin.Base.ID == "":
		return ""
	case base < 0:
		return fmt.Sprintf("it is an incremental backup, and its base is missing: %q, taken at %s; list the full "+
			"backup and all of its increments, oldest first", origin.Base.File,
			time.UnixMilli(origin.Base.TakenAt).UTC().Format(time.RFC3339))
	case base != i-1:
		return fmt.Sprintf("it must come directly after its base, %s", c[base].name)
	}
	return ""
}

func (c backupChain) newest() *backupReader { return c[len(c)-1] }

// read calls visit for each group of the newest backup, and then checks the rest of every file.
func (c backupChain) read(visit func(groupHead, rowSource) error) (Summary, error) {
	return c.readWithFiles(visit, func(backedUpFile) error { return nil })
}

// readWithFiles is like read, but also visits each attachment.
func (c backupChain) readWithFiles(
	visit func(groupHead, rowSource) error, visitFile func(backedUpFile) error,
) (Summary, error) {
	r := c.newest()
	for {
		ok, err := r.nextGroup()
		if ok {
			err = visit(r.head, r)
		}
		if err != nil {
			return Summary{}, err
		}
		if !ok {
			break
		}
	}
	for {
		f, ok, err := r.nextFile()
		if ok {
			err = visitFile(f)
		}
		if err != nil {
			return Summary{}, err
		}
		if !ok {
			break
		}
	}
	for _, older := range slices.Backward(c) {
		if err := older.drain(); err != nil {
			return Summary{}, err
		}
	}
	return Summary{
		BackupOrigin: r.origin, Groups: len(r.seen), Rows: r.in.rowCount, Bytes: r.in.byteCount,
		FileTotals: r.files.totals,
	}, nil
}

// Verify reads a full backup and its increments as RestoreChain does, but writes nothing. Its errors are ErrBackup,
// ErrChain or ErrNewer inside a BackupFileError.
func Verify(files []BackupFile) (Summary, error) {
	chain, err := openChain(files)
	if err != nil {
		return Summary{}, err
	}
	return chain.read(skipRows)
}

// VerifyAgainst is Verify for one compressed backup, which may be an increment of base. It needs only the manifest of
// that base, and so checks the rows of new chunks and the hashes of reused ones. It returns the backup's own manifest.
func VerifyAgainst(file BackupFile, base *Manifest) (*Manifest, error) {
	return ScanAgainst(file, base, func(_, _ []byte) error { return nil })
}

// ScanAgainst is VerifyAgainst that also visits each row of a shard that the base lacks, and some that it has.
func ScanAgainst(file BackupFile, base *Manifest, visit func(key, value []byte) error) (manifest *Manifest, err error) {
	r, err := openBackup(file)
	if err != nil {
		return nil, err
	}
	baseID := ""
	if base != nil {
		r.base, baseID = base, base.ID
	}
	if !r.compressed() || r.origin.Base.ID != baseID {
		return nil, r.blame(fail(ErrChain, nil, "it is uncompressed, or has another base"))
	}
	r.onManifest = func(m *Manifest) { manifest = m }
	_, err = backupChain{r}.read(func(h groupHead, group rowSource) error {
		if h.group == 0 {
			return skipRows(h, group)
		}
		return group.rows(visit)
	})
	if err != nil {
		return nil, err
	}
	return manifest, nil
}

func skipRows(_ groupHead, group rowSource) error {
	return group.rows(func(_, _ []byte) error { return nil })
}
