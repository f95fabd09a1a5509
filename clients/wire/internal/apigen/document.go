package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"muster/clients/wire"
)

// What the document does not say in a form for programs.
var (
	// unrepeatable operations would be done twice.
	unrepeatable = []string{"cast"}
	// wrapped operations have a method that is written by hand around the generated one.
	wrapped = []string{"publish"}
	// zeroCounts is x-zero-counts for fields that are not of the protocol.
	zeroCounts = []string{"SetClaimRequest.priority"}
)

type schema struct {
	Ref                string `json:"$ref"`
	Title, Description string
	Type               kind
	Enum               []any
	Items              *schema
	Properties         map[string]*schema
	Required           []string
	Additional         json.RawMessage `json:"additionalProperties"`
	ZeroCounts         bool            `json:"x-zero-counts"`
}

// kind is the type of a schema; that it may be null is left out.
type kind string

func (k *kind) UnmarshalJSON(text []byte) error {
	var list []string
	if json.Unmarshal(text, &list) == nil && len(list) > 0 {
		*k = kind(list[0])
		return nil
	}
	return json.Unmarshal(text, (*string)(k))
}

type content struct {
	Content map[string]struct{ Schema *schema }
}

func (c content) json() *schema { return c.Content["application/json"].Schema }

type described struct {
	OperationID, Summary, Description string
	Parameters                        []struct {
		Name, In, Description string
		Required              bool
		Schema                *schema
	}
	RequestBody content
	Responses   map[string]content
}

// api is the document as both languages need it.
type api struct {
	components map[string]*schema
	operations []*operation
	objects    map[string]*object
}

type operation struct {
	name, doc, method, path string
	args                    []field // in the path, in its order
	request                 *object // query and body; nil: it has neither
	answer                  *value  // nil: it says nothing
	body, stream            bool    // it sends JSON; its answer is none
	asUser, id              bool    // it may be made in a user's name; a client id makes it happen once
	queryID                 bool    // it takes a client_id in the query
	once, wrapped           bool
}

type object struct {
	name, doc string
	fields    []field
	answered  bool // it is a part of some answer
}

type field struct {
	name, doc                   string
	value                       *value
	required, query, zeroCounts bool
}

// value is a type: one of JSON's, a map, or "" for any.
type value struct {
	kind  kind
	name  string // of an object
	of    *value // of an array or a map
	words []string
}

func sorted[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

func read(text []byte) (*api, error) {
	var doc struct {
		Paths      map[string]map[string]described
		Components struct{ Schemas map[string]*schema }
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	a := &api{components: doc.Components.Schemas, objects: map[string]*object{}}
	for _, path := range sorted(doc.Paths) {
		for _, method := range sorted(doc.Paths[path]) {
			d := doc.Paths[path][method]
			if _, binary := d.RequestBody.Content["application/octet-stream"]; binary {
				continue // only the CLI can build such a body
			}
			if d.RequestBody.Content != nil && a.resolve(d.RequestBody.json()).Type != "object" {
				return nil, fmt.Errorf("%s: its body is no JSON object", d.OperationID)
			}
			a.operations = append(a.operations, a.operation(strings.ToUpper(method), path, d))
		}
	}
	return a, nil
}

var placeholder = regexp.MustCompile(`(\w+)/\{(\w+)\}`)

func (a *api) operation(method, path string, d described) *operation {
	o := &operation{
		name: pascal(d.OperationID), doc: sentences(d.Summary, d.Description), method: method, path: path,
		once: slices.Contains(unrepeatable, d.OperationID), wrapped: slices.Contains(wrapped, d.OperationID),
	}
	request := &object{name: o.name + "Request", doc: o.name + "Request holds the parameters of " + o.name + "."}
	inPath := map[string]*value{}
	for _, p := range d.Parameters {
		switch v := a.value(p.Schema, "", false); {
		case p.In == "path":
			inPath[p.Name] = v
		case p.Name == "user" && strings.HasPrefix(p.Description, "The user to act as"):
			o.asUser = true
		case p.Name == "client_id": // an option, so that an operation without other fields needs no request
			o.queryID = true
		case p.In == "query" && p.Name != "app":
			f := field{name: p.Name, doc: p.Description, value: v, required: p.Required, query: true}
			request.fields = append(request.fields, f)
		}
	}
	for _, m := range placeholder.FindAllStringSubmatch(path, -1) {
		arg := field{name: m[2], value: inPath[m[2]]}
		if arg.name == "id" {
			arg.name = strings.TrimSuffix(m[1], "s") // users/{id} is a user
		}
		o.args = append(o.args, arg)
	}
	if o.body = d.RequestBody.Content != nil; o.body {
		body := a.resolve(d.RequestBody.json())
		request.fields = append(request.fields, a.fields(body, request.name, false)...)
	}
	o.id = wire.SpecOfOperation(d.OperationID).Deduplicates()
	if o.body || len(request.fields) > 0 {
		o.request, a.objects[request.name] = request, request
	}
	switch ok := d.Responses["200"]; {
	case ok.json() == nil:
		o.stream = ok.Content != nil
	case !strings.HasSuffix(ok.json().Ref, "/Empty"):
		o.answer = a.value(ok.json(), o.name+"Reply", true)
	}
	return o
}

const references, ofProtocol = "#/components/schemas/", "muster.v1."

func (a *api) resolve(s *schema) *schema {
	switch {
	case s == nil:
		return &schema{}
	case s.Ref != "":
		return a.components[strings.TrimPrefix(s.Ref, references)]
	}
	return s
}

// nameOf is what the type of a schema is called; "": it has no name of its own.
func (a *api) nameOf(s *schema) string {
	name := strings.TrimPrefix(s.Ref, references)
	if s.Title != "" {
		name = ofProtocol + s.Title
	}
	short, prefixed := strings.CutPrefix(name, ofProtocol)
	if prefixed && short != "Error" && a.components[short] != nil {
		return "Wire" + short
	}
	return short
}

// value reads a type, and notes the objects in it. One without a name gets that of its place.
func (a *api) value(s *schema, place string, answered bool) *value {
	if name := a.nameOf(s); name != "" {
		place = name
	}
	s = a.resolve(s)
	v, values := &value{kind: s.Type}, &schema{}
	switch {
	case s.Type == "array":
		v.of = a.value(s.Items, place+"Item", answered)
	case s.Type == "string":
		for _, word := range s.Enum {
			v.words = append(v.words, fmt.Sprint(word))
		}
	case s.Type != "object":
	case len(s.Properties) > 0:
		v.name = place
		if known := a.objects[place]; place != "Error" && (known == nil || answered && !known.answered) {
			o := &object{name: place, answered: answered}
			if s.Title == "" { // else it is about the field
				o.doc = s.Description
			}
			a.objects[place] = o
			o.fields = a.fields(s, place, answered)
		}
	case json.Unmarshal(s.Additional, values) == nil:
		v.kind, v.of = "map", a.value(values, place+"Value", answered)
	default:
		v.kind = ""
	}
	return v
}

func (a *api) fields(s *schema, of string, answered bool) (list []field) {
	for _, name := range sorted(s.Properties) {
		p := s.Properties[name]
		list = append(list, field{
			name: name, doc: p.Description, value: a.value(p, of+pascal(name), answered),
			required:   slices.Contains(s.Required, name),
			zeroCounts: p.ZeroCounts || slices.Contains(zeroCounts, of+"."+name),
		})
	}
	return list
}
