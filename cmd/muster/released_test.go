package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
)

// names is what programs, scripts and people can hold on to, one name a line.
type names map[string]bool

func (n names) add(format string, args ...any) { n[fmt.Sprintf(format, args...)] = true }

// A program written for the release finds all that it used: testdata/released.txt lists it. New things are fine, but
// for a field that a known call did not demand. To add what a later release brought, print offered in a checkout of
// that release.
func TestReleasedNamesStay(t *testing.T) {
	text, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	was, is := names{}, offered(t)
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			was[line] = true
		}
	}
	for _, line := range slices.Sorted(maps.Keys(was)) {
		if !is[line] && !strings.Contains(line, " demands ") {
			t.Errorf("gone or changed since the release: %s", line)
		}
	}
	for _, line := range slices.Sorted(maps.Keys(is)) {
		call, field, demand := strings.Cut(line, " demands ")
		if within := strings.LastIndex(field, "."); within >= 0 {
			call += " takes " + field[:within] + " object"
		}
		if demand && was[call] && !was[line] {
			t.Errorf("was not demanded by the release: %s", line)
		}
	}
}

func offered(t *testing.T) names {
	n := names{}
	n.addGo(t, "../../clients/go/*.go")
	n.addGo(t, "../../clients/wire/errors.go") // the Go client's errors hold these codes
	n.addGo(t, "../../clients/wire/close.go")
	n.addJS(t, "../../clients/js/muster.d.ts")
	n.addHTTP(t, "testdata/openapi.json") // which TestOpenAPIGolden keeps the same as the server's
	n.addCommand(newRoot())
	for _, c := range wire.Codes() {
		n.add("error %d %s http=%d retryable=%v", c.Code, c.Name, c.HTTP, c.Retryable)
	}
	for _, c := range wire.CloseCodes() {
		n.add("close %d %s reconnect=%v", c.Code, c.Reason, c.Code.Reconnect())
	}
	n.addMessages(wire.File_clients_wire_muster_proto.Messages())
	return n
}

