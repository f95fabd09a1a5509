package backups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"strings"

	"golang.org/x/sync/errgroup"

	"muster/persistence"
)

// parallelRequests is how many files are opened, read or deleted at once.
const parallelRequests = 16

// forEach calls do with each index below n, in parallel, and returns the first error.
func forEach(ctx context.Context, n int, do func(i int) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(parallelRequests)
	for i := range n {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return do(i)
		})
	}
	return g.Wait()
}

// download reads a file of a known size. It reconnects after an error, because a restore reads the files of a chain
// side by side, and a store closes connections that are idle for long.
type download struct {
	ctx          context.Context
	store        store
	key          string
	size, offset int64
	body         io.ReadCloser // nil until the first read, and after an error
	count        func(n int)   // may be nil
	err          error         // why the download has failed
}

func (d *download) Read(p []byte) (int, error) {
	n, err := d.read(p)
	if err != io.EOF {
		d.err = err
	}
	return n, err
}

func (d *download) read(p []byte) (n int, err error) {
	for attempt := 1; d.offset < d.size; attempt++ {
		if err := d.ctx.Err(); err != nil {
			return 0, err
		}
		if d.body == nil {
			if d.body, err = d.store.GetFrom(d.ctx, d.key, d.offset); err != nil {
				return 0, failed(err)
			}
		}
		if n, err = d.body.Read(p); err != nil {
			d.close()
		}
		if d.offset += int64(n); d.count != nil {
			d.count(n)
		}
		switch {
		case n > 0 || err == nil:
			return n, nil
		case attempt == 3:
			return 0, fail(ErrLocation, "the download of %s stops after %d bytes: %v", d.key, d.offset, err)
		}
	}
	d.close()
	return 0, io.EOF
}

func (d *download) close() {
	if d.body != nil {
		_ = d.body.Close()
		d.body = nil
	}
}

// decryption reads the content of a download. It holds a connection and buffers only from its first read to its last.
type decryption struct {
	file  *download
	ids   Identities
	plain io.Reader
	err   error
}

func (d *decryption) Read(p []byte) (n int, err error) {
	if d.plain == nil && d.err == nil {
		d.plain, d.err = d.ids.Decrypt(d.file)
		d.file.err = d.err
	}
	if d.err == nil {
		n, d.err = d.plain.Read(p)
	}
	if d.err != nil {
		d.plain = nil
	}
	return n, d.err
}

// ReadChain passes the decrypted files of a chain to read, which is typically persistence.RestoreChain or Verify. An
// error that one of the files causes is a persistence.BackupFileError. count is called with the number of bytes of
// each download, from any goroutine, and may be nil.
func (l *Location) ReadChain(ctx context.Context, chain Chain, ids Identities, count func(n int),
	read func([]persistence.BackupFile) error) error {
	files, downloads := make([]persistence.BackupFile, len(chain)), make([]download, len(chain))
	defer func() {
		for i := range downloads {
			downloads[i].close()
		}
	}()
	for i, b := range chain {
		downloads[i] = download{ctx: ctx, store: l.storeOf(b), key: b.Key, size: b.Size, count: count}
		files[i] = persistence.BackupFile{Name: b.Key, Reader: &decryption{file: &downloads[i], ids: ids}}
	}
	err := read(files)
	// Package persistence takes any failed read for a damaged file.
	if file, ok := errors.AsType[*persistence.BackupFileError](err); ok {
		for i := range downloads {
			if d := &downloads[i]; d.key == file.Name && d.err != nil {
				return blame(d.key, d.err)
			}
		}
	}
	return err
}

func blame(key string, err error) error {
	if err == nil {
		return nil
	}
	return &persistence.BackupFileError{Name: key, Err: err}
}

// readFile returns a small file.
func (l *Location) readFile(ctx context.Context, key string) ([]byte, error) {
	body, err := l.store.GetFrom(ctx, key, 0)
	if err != nil {
		return nil, failed(err)
	}
	defer body.Close()
	data, err := io.ReadAll(body)
	return data, failed(err)
}

// CheckSums compares each file of a chain with its checksum, which needs no key. It returns persistence.ErrBackup in a
// persistence.BackupFileError for the first that differs.
func (l *Location) CheckSums(ctx context.Context, chain Chain, count func(n int)) error {
	for _, b := range chain {
		line, err := l.readFile(ctx, b.Key+checksumSuffix)
		if err == nil {
			want, _, _ := strings.Cut(string(line), " ")
			err = l.checkSum(ctx, b, want, count)
		}
		if errors.Is(err, fs.ErrNotExist) {
			err = fail(persistence.ErrBackup, "the file or its checksum was deleted")
		}
		if err != nil {
			return blame(b.Key, err)
		}
	}
	return nil
}

func (l *Location) checkSum(ctx context.Context, b *Backup, want string, count func(n int)) error {
	d, sum := &download{ctx: ctx, store: l.storeOf(b), key: b.Key, size: b.Size, count: count}, sha256.New()
	defer d.close()
	if _, err := io.Copy(sum, d); err != nil {
		return err
	}
	if hex.EncodeToString(sum.Sum(nil)) != want {
		return fail(persistence.ErrBackup, "the file does not match its checksum")
	}
	return nil
}
