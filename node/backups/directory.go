package backups

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"time"

	"muster/internal/bucket"
	"muster/internal/platform"
)

// directory is a store on a file system. Only the server's user can read its files.
type directory string

const partialSuffix = ".partial"

func (d directory) path(key string) string { return filepath.Join(string(d), filepath.FromSlash(key)) }

func (d directory) Put(_ context.Context, key string, body io.Reader) error {
	name := d.path(key)
	if err := makeDir(filepath.Dir(name)); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".*"+partialSuffix)
	if err != nil {
		return err
	}
	if _, err = io.Copy(f, body); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // otherwise deleteUnfinished does
		return err
	}
	return platform.SyncDir(filepath.Dir(name))
}

// makeDir creates a directory and its parents durably.
func makeDir(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDir(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return platform.SyncDir(parent)
}

func (d directory) GetFrom(_ context.Context, key string, offset int64) (io.ReadCloser, error) {
	f, err := os.Open(d.path(key))
	if err != nil {
		return nil, err
	}
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func (d directory) List(ctx context.Context, prefix string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		root := d.path(prefix)
		err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
			var info fs.FileInfo
			if err == nil && !entry.IsDir() {
				info, err = entry.Info()
			}
			switch {
			case errors.Is(err, fs.ErrNotExist): // nothing was written yet, or the file was just deleted
			case err != nil:
				return &fs.PathError{Op: "list", Path: filepath.Join(root, name), Err: rootCause(err)}
			case info == nil:
			case !yield(bucket.Object{Key: prefix + name, Size: info.Size(), Modified: info.ModTime()}, nil):
				return fs.SkipAll
			}
			return ctx.Err()
		})
		if err != nil {
			yield(bucket.Object{}, err)
		}
	}
}

func rootCause(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}

func (d directory) Delete(_ context.Context, key string) error {
	if err := os.Remove(d.path(key)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (d directory) deleteUnfinished(ctx context.Context, prefix string, before time.Time) error {
	for o, err := range d.List(ctx, prefix) {
		if at, ok := timeOfKey(o.Key); ok && at.Before(before) && strings.HasSuffix(o.Key, partialSuffix) {
			err = d.Delete(ctx, o.Key)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (directory) Age(o bucket.Object) time.Duration { return time.Since(o.Modified) }

func (directory) KeepsDeleted(context.Context) bool { return false }

func (directory) Close() {}
