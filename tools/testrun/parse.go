package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

// packageFile is the file whose package comment declares the defaults for a package's tests.
const packageFile = "main_test.go"

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

type test struct {
	name string
	declaration
	clock clock
}

type testPackage struct {
	tests       []test
	virtualTime bool // it uses testing/synctest
}

// parsePackage reads the tests in a directory. It ignores build tags, because a test binary ignores the names of tests
// that it lacks.
func parsePackage(dir fs.FS) (testPackage, error) {
	p := packageParser{dir: dir, positions: token.NewFileSet(), defaults: undeclared, calls: callGraph{}}
	names, err := fs.Glob(dir, "*_test.go")
	if err != nil {
		return testPackage{}, err
	}
	if i := slices.Index(names, packageFile); i > 0 {
		names[0], names[i] = names[i], names[0]
	}
	for _, name := range names {
		if err := p.parseFile(name); err != nil {
			return testPackage{}, err
		}
	}
	for i, t := range p.pkg.tests {
		p.pkg.tests[i].clock = p.calls.clockOf(t.name)
	}
	return p.pkg, nil
}

type packageParser struct {
	dir       fs.FS
	positions *token.FileSet
	defaults  declaration
	calls     callGraph
	pkg       testPackage
}

func (p *packageParser) parseFile(name string) error {
	source, err := fs.ReadFile(p.dir, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(p.positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	p.pkg.virtualTime = p.pkg.virtualTime || slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		return spec.Path.Value == `"testing/synctest"`
	})
	p.calls.add(file)
	applied := map[*ast.CommentGroup]bool{}
	if name == packageFile {
		applied[file.Doc] = true
		if err := p.applyDirectives(&p.defaults, file.Doc); err != nil {
			return err
		}
	}
	defaults := p.defaults
	if defaults.kind == pure && startsGoroutines(file) {
		defaults.kind = concurrent
	}
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Recv != nil || !testName.MatchString(f.Name.Name) || f.Name.Name == "TestMain" {
			continue
		}
		t := test{name: f.Name.Name, declaration: defaults}
		applied[f.Doc] = true
		if err := p.applyDirectives(&t.declaration, f.Doc); err != nil {
			return err
		}
		p.pkg.tests = append(p.pkg.tests, t)
	}
	for _, group := range file.Comments {
		if !applied[group] && slices.ContainsFunc(group.List, isDirective) {
			return fmt.Errorf("%s: a directive belongs above a test, or above the package clause of %s",
				p.positions.Position(group.Pos()), packageFile)
		}
	}
	return nil
}

func (p *packageParser) applyDirectives(d *declaration, doc *ast.CommentGroup) error {
	if doc == nil {
		return nil
	}
	for _, line := range doc.List {
		if !isDirective(line) {
			continue
		}
		if err := d.apply(strings.TrimPrefix(line.Text, directivePrefix)); err != nil {
			return fmt.Errorf("%s: %w", p.positions.Position(line.Pos()), err)
		}
	}
	return nil
}

func isDirective(line *ast.Comment) bool { return strings.HasPrefix(line.Text, directivePrefix) }

// startsGoroutines reports whether the file has a go statement, or calls a method like sync.WaitGroup.Go.
func startsGoroutines(file *ast.File) bool {
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.GoStmt:
			return true
		case *ast.SelectorExpr:
			if node.Sel.Name == "Go" {
				return true
			}
		}
	}
	return false
}
