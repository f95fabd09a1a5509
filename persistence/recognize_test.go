package persistence

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// tree returns the contents of all files under dir by path. Directories end in a slash.
func tree(t *testing.T, fs vfs.FS, dir string) map[string]string {
	t.Helper()
	names, err := fs.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{dir + "/": ""}
	for _, name := range names {
		path := fs.PathJoin(dir, name)
		if info, err := fs.Stat(path); err != nil {
			t.Fatal(err)
		} else if info.IsDir() {
			maps.Copy(files, tree(t, fs, path))
		} else {
			files[path] = string(readFile(t, fs, path))
		}
	}
	return files
}

// plant is the reverse of tree.
func plant(t *testing.T, files map[string]string) vfs.FS {
	t.Helper()
	fs := vfs.NewMem()
	for path, text := range files {
		if err := fs.MkdirAll(path[:strings.LastIndex(path, "/")], 0o750); err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(path, "/") {
			write(t, fs, path, text)
		}
	}
	return fs
}

// usedDirectory returns the files of a closed store with data in its log and, if tables is set, in two tables.
func usedDirectory(t *testing.T, tables bool) (files map[string]string, want model, backedUp []byte) {
	t.Helper()
	fs := vfs.NewMem()
	for group := range uint32(3) {
		s, err := Open("data", small(fs)) // turns the previous log into a table
		if err != nil {
			t.Fatal(err)
		}
		want, backedUp = seeded(t, s, group+1, 50, 5), backup(t, s)
		if err := errors.Join(s.RecordStart(uint64(group)+1), s.Close()); err != nil {
			t.Fatal(err)
		}
		if !tables {
			break
		}
	}
	return tree(t, fs, "data"), want, backedUp
}

// expectRefused checks that every way to use the directory fails, names it, and leaves it unchanged.
func expectRefused(t *testing.T, files map[string]string, backedUp []byte) {
	t.Helper()
	fs := plant(t, files)
	before := tree(t, fs, "data")
	existing := Options{FS: fs, Logger: silent, Ballast: -1}
	for name, use := range map[string]func() (io.Closer, error){
		"a standalone server":                func() (io.Closer, error) { return Open("data", small(fs)) },
		"a cluster member or unsafe-recover": func() (io.Closer, error) { return Open("data", existing) },
		"inspect":                            func() (io.Closer, error) { return Inspect("data", existing) },
		"restore": func() (io.Closer, error) {
			_, err := Restore("data", bytes.NewReader(backedUp), existing)
			return io.NopCloser(nil), err
		},
	} {
		switch opened, err := use(); {
		case err == nil:
			_ = opened.Close()
			t.Errorf("%s accepted the directory", name)
		case errors.Is(err, ErrNotInitialized), errors.Is(err, ErrFailed), !strings.Contains(err.Error(), "data"):
			t.Errorf("%s: %v", name, err) // after ErrNotInitialized, a cluster member joins as a new node
		}
		if after := tree(t, fs, "data"); !maps.Equal(before, after) {
			t.Fatalf("%s changed the directory from %q to %q", name,
				slices.Sorted(maps.Keys(before)), slices.Sorted(maps.Keys(after)))
		}
	}
}

func without(files map[string]string, pattern string) map[string]string {
	rest, drop := maps.Clone(files), regexp.MustCompile(pattern)
	maps.DeleteFunc(rest, func(path, _ string) bool { return drop.MatchString(path) })
	return rest
}

func TestIncompleteCopy(t *testing.T) {
	dispensable := regexp.MustCompile(`/(LOCK|OPTIONS-\d+|ballast|marks|staged/)$`)
	for _, tables := range []bool{false, true} {
		files, want, backedUp := usedDirectory(t, tables)
		var current string // Pebble keeps the previous manifest, too
		for path := range files {
			if strings.Contains(path, "/MANIFEST-") {
				current = max(current, path)
			}
		}
		for path := range without(files, `^data/$`) {
			t.Run(path, func(t *testing.T) {
				rest := without(files, "^"+regexp.QuoteMeta(path))
				if dispensable.MatchString(path) || strings.Contains(path, "/MANIFEST-") && path != current {
					s, err := Open("data", small(plant(t, rest)))
					if err != nil {
						t.Fatal(err)
					}
					defer s.Close()
					compare(t, s, want, "opening")
					return
				}
				expectRefused(t, rest, backedUp)
				for _, also := range []string{`/FORMAT$`, `/synced$`, `/LOCK$`, `\.log$`} {
					expectRefused(t, without(rest, also), backedUp)
				}
				if strings.HasSuffix(path, ".sst") {
					rest[path] = files[path][:len(files[path])/2]
					expectRefused(t, rest, backedUp)
					delete(rest, path)
					rest["data/"+creatingFile] = "" // does not permit starting over
					expectRefused(t, rest, backedUp)
				}
			})
		}
	}
}

func TestForeignFiles(t *testing.T) {
	files, _, backedUp := usedDirectory(t, false)
	for _, path := range []string{"data/notes.txt", "data/staged/photo.jpg", "data/pebble/000007.sst", "data/n1/"} {
		expectRefused(t, map[string]string{path: "text"}, backedUp)
		refusedOpen(t, "data", small(plant(t, map[string]string{path: ""})), ErrUnrecognized)
	}
	files["data/notes.txt"] = "beside a complete store"
	volume := map[string]string{"data/lost+found/": "", "data/.snapshot/": "", "data/birth": "{}"}
	for _, accepted := range []map[string]string{files, volume} {
		openOn(t, plant(t, accepted), "data").Close()
	}
}

func TestEveryCodeIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/operations/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for path, source := range tree(t, vfs.Default, ".") {
		if !strings.HasSuffix(path, ".go") {
			continue
		}
		for _, m := range regexp.MustCompile(`\bCode = "(\w+)"`).FindAllStringSubmatch(source, -1) {
			found++
			if !regexp.MustCompile("(?m)^\\|[^|]*`" + m[1] + "`[^|]*\\|[^|]+\\|[^|]+\\|$").Match(page) {
				t.Errorf("%s has no row with a cause and a fix in troubleshooting.md", m[1])
			}
		}
	}
	if found < 19 {
		t.Errorf("found only %d codes", found)
	}
}
