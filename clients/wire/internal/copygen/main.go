// Command copygen writes the copies between structs that say the same in two places, such as the core's claim and the
// one on the line. The comment
//
//	//copy:fields link.Claim from presence.Claim
//	//copy:without Durable: all that is said here is
//
// at a function claimOut puts copyClaimOut into copies.go of its package, which copies each field that has one name and
// type in both structs. The function calls it and does the rest: it has to set or read every other field itself, unless
// a line says why there is none on the other side. So a field that was added in one place only is an error here, and in
// the test of this package. With "of" for "from" the second struct may have more.
package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// output is the file that each package has its copies in.
const output = "copies.go"

func main() {
	log.SetFlags(0)
	files, err := generate(".")
	if err != nil {
		log.Fatal("copygen: ", err)
	}
	for name, text := range files {
		if err := os.WriteFile(name, text, 0o644); err != nil {
			log.Fatal("copygen: ", err)
		}
	}
}

// generate returns what the files of copies of a module have to be.
func generate(root string) (map[string][]byte, error) {
	m := &module{root: root, packages: map[string]*pkg{}}
	dirs := map[string]bool{}
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			if name != root &&
				(strings.HasPrefix(d.Name(), ".") || d.Name() == "testdata" || d.Name() == "node_modules") {
				return filepath.SkipDir
			}
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			text, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			if strings.Contains(string(text), "\n"+directive) {
				dirs[filepath.Dir(name)] = true
			}
		}
		return nil
	})
	if err == nil && len(dirs) == 0 {
		err = fmt.Errorf("no function below %s says %s", root, directive)
	}
	files, wrong := map[string][]byte{}, []error{err}
	for _, dir := range slices.Sorted(maps.Keys(dirs)) {
		text, err := m.write(dir)
		files[filepath.Join(dir, output)], wrong = text, append(wrong, err)
	}
	return files, errors.Join(wrong...)
}