// addGo adds what the files declare for other packages.
func (n names) addGo(t *testing.T, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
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

var (
	jsExport = regexp.MustCompile(`^export \{ (.*) \};`)
	jsType   = regexp.MustCompile(
		`^(?:declare |export )?(class|function|interface|type) (\w+)(?:.* (?:extends|=) wire\.(\w+))?`)
	jsMember = regexp.MustCompile(`^    (readonly |get )?(\w+)(\??:|\(|<)`)
)

// addJS reads the types of the browser client by their layout: members are indented by four blanks.
func (n names) addJS(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	members, kinds, bases, exported := map[string][]string{}, map[string]string{}, map[string]string{}, []string{}
	name := ""
	for line := range strings.Lines(string(text)) {
		if m := jsExport.FindStringSubmatch(line); m != nil {
			exported = append(exported, strings.Split(m[1], ", ")...)
		} else if m := jsType.FindStringSubmatch(line); m != nil {
			name = m[2]
			kinds[name] = cmp.Or(kinds[name], m[1])
			bases[name] = cmp.Or(bases[name], m[3])
		} else if m := jsMember.FindStringSubmatch(line); m != nil {
			if kinds[name] == "class" && m[1] == "" && !strings.HasSuffix(m[3], ":") {
				m[2] += "()"
			}
			members[name] = append(members[name], m[2])
		}
	}
	for _, name := range exported {
		n.add("js %s %s", kinds[name], name)
	}
	what := map[string]string{"MusterOptions": "Muster option ", "MusterEvents": "event "}
	for name, list := range members {
		for _, member := range slices.Concat(list, members[bases[name]]) {
			n.add("js %s%s", cmp.Or(what[name], name+"."), member)
		}
	}
}

type schema struct {
	Ref        string `json:"$ref"`
	Type       any
	Enum       []any
	Required   []string
	Properties map[string]*schema
	Items      *schema
	AnyOf      []*schema
}

type content struct {
	Required bool
	Content  map[string]struct{ Schema *schema }
}

type openAPI struct {
	Components struct{ Schemas map[string]*schema }
	Paths      map[string]map[string]struct {
		Parameters []struct {
			In, Name string
			Required bool
			Schema   *schema
		}
		RequestBody content
		Responses   map[string]content
	}
}

var inBraces = regexp.MustCompile(`\{\w+\}`)

func (n names) addHTTP(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	var doc openAPI
	if err == nil {
		err = json.Unmarshal(text, &doc)
	}
	if err != nil {
		t.Fatal(err)
	}
	for path, calls := range doc.Paths {
		for method, o := range calls {
			call := "http " + strings.ToUpper(method) + " " + inBraces.ReplaceAllString(path, "{}")
			n.add("%s", call)
			for _, p := range o.Parameters {
				if p.In == "path" {
					continue
				}
				n.addSchema(&doc, call+" takes", p.In+" "+p.Name, p.Schema)
				if p.Required {
					n.add("%s demands %s %s", call, p.In, p.Name)
				}
			}
			if o.RequestBody.Required {
				n.add("%s demands a body", call)
			}
			for _, c := range o.RequestBody.Content {
				n.addSchema(&doc, call+" takes", "", c.Schema)
			}
			for status, r := range o.Responses {
				for kind, c := range r.Content {
					n.add("%s gives %s %s", call, status, kind)
					if status != "default" { // errors have one form
						n.addSchema(&doc, call+" gives", "", c.Schema)
					}
				}
			}
		}
	}
	n.addSchema(&doc, "http error", "", doc.Components.Schemas["Error"])
}

// addSchema adds the fields at and below a place in a body.
func (n names) addSchema(doc *openAPI, call, at string, s *schema) {
	if s == nil || strings.Count(at, ".") > 6 {
		return
	}
	if s.Ref != "" {
		s = doc.Components.Schemas[s.Ref[strings.LastIndex(s.Ref, "/")+1:]]
	}
	if at != "" {
		if len(s.AnyOf) == 0 {
			n.add("%s %s %v", call, at, cmp.Or(s.Type, "any"))
		}
		for _, v := range s.Enum {
			n.add("%s %s=%v", call, at, v)
		}
	}
	for _, one := range s.AnyOf {
		n.addSchema(doc, call, at, one)
	}
	if s.Items != nil {
		n.addSchema(doc, call, at+"[]", s.Items)
	}
	if at != "" {
		at += "."
	}
	for name, p := range s.Properties {
		n.addSchema(doc, call, at+name, p)
		if taker, ok := strings.CutSuffix(call, " takes"); ok && slices.Contains(s.Required, name) {
			n.add("%s demands %s", taker, at+name)
		}
	}
}

// addCommand adds a command and those below it. Each flag of serve is also a key of the YAML file and a variable of the
// environment.
func (n names) addCommand(c *cobra.Command) {
	n.add("command %s", c.CommandPath())
	c.Flags().VisitAll(func(f *pflag.Flag) {
		flag := "command " + c.CommandPath() + " --" + f.Name
		kind, _ := pflag.UnquoteUsage(f)
		n.add("%s %s", flag, cmp.Or(kind, "bool"))
		def := strings.Trim(f.DefValue, "[]")
		if d, err := time.ParseDuration(def); err == nil && kind == "duration" {
			def = d.String()
		}
		if def != "" {
			n.add("%s default %s", flag, def)
		}
	})
	for _, sub := range c.Commands() {
		n.addCommand(sub)
	}
}

// addMessages adds the fields of the protocol's messages, with the numbers and types that they have as protobuf.
func (n names) addMessages(list protoreflect.MessageDescriptors) {
	for i := range list.Len() {
		m := list.Get(i)
		for j := range m.Fields().Len() {
			f := m.Fields().Get(j)
			line := fmt.Sprintf("message %s.%s %d %s", m.FullName(), f.Name(), f.Number(), f.Kind())
			if f.IsList() {
				line += " list"
			}
			n.add("%s", line)
		}
		n.addMessages(m.Messages())
	}
}
