// Command copygen generates the code that copies fields between two structs that hold the same data, such as a claim in
// an actor and in a message between nodes. Put directives like these on a function:
//
//	//copy:fields link.Claim from presence.Claim
//	//copy:without Durable: every claim in this message is durable
//
// For a function claimOut, copygen writes copyClaimOut to the package's copies.go. It copies each field that has the
// same name and type in both structs. claimOut calls it, and must itself set or read every other field, unless a
// copy:without line explains why the field has no counterpart. A field that is added to only one struct therefore fails
// both the generator and its test. With "of" instead of "from", the second struct can have extra fields.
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

// output is the name of the generated file in each package.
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

// generate returns the expected contents of all generated files in a module, by path.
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
