package shard

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"muster/actors/link"
	"muster/clients/wire"
)

// The shard treats a command by its declaration, or asks a host. It can name a command by its Go type, by its getter or
// by its name in the protocol.
func TestShardNamesNoCommand(t *testing.T) {
	names, getters := map[string]bool{}, map[string]bool{}
	command := reflect.TypeFor[*wire.Command]()
	fields := (&wire.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("method").Fields()
	for i := range fields.Len() {
		c := &wire.Command{}
		c.ProtoReflect().Mutable(fields.Get(i))
		field := reflect.TypeOf(c.Method).Elem().Field(0)
		if _, ok := command.MethodByName("Get" + field.Name); !ok {
			t.Fatal("no getter for", c.Name())
		}
		names[strconv.Quote(c.Name())], getters["Get"+field.Name] = true, true
		names["wire.Command_"+field.Name], names[field.Type.Elem().String()] = true, true
	}
	// Messages of package link have some of the same getters. Those count only if their receiver reads like a command.
	isAmbiguous := func(getter string) bool {
		for _, m := range []any{&link.Up{}, &link.Down{}, &link.Act{}, &link.Ask{}} {
			if _, ok := reflect.TypeOf(m).MethodByName(getter); ok {
				return true
			}
		}
		return false
	}
	files, _ := filepath.Glob("*.go")
	if len(files) == 0 {
		t.Fatal("found no source files")
	}
	positions := token.NewFileSet()
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(positions, file, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if _, isImport := n.(*ast.ImportSpec); isImport { // a package can have a command's name
				return false
			}
			e, ok := n.(ast.Expr)
			named := ok && names[types.ExprString(e)]
			if s, ok := n.(*ast.SelectorExpr); ok && getters[s.Sel.Name] {
				receiver := types.ExprString(s.X)
				named = !isAmbiguous(s.Sel.Name) || receiver == "c" || strings.HasSuffix(receiver, "Command") ||
					strings.HasSuffix(receiver, "Request()")
			}
			if named {
				t.Errorf("%v: %s names a command; declare the property in the schema, or let a host decide",
					positions.Position(n.Pos()), types.ExprString(e))
			}
			return true
		})
	}
}
