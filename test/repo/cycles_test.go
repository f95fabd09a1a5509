package repo

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	scriptFile = regexp.MustCompile(`\.([cm]?[jt]s|[jt]sx)$`)
	// relativeImport matches static, dynamic, type-only and JSDoc imports, re-exports and require calls.
	relativeImport = regexp.MustCompile(`\b(?:from|import|require)\s*\(?\s*["'](\.\.?/[^"']*)["']`)
)

// TestNoScriptCycles forbids import cycles among the TypeScript and JavaScript sources. Imports of types count too.
func TestNoScriptCycles(t *testing.T) {
	graph := scriptImports(t)
	for _, entry := range []string{"clients/js/src/index.ts", "edge/console/src/main.tsx", "edge/demo/assets/demo.js"} {
		if len(graph[entry]) == 0 {
			t.Fatalf("found no imports in %s: the scan is broken", entry)
		}
	}
	visited := map[string]bool{}
	var visit func(file string, chain []string)
	visit = func(file string, chain []string) {
		if i := slices.Index(chain, file); i >= 0 {
			t.Errorf("import cycle: %s -> %s", strings.Join(chain[i:], " -> "), file)
		}
		if visited[file] {
			return
		}
		visited[file] = true
		for _, imported := range graph[file] {
			visit(imported, append(chain, file))
		}
	}
	for _, file := range slices.Sorted(maps.Keys(graph)) {
		visit(file, nil)
	}
}

// scriptImports maps each TypeScript and JavaScript source to the sources that it imports.
func scriptImports(t *testing.T) map[string][]string {
	graph := map[string][]string{}
	err := fs.WalkDir(os.DirFS("."), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && file != "." && (d.Name()[0] == '.' || slices.Contains(builtFolders, d.Name())):
			return fs.SkipDir
		case !d.IsDir() && scriptFile.MatchString(file):
			graph[file] = nil
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for file := range graph {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range relativeImport.FindAllSubmatch(text, -1) {
			target := path.Join(path.Dir(file), string(match[1]))
			stem := strings.TrimSuffix(target, ".js") // TypeScript imports x.ts as "./x.js" or "./x"
			for _, candidate := range []string{target, stem + ".ts", stem + ".tsx", stem + "/index.ts"} {
				if _, ok := graph[candidate]; ok && !slices.Contains(graph[file], candidate) {
					graph[file] = append(graph[file], candidate)
				}
			}
		}
	}
	return graph
}

var builtFolders = []string{"node_modules", "dist", "bin"}
