package main

import (
	"bytes"
	"fmt"
	"strings"
)

// The server omits a field that has its zero value. Go's structs restore those by themselves. The other languages need
// a table of the responses' shapes. A shape is "number", "boolean", "string", an object's name, "[]" or "{}" followed
// by the shape of a list's or a map's elements, or "" for a value that has no default and contains none.

func (v *value) shape() string {
	switch {
	case v == nil || v.enum != nil:
		return ""
	case v.kind == "object":
		return v.name
	case v.kind == "array":
		return "[]" + v.of.shape()
	case v.kind == "map":
		return "{}" + v.of.shape()
	case v.kind == "integer":
		return "number"
	}
	return string(v.kind)
}

// shapes returns the table's entries, which are valid in both Python and TypeScript.
func (a *api) shapes(indent string) string {
	var w bytes.Buffer
	for _, name := range sorted(a.objects) {
		var fields []string
		for _, f := range a.objects[name].fields {
			isScalar := f.value.name == "" && f.value.of == nil
			if shape := f.value.shape(); shape != "" && !(isScalar && (f.required || f.zeroCounts)) {
				fields = append(fields, fmt.Sprintf("%q: %q", f.name, shape))
			}
		}
		if a.objects[name].inResponse && fields != nil {
			fmt.Fprintf(&w, "%s%q: {%s},\n", indent, name, strings.Join(fields, ", "))
		}
	}
	return w.String()
}

func (a *api) pythonShapes() []byte {
	return []byte(pythonNotice + "SHAPES: dict[str, dict[str, str]] = {\n" + a.shapes("    ") + "}\n")
}

func (a *api) typescriptShapes() []byte {
	const head = "/** @internal */\nexport const shapes: Record<string, Record<string, string>> = {\n"
	return []byte(notice + head + a.shapes("  ") + "};\n")
}
