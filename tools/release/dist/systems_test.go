package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"
)

// listedPackage is a part of the output of "go list -json".
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Module          struct{ Main bool }

	checked map[string]*types.Package
}

func (p listedPackage) Import(path string) (*types.Package, error) {
	if vendored, ok := p.ImportMap[path]; ok {
		path = vendored
	}
	return p.checked[path], nil
}

// A cross-compilation takes minutes, so this only type-checks Muster's code, against the declarations of its
// dependencies. "make cross" is the complete check.
func TestCodeTypeChecksForOtherSystems(t *testing.T) {
	positions, parsed := token.NewFileSet(), map[string]*ast.File{}
	for system, arch := range map[string]string{"darwin": "arm64", "windows": "amd64"} {
		list := must(output(root, goEnv(system, arch),
			"go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap,Module", "./cmd/muster"))
		checked := map[string]*types.Package{"unsafe": types.Unsafe}
		for decoder := json.NewDecoder(strings.NewReader(list)); decoder.More(); {
			p := listedPackage{checked: checked}
			must(0, decoder.Decode(&p))
			var files []*ast.File
			for _, name := range p.GoFiles {
				if name = filepath.Join(p.Dir, name); parsed[name] == nil {
					parsed[name] = must(parser.ParseFile(positions, name, nil, parser.SkipObjectResolution))
				}
				files = append(files, parsed[name])
			}
			config := types.Config{
				Importer: p, Sizes: types.SizesFor("gc", arch), IgnoreFuncBodies: !p.Module.Main,
				Error: func(err error) { t.Errorf("%s: %v", system, err) },
			}
			if checked[p.ImportPath] == nil {
				checked[p.ImportPath], _ = config.Check(p.ImportPath, positions, files, nil)
			}
		}
		if checked["muster/cmd/muster"] == nil {
			t.Errorf("%s: the command was not checked", system)
		}
	}
}
