package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// module loads packages on demand. It only parses them, so it works even while they do not compile.
type module struct {
	root     string
	packages map[string]*pkg // by directory
}

type pkg struct {
	name  string
	files []*file
}

type file struct {
	name    string
	syntax  *ast.File
	imports map[string]string // path by name
	pkg     *pkg
}

// field is a field of a struct, or of a struct that it embeds.
type field struct {
	name, typ string
	message   bool // the struct is a generated protobuf message
}

func (m *module) load(dir string) (*pkg, error) {
	if p := m.packages[dir]; p != nil {
		return p, nil
	}
	p := &pkg{}
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") || filepath.Base(name) == output {
			continue
		}
		f := &file{name: name, imports: map[string]string{}, pkg: p}
		const mode = parser.ParseComments | parser.SkipObjectResolution
		if f.syntax, err = parser.ParseFile(token.NewFileSet(), name, nil, mode); err != nil {
			return nil, err
		}
		for _, s := range f.syntax.Imports {
			in, _ := strconv.Unquote(s.Path.Value)
			as := path.Base(in)
			if s.Name != nil {
				as = s.Name.Name
			}
			f.imports[as] = in
		}
		p.name, p.files = f.syntax.Name.Name, append(p.files, f)
	}
	m.packages[dir] = p
	return p, nil
}

// fields returns the fields of the struct that name refers to in f.
func (m *module) fields(f *file, name string) ([]field, error) {
	p := f.pkg
	if in, rest, ok := strings.Cut(name, "."); ok {
		dir := m.dir(f.imports[in])
		if dir == "" {
			return nil, fmt.Errorf("%s: no struct of this module", name)
		}
		var err error
		if p, err = m.load(dir); err != nil {
			return nil, err
		}
		name = rest
	}
	for _, f := range p.files {
		for _, d := range f.syntax.Decls {
			g, ok := d.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, s := range g.Specs {
				if t, ok := s.(*ast.TypeSpec); ok && t.Name.Name == name {
					if s, ok := t.Type.(*ast.StructType); ok {
						return m.flat(f, s)
					}
				}
			}
		}
	}
	return nil, fmt.Errorf("%s: no struct of package %s", name, p.name)
}

func (m *module) flat(f *file, s *ast.StructType) (all []field, err error) {
	for _, x := range s.Fields.List {
		typ := types.ExprString(x.Type)
		if len(x.Names) == 0 {
			embedded, err := m.fields(f, typ)
			if err != nil {
				return nil, err
			}
			all = append(all, embedded...)
		}
		if local.MatchString(typ) { // qualify local types, which differ from other packages' types of that name
			typ = f.pkg.name + ": " + typ
		}
		for _, n := range x.Names {
			if n.IsExported() {
				all = append(all, field{n.Name, typ, strings.HasSuffix(f.name, ".pb.go")})
			}
		}
	}
	return all, nil
}

var local = regexp.MustCompile(`(^|[^.\w])[A-Z]`)
