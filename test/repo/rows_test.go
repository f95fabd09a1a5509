package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"muster/actors/inventory"
)

// rowOwners maps each package that defines key prefixes to the kinds of durable actor whose rows they identify. The
// empty kind stands for a user.
var rowOwners = map[string][]string{
	"actors/chat":                   {"lasting"},
	"actors/conversations":          {"conversations"},
	"actors/erasure":                {"erasure"},
	"actors/files":                  {"uploads", "lasting"},
	"actors/internal/directoryhost": {"listed", "quick"},
	"actors/internal/occupancyhost": {"channel"},
	"actors/kernel":                 {"lasting"},
	"actors/ledger":                 {"ledger"},
	"actors/lobby":                  {"lasting", "code"},
	"actors/match":                  {"queue", "seats"},
	"actors/notify":                 {"pushes", "token"},
	"actors/presence":               {""},
	"actors/quota":                  {"message-tallies"},
	"actors/reports":                {"reports"},
	"actors/row":                    {"grace"},
	"actors/turns":                  {"lasting", "games"},
}

// TestRowKinds finds every key prefix in the source, as a character constant or as the Kind of a row, and requires its
// declaration in package inventory.
func TestRowKinds(t *testing.T) {
	found := 0
	sourceFiles(t, func(file string) {
		if !strings.HasPrefix(file, "actors/") || strings.HasPrefix(file, "actors/inventory/") || generated(file) {
			return
		}
		for _, prefix := range keyPrefixes(t, file) {
			if found++; prefix != '-' && !isDeclared(path.Dir(file), prefix) { // rows with '-' are never stored
				t.Errorf("%s: declare how rows with the prefix %q are erased in actors/inventory/kinds.go, "+
					"and list a new kind of actor in rowOwners", file, prefix)
			}
		}
	})
	if found < 50 {
		t.Errorf("only %d key prefixes found: the search is broken", found)
	}
	for _, k := range inventory.Kinds {
		names := strings.Fields(k.Names)
		unnamed := func(field string) bool { return !slices.Contains(names, field) }
		switch {
		case k.Erasure == 0:
			t.Errorf("%s: Erasure is missing", k.Name)
		case k.Erasure&inventory.Anonymous != 0 && k.Names != "":
			t.Errorf("%s: an anonymous row names no user", k.Name)
		case k.Erasure&(inventory.WithOwner|inventory.Swept) != 0 && k.Names == "":
			t.Errorf("%s: Names is missing", k.Name)
		case slices.ContainsFunc(strings.Fields(k.Export), unnamed):
			t.Errorf("%s: Export must be a part of Names", k.Name)
		}
	}
}

func isDeclared(dir string, prefix byte) bool {
	owners := rowOwners[dir]
	for d := dir; owners == nil && d != "."; d = path.Dir(d) {
		owners = rowOwners[d]
	}
	return slices.ContainsFunc(inventory.Kinds, func(k *inventory.Kind) bool {
		if dir == "actors/row" && k.Place.Section == prefix {
			return true
		}
		return k.Place.Prefix == prefix && slices.Contains(owners, k.Place.Actor)
	})
}

func keyPrefixes(t *testing.T, file string) (prefixes []byte) {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	add := func(e ast.Expr) {
		if literal, ok := e.(*ast.BasicLit); ok && literal.Kind == token.CHAR {
			text, _ := strconv.Unquote(literal.Value)
			prefixes = append(prefixes, text[0])
		}
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for _, value := range n.Values {
				add(value)
			}
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok && key.Name == "Kind" {
				add(n.Value)
			}
		}
		return true
	})
	return prefixes
}
