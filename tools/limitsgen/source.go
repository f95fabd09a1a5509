package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"muster/internal/config"
)

// packages maps the names that the template uses to directories.
var packages = map[string]string{
	"actions": "edge/actions", "admission": "edge/admission", "api": "edge/api", "bots": "actors/bots",
	"chat": "actors/chat", "conn": "edge/transport/conn", "conversations": "actors/conversations",
	"directory": "actors/directory", "directoryhost": "actors/internal/directoryhost", "edge": "edge",
	"edgechat": "edge/feature/chat", "hub": "edge/hub", "link": "actors/link", "lobby": "actors/lobby",
	"match": "actors/match", "matchsearch": "actors/match/search", "members": "edge/feature/members",
	"occupancy": "actors/occupancy", "presence": "actors/presence", "query": "actors/directory/query",
	"quota": "actors/quota", "request": "edge/request", "roomhost": "actors/internal/roomhost",
	"pipeline": "edge/pipeline", "schema": "actors/chat/schema", "search": "actors/chat/search",
	"seating": "actors/lobby/seating", "session": "edge/session", "shard": "actors/shard",
	"threads": "actors/chat/threads", "webpush": "node/push/web", "wire": "clients/wire",
	"largebody": "edge/largebody",
}

var (
	setting = regexp.MustCompile("`name:\"([a-z-]+)\"[^`]* default:\"([^\"]*)\"")
	// reference matches a setting or a name in an expression, but not the exponent of a number.
	reference = regexp.MustCompile(`--[a-z-]+|\b[A-Za-z_][\w.]*`)
	timeUnits = map[string]string{
		"time.Nanosecond": "1ns", "time.Millisecond": "1ms", "time.Second": "1s",
		"time.Minute": "1m", "time.Hour": "1h",
	}
)

// source finds numbers in the repository's Go files.
type source struct {
	root     fs.FS
	defaults map[string]string              // by the setting's name
	decls    map[string]map[string]ast.Node // by directory and name; a constant or variable is its value
}

func openSource(root string) (*source, error) {
	s := &source{root: os.DirFS(root), defaults: map[string]string{}, decls: map[string]map[string]ast.Node{}}
	for _, pattern := range []string{"actors/*/*.go", "edge/*.go", "node/*.go"} {
		err := s.readFiles(pattern, func(_ string, text []byte) error {
			for _, m := range setting.FindAllSubmatch(text, -1) {
				s.defaults[string(m[1])] = string(m[2])
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// readFiles visits the hand-written files that match a pattern, except for tests.
func (s *source) readFiles(pattern string, visit func(name string, text []byte) error) error {
	names, err := fs.Glob(s.root, pattern)
	for _, name := range names {
		if strings.Count(path.Base(name), ".") > 1 || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(s.root, name)
		if err == nil {
			err = visit(name, text)
		}
		if err != nil {
			return err
		}
	}
	return err
}

// declarations returns the top-level declarations of a package.
func (s *source) declarations(dir string) (map[string]ast.Node, error) {
	if s.decls[dir] != nil {
		return s.decls[dir], nil
	}
	all := map[string]ast.Node{}
	s.decls[dir] = all
	return all, s.readFiles(dir+"/*.go", func(name string, text []byte) error {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.File, *ast.GenDecl:
				return true
			case *ast.FuncDecl:
				all[n.Name.Name] = n
			case *ast.TypeSpec:
				all[n.Name.Name] = n
			case *ast.ValueSpec:
				for i, value := range n.Values {
					all[n.Names[i].Name] = value
				}
			}
			return false
		})
		return nil
	})
}

// evaluate returns the value of an expression of the template.
func (s *source) evaluate(expression string) (int64, error) { return s.evaluateIn("", expression) }

// evaluateIn returns the value of an expression whose unqualified names belong to the package pkg.
func (s *source) evaluateIn(pkg, expression string) (n int64, err error) {
	numbers := reference.ReplaceAllStringFunc(expression, func(name string) string {
		if err == nil {
			n, err = s.lookUp(pkg, name)
		}
		return strconv.FormatInt(n, 10)
	})
	if err != nil {
		return 0, err
	}
	result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, numbers)
	if err != nil {
		return 0, err
	}
	value := constant.ToInt(result.Value)
	if value.Kind() != constant.Int {
		return 0, fmt.Errorf("%s is not an integer", expression)
	}
	n, _ = constant.Int64Val(value)
	return n, nil
}

// lookUp returns the value of one name. The package's comment lists its forms.
func (s *source) lookUp(pkg, name string) (int64, error) {
	if flag, ok := strings.CutPrefix(name, "--"); ok {
		return parseValue(s.defaults[flag])
	}
	if unit, ok := timeUnits[name]; ok {
		return parseValue(unit)
	}
	parts := strings.Split(name, ".")
	if len(parts) > 1 {
		pkg, parts = parts[0], parts[1:]
	}
	if packages[pkg] == "" {
		return 0, fmt.Errorf("%s: add the package to packages in source.go", name)
	}
	decls, err := s.declarations(packages[pkg])
	if err != nil {
		return 0, err
	}
	node := decls[parts[0]]
	if node != nil && len(parts) > 1 {
		node = findField(node, parts[1], strings.Join(parts[2:], "."))
	}
	value, ok := node.(ast.Expr)
	if !ok {
		return 0, fmt.Errorf("%s has no %s", packages[pkg], strings.Join(parts, "."))
	}
	if text, err := strconv.Unquote(types.ExprString(value)); err == nil {
		return parseValue(text)
	}
	return s.evaluateIn(pkg, types.ExprString(value))
}

// findField returns the value that a declaration gives to a field, or nil. detail is "", "min" or the key of a tag.
func findField(decl ast.Node, field, detail string) (found ast.Node) {
	isField := func(e ast.Expr) bool { return strings.HasSuffix("."+types.ExprString(e), "."+field) }
	ast.Inspect(decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			if isField(n.Key) {
				found = n.Value
			}
		case *ast.CallExpr:
			if last := len(n.Args) - 1; last > 0 && isField(n.Args[0]) && detail == "min" {
				found = n.Args[last-1]
			} else if last > 0 && isField(n.Args[0]) {
				found = n.Args[last]
			}
		case *ast.Field:
			if len(n.Names) == 1 && isField(n.Names[0]) && n.Tag != nil {
				text := reflect.StructTag(strings.Trim(n.Tag.Value, "`")).Get(detail)
				found = &ast.BasicLit{Kind: token.STRING, Value: strconv.Quote(text)}
			}
		}
		return found == nil
	})
	return found
}

// parseValue parses an integer, a duration or a size.
func parseValue(text string) (int64, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	if d, err := time.ParseDuration(text); err == nil {
		return int64(d), nil
	}
	size, err := config.ParseSize(text)
	return int64(size), err
}
