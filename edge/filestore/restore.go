package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
)

// Has reports whether an object exists with a size.
func (s *Store) Has(ctx context.Context, key string, size uint64) (bool, error) {
	stored, err := s.backend.seal(ctx, key, size)
	return stored == size, s.record("check", err)
}

// Open returns the content of an object, or fs.ErrNotExist.
func (s *Store) Open(ctx context.Context, key string) (io.ReadCloser, error) {
	if s.cfg.Bucket != nil {
		return s.cfg.Bucket.client.Get(ctx, key)
	}
	return os.Open(s.cfg.Directory.path(key))
}

// Put stores an object of a restored or imported room. It stores nothing unless content has exactly the size.
func (s *Store) Put(ctx context.Context, key string, content io.Reader, size uint64) error {
	content = &exactReader{from: content, left: int64(size)}
	if s.cfg.Bucket != nil {
		return s.cfg.Bucket.client.Put(ctx, key, content)
	}
	if err := s.checkTakesUploads(); err != nil {
		return err
	}
	return s.cfg.Directory.put(key, content, int64(size))
}

func (s *Store) checkTakesUploads() error {
	if s.cfg.Bucket != nil {
		return s.cfg.Bucket.client.CheckMethod(http.MethodPut)
	}
	if why := s.stranded(); why != "" {
		return fmt.Errorf("this node stores no new files, because %s", why)
	}
	return nil
}

func (d *Directory) put(key string, content io.Reader, size int64) error {
	if d.spare() < size+minSpare {
		return errLowDisk
	}
	partial, err := d.createPartial(key)
	if err != nil {
		return err
	}
	if _, err = io.Copy(partial, content); err == nil {
		err = d.commit(partial, key)
	}
	if err != nil {
		discardPartial(partial)
		return err
	}
	return d.syncParents(key)
}

// ErrWrongSize means that the content of Put is shorter or longer than declared.
var ErrWrongSize = errors.New("the content does not have the file's size")

type exactReader struct {
	from io.Reader
	left int64
}

func (r *exactReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	var wrong error
	if r.left -= int64(n); r.left < 0 || r.left > 0 && err == io.EOF {
		wrong = ErrWrongSize
	}
	return n, cmp.Or(wrong, err)
}
