package persistence

import (
	"fmt"
	"slices"
	"time"
)

// backupChain is a full backup followed by incremental backups, each based on the one before it.
type backupChain []*backupReader

// openChain reads the header of each file and checks that the files form a chain. It copies the files after the first
// directFiles to a spool, one at a time, preferably in one of spoolDirs. The caller must close the chain.
func openChain(files []BackupFile, spoolDirs ...string) (backupChain, error) {
	if len(files) == 0 {
		return nil, fail(ErrInvalid, nil, "no backup was given")
	}
	var copies *spool
	if len(files) > directFiles {
		copies = newSpool(spoolDirs)
	}
	chain, err := linkFiles(files, copies)
	if err != nil {
		copies.close()
		return nil, err
	}
	chain[0].spool = copies
	return chain, nil
}

func linkFiles(files []BackupFile, copies *spool) (backupChain, error) {
	chain := make(backupChain, len(files))
	for i, file := range files {
		r, err := openBackup(file)
		if err == nil && i >= directFiles && copies != nil && r.compressed() {
			err = copies.add(r)
		}
		if err != nil {
			return nil, err
		}
		chain[i] = r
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

func (c backupChain) close() { c[0].spool.close() }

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

// Verify reads a full backup and its increments as RestoreChain does, but keeps nothing. A file causes ErrBackup,
// ErrChain or ErrNewer inside a BackupFileError.
func Verify(files []BackupFile) (Summary, error) {
	chain, err := openChain(files)
	if err != nil {
		return Summary{}, err
	}
	defer chain.close()
	return chain.read(skipRows)
}

// VerifyAgainst is Verify for one compressed backup, which may be an increment of base. It needs only the manifest of
// that base, and so checks the rows of new chunks and the hashes of reused ones, but cannot apply a patch.
// It returns the backup's own manifest.
func VerifyAgainst(file BackupFile, base *Manifest) (*Manifest, error) {
	return ScanAgainst(file, base, func(_, _ []byte) error { return nil })
}

// ScanAgainst is VerifyAgainst that also visits each row of a shard that the base lacks, and some that it has.
func ScanAgainst(file BackupFile, base *Manifest, visit func(key, value []byte) error) (*Manifest, error) {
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
	r.manifest = &Manifest{groups: map[uint32][]chunkHash{}}
	_, err = backupChain{r}.read(func(h groupHead, group rowSource) error {
		if h.group == 0 {
			return skipRows(h, group)
		}
		return group.rows(visit)
	})
	if err != nil {
		return nil, err
	}
	return r.manifest, nil
}

func skipRows(_ groupHead, group rowSource) error {
	return group.rows(func(_, _ []byte) error { return nil })
}
