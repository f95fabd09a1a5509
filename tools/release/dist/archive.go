package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
)

// file is an entry of an archive. It is a directory if its name ends in a slash.
type file struct {
	name string
	text []byte
	mode fs.FileMode // 0 means 0o644; modes are never read from disk, where they depend on the umask
	uid  int
}

func (f file) permissions() fs.FileMode { return cmp.Or(f.mode, 0o644) }

// filesOf returns all files below a directory, sorted.
func filesOf(dir string) (list []file, err error) {
	root := os.DirFS(dir)
	err = fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(root, path)
		list = append(list, file{name: path, text: text})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	return list, nil
}

// under returns copies of the files with a prefix before each name.
func under(prefix string, files []file) []file {
	files = slices.Clone(files)
	for i := range files {
		files[i].name = prefix + files[i].name
	}
	return files
}

func (r *release) tar(files []file) ([]byte, error) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, f := range files {
		err := w.WriteHeader(&tar.Header{Name: f.name, Mode: int64(f.permissions()), Size: int64(len(f.text)),
			ModTime: r.at, Uid: f.uid, Gid: f.uid})
		if err == nil {
			_, err = w.Write(f.text)
		}
		if err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return b.Bytes(), err
}

func (r *release) tarGzip(files []file) ([]byte, error) {
	text, err := r.tar(files)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err = w.Write(text)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}

func (r *release) zip(files []file) ([]byte, error) {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: r.at}
		header.SetMode(f.permissions())
		w, err := archive.CreateHeader(header)
		if err == nil {
			_, err = w.Write(f.text)
		}
		if err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return b.Bytes(), err
}
