// Dist packs what tree.sh has put into a folder for /usr: as a tarball, to be unpacked in /usr/local, as a deb, and as
// an image that docker, podman and skopeo load. Everything comes from that folder, and each time is that of the commit:
// the same source makes the same bytes. It also packs the C# client, for Unity and for NuGet.
package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: dist TREE ARCH OUT, or dist clients/csharp csharp OUT")
		os.Exit(2)
	}
	var made []string
	var err error
	if os.Args[2] == "csharp" {
		made, err = packClient(os.Args[1], os.Args[3])
	} else {
		made, err = pack(os.Args[1], os.Args[2], os.Args[3])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(made, "\n"))
}

// undated is the time of what has none.
var undated = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// release is what is packed.
type release struct {
	tree, arch string
	version    string
	at         time.Time
	files      []file
}

// file is one in an archive, or a folder if the name ends in a slash.
type file struct {
	name string
	mode int64
	text []byte
	uid  int
}

// pack writes all packages of a tree into a folder and returns their names.
func pack(tree, arch, out string) (made []string, err error) {
	r, err := read(tree, arch)
	if err != nil {
		return nil, err
	}
	return save(out, []product{
		{fmt.Sprintf("muster-%s-linux-%s.tar.gz", r.version, arch), r.tarball},
		{fmt.Sprintf("muster-%s-linux-%s.deb", r.version, arch), r.deb},
		{fmt.Sprintf("muster-%s-linux-%s.image.tar", r.version, arch), r.image},
	})
}

// product is a package, by the name of its file.
type product struct {
	name string
	make func() ([]byte, error)
}

func save(out string, products []product) (made []string, err error) {
	for _, p := range products {
		data, err := p.make()
		name := filepath.Join(out, p.name)
		if err = cmp.Or(err, os.MkdirAll(out, 0o755)); err == nil {
			err = os.WriteFile(name, data, 0o644)
		}
		if err != nil {
			return made, fmt.Errorf("%s: %w", p.name, err)
		}
		made = append(made, name)
	}
	return made, nil
}

// read takes the files of a tree, and what its program says of itself.
func read(tree, arch string) (*release, error) {
	version, err := os.ReadFile(filepath.Join(tree, "usr/share/doc/muster/VERSION"))
	if err != nil {
		return nil, err
	}
	r := &release{tree: tree, arch: arch, version: strings.TrimSpace(string(version)), at: undated}
	info, err := buildinfo.ReadFile(filepath.Join(tree, "usr/bin/muster"))
	if err != nil {
		return nil, err
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.time" {
			if r.at, err = time.Parse(time.RFC3339, s.Value); err != nil {
				return nil, err
			}
		}
		if s.Key == "GOARCH" && s.Value != arch {
			return nil, fmt.Errorf("the program is for %s", s.Value)
		}
	}
	r.files, err = filesOf(tree)
	return r, err
}

// filesOf are all below a folder, sorted.
func filesOf(dir string) (list []file, err error) {
	root := os.DirFS(dir)
	return list, fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err1 := d.Info()
		text, err2 := fs.ReadFile(root, path)
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		list = append(list, file{name: path, mode: int64(info.Mode().Perm()), text: text})
		return nil
	})
}

// archive is a tar of files that all have one time.
func archive(files []file, at time.Time) ([]byte, error) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, f := range files {
		err := w.WriteHeader(&tar.Header{Name: f.name, Mode: f.mode, Size: int64(len(f.text)), ModTime: at,
			Uid: f.uid, Gid: f.uid})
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

// tarball has everything in a folder of its own. Its unit starts the program in /usr/local.
func (r *release) tarball() ([]byte, error) {
	var files []file
	for _, f := range r.files {
		if strings.HasSuffix(f.name, ".service") {
			f.text = bytes.ReplaceAll(f.text, []byte("=/usr/bin/"), []byte("=/usr/local/bin/"))
		}
		f.name = fmt.Sprintf("muster-%s/%s", r.version, strings.TrimPrefix(f.name, "usr/"))
		files = append(files, f)
	}
	return compressed(files, r.at)
}

// compressed is an archive in gzip.
func compressed(files []file, at time.Time) ([]byte, error) {
	text, err := archive(files, at)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err = w.Write(text)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}
