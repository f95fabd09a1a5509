package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"

	"muster/test/testkit"
)

// addGo adds what the files declare for other packages.
func (n names) addGo(t *testing.T, pattern string) {
	t.Helper()
	files, err := filepath.Glob(testkit.Path(pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s: %d files, %v", pattern, len(files), err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if f, ok := node.(*ast.FuncType); ok {
				forgetNames(f.Params)
				forgetNames(f.Results)
			}
			return true
		})
		for _, decl := range file.Decls {
			n.addDecl("go "+file.Name.Name+".", decl)
		}
	}
}

// forgetNames leaves the types of parameters: callers depend on nothing else.
func forgetNames(list *ast.FieldList) {
	if list == nil {
		return
	}
	var typesOnly []*ast.Field
	for _, f := range list.List {
		for range max(1, len(f.Names)) {
			typesOnly = append(typesOnly, &ast.Field{Type: f.Type})
		}
	}
	list.List = typesOnly
}

func (n names) addDecl(pkg string, decl ast.Decl) {
	if f, ok := decl.(*ast.FuncDecl); ok {
		of := ""
		if f.Recv != nil {
			receiver := types.ExprString(f.Recv.List[0].Type)
			if !ast.IsExported(strings.TrimLeft(receiver, "*")) {
				return
			}
			of = "(" + receiver + ")."
		}
		if f.Name.IsExported() {
			n.add("%s%s%s %s", pkg, of, f.Name.Name, types.ExprString(f.Type))
		}
		return
	}
	for _, spec := range decl.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			if spec.Name.IsExported() {
				n.addType(pkg+spec.Name.Name, spec)
			}
		case *ast.ValueSpec:
			for i, name := range spec.Names {
				if !name.IsExported() {
					continue
				}
				line := pkg + name.Name
				if spec.Type != nil {
					line += " " + types.ExprString(spec.Type)
				}
				if decl.(*ast.GenDecl).Tok == token.CONST && i < len(spec.Values) {
					line += " = " + types.ExprString(spec.Values[i])
				}
				n.add("%s", line)
			}
		}
	}
}

// addType adds a type; a struct may get more fields, an interface that others implement no more methods.
func (n names) addType(name string, spec *ast.TypeSpec) {
	s, ok := spec.Type.(*ast.StructType)
	if !ok {
		n.add("%s type %s", name, types.ExprString(spec.Type))
		return
	}
	n.add("%s struct", name)
	for _, f := range s.Fields.List {
		for _, field := range f.Names {
			if field.IsExported() {
				n.add("%s.%s %s", name, field.Name, types.ExprString(f.Type))
			}
		}
		if len(f.Names) == 0 {
			n.add("%s embeds %s", name, types.ExprString(f.Type))
		}
	}
}
