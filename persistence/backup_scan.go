package persistence

import "io"

// BackupVisitor receives the contents of a backup.
type BackupVisitor struct {
	// Row is called for each row of each shard. Its arguments are valid until it returns.
	Row func(shard uint32, key, value []byte) error
	// File is called for each local attachment, after all rows. It calls copyTo if it wants the content.
	File func(name string, copyTo func(io.Writer) error) error
}

// ScanBackup is Verify that also passes the contents of the newest backup to v. They are known to be intact only if it
// returns no error.
func ScanBackup(files []BackupFile, v BackupVisitor) (Summary, error) {
	chain, err := openChain(files)
	if err != nil {
		return Summary{}, err
	}
	defer chain.close()
	return chain.readWithFiles(func(h groupHead, group rowSource) error {
		return group.rows(func(key, value []byte) error {
			if h.group == 0 {
				return nil
			}
			return v.Row(h.group-1, key, value)
		})
	}, func(f backedUpFile) error { return v.File(f.name, f.source.copyContent) })
}
