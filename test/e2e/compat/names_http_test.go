package compat

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"muster/test/testkit"
)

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
	var doc openAPI
	if err := json.Unmarshal([]byte(testkit.ReadFile(t, file)), &doc); err != nil {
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
