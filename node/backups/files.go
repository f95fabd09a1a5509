package backups

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"filippo.io/age"

	"muster/persistence"
)

const (
	filesPrefix    = "files/"
	fileListSuffix = ".files"
)

// Files are the copies of a series' attachments at a location, by their keys in the file store.
//
// They are encrypted with the key of the series, which only the cluster and its backups hold. A restored node therefore
// needs no private key to put them back after it has repeated the erasures, and new recipients need no new copies.
type Files struct {
	location *Location
	series   Series
}

// Files returns the copies of a series' attachments.
func (l *Location) Files(s Series) Files { return Files{l, s} }

func (f Files) path(key string) string { return filesPrefix + f.series.ID + "/" + key }

// List returns the keys of all copies.
func (f Files) List(ctx context.Context) (map[string]bool, error) {
	keys := map[string]bool{}
	prefix := f.path("")
	for o, err := range f.location.store.List(ctx, prefix) {
		if err != nil {
			return nil, failed(err)
		}
		keys[strings.TrimPrefix(o.Key, prefix)] = true
	}
	return keys, nil
}

// Open returns a copy's content. The error matches fs.ErrNotExist if there is none. Opening or reading a damaged copy
// returns persistence.ErrBackup.
func (f Files) Open(ctx context.Context, key string) (io.ReadCloser, error) {
	body, err := f.location.store.GetFrom(ctx, f.path(key), 0)
	if err != nil {
		return nil, failed(err)
	}
	damaged := func(err error) error {
		if errors.Is(err, ErrLocation) {
			return err
		}
		return fail(persistence.ErrBackup, "%s is damaged: %v", f.path(key), err)
	}
	plain, err := age.Decrypt(explainingReader{body, body, failed}, fileKey{f.series, key})
	if err != nil {
		return nil, errors.Join(damaged(err), body.Close())
	}
	return explainingReader{plain, body, damaged}, nil
}

// explainingReader passes each failure through a function.
type explainingReader struct {
	from io.Reader
	io.Closer
	explain func(error) error
}

func (r explainingReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if err != nil && err != io.EOF {
		err = r.explain(err)
	}
	return n, err
}

func (f Files) put(ctx context.Context, key string, content io.Reader) error {
	encrypted, err := age.EncryptReader(content, fileKey{f.series, key})
	if err != nil {
		return err
	}
	return f.location.store.Put(ctx, f.path(key), encrypted)
}

// fileKey is the age recipient and identity of one copy.
type fileKey struct {
	series Series
	name   string
}

func (k fileKey) Wrap(key []byte) ([]*age.Stanza, error) {
	return []*age.Stanza{{Type: "muster-series", Body: k.series.seal(key, k.name)}}, nil
}

func (k fileKey) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	if len(stanzas) != 1 {
		return nil, age.ErrIncorrectIdentity
	}
	return k.series.open(stanzas[0].Body, k.name)
}

func (f Files) writeList(ctx context.Context, name string, keys []string) error {
	sealed := f.series.seal([]byte(strings.Join(keys, "\n")), name)
	return failed(f.location.store.Put(ctx, name, bytes.NewReader(sealed)))
}

func (f Files) readList(ctx context.Context, name string) ([]string, error) {
	sealed, err := f.location.readFile(ctx, name)
	if err != nil {
		return nil, err
	}
	text, err := f.series.open(sealed, name)
	if err != nil {
		return nil, fail(persistence.ErrBackup, "%s is damaged", name)
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' }), nil
}

// prune deletes the copies that no backup lists. A list is stored before its copies, and read here after them, so this
// is safe beside a backup in progress.
func (f Files) prune(ctx context.Context) error {
	unused, err := f.List(ctx)
	if err != nil || len(unused) == 0 {
		return err
	}
	catalog, err := f.location.list(ctx, seriesPrefix(f.series.ID))
	if err != nil {
		return err
	}
	for name := range catalog.keys {
		if !strings.HasSuffix(name, fileListSuffix) {
			continue
		}
		used, err := f.readList(ctx, name)
		if err != nil {
			return err
		}
		for _, key := range used {
			delete(unused, key)
		}
	}
	keys := slices.Collect(maps.Keys(unused))
	return failed(forEach(ctx, len(keys), func(i int) error { return f.location.store.Delete(ctx, f.path(keys[i])) }))
}
