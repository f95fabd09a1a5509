package main

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var pythonNotice = "#" + strings.TrimPrefix(notice, "//")

const pythonTypesHead = `"""The objects of the HTTP API. Indexing an omitted empty or zero field returns its value."""

from __future__ import annotations

from typing import Any, Literal, NotRequired, TypedDict


class Error(TypedDict):
    """The server's error for an item of a batch."""

    code: int
    name: str
    message: str
    retryable: NotRequired[bool]
    retry_after_ms: NotRequired[int]
`

const pythonOperationsHead = `from __future__ import annotations

import typing
from abc import ABC, abstractmethod
from typing import Any, Literal

from muster import types as t
from muster._call import Call
`

const pythonClassHead = `

class %sOperations(ABC):
    """One method for each operation of the HTTP API."""

    @abstractmethod
    %sdef _run(self, call: Call) -> Any: ...
`

var (
	pythonKeywords = strings.Fields(`and as assert async await break class continue def del elif else except finally for
		from global if import in is lambda nonlocal not or pass raise return try while with yield`)
	pythonScalars = map[kind]string{"": "Any", "string": "str", "integer": "int", "number": "float", "boolean": "bool"}
	wordBoundary  = regexp.MustCompile(`([a-z])([A-Z])`)
)

func pythonName(name string) string { return name + when(slices.Contains(pythonKeywords, name), "_") }

func docstring(indent string, paragraphs ...string) string {
	lines := ""
	for _, text := range paragraphs {
		lines += wrap(indent[1:], strings.ReplaceAll(text, `\`, `\\`))
	}
	return when(lines != "", indent+`"""`+"\n"+lines+indent+`"""`+"\n")
}

// pythonTypes leaves out the requests, whose fields are keyword arguments.
func (a *api) pythonTypes() []byte {
	w := bytes.NewBufferString(pythonNotice + pythonTypesHead)
	for _, name := range sorted(a.objects) {
		o := a.objects[name]
		if !slices.ContainsFunc(a.operations, func(op *operation) bool { return op.request == o }) {
			o.python(w)
		}
	}
	return w.Bytes()
}

// python writes a TypedDict. Only its functional syntax can name a field such as from, so those come from a base.
func (o *object) python(w *bytes.Buffer) {
	var reserved []string
	body := docstring("    ", o.doc)
	for _, f := range o.fields {
		annotation := f.value.python("")
		if !o.needs(f) {
			annotation = "NotRequired[" + annotation + "]"
		}
		if pythonName(f.name) == f.name {
			body += fmt.Sprintf("    %s: %s\n%s", f.name, annotation, docstring("    ", f.doc))
		} else {
			reserved = append(reserved, fmt.Sprintf("%q: %q", f.name, annotation))
		}
	}
	base := "TypedDict"
	if reserved != nil {
		base = "_" + o.name
		fmt.Fprintf(w, "\n\n%s = TypedDict(%[1]q, {%s})\n", base, strings.Join(reserved, ", "))
	}
	fmt.Fprintf(w, "\n\nclass %s(%s):\n%s", o.name, base, body)
}

// pythonOperations leaves out the operations whose response is a stream.
func (a *api) pythonOperations() []byte {
	w := bytes.NewBufferString(pythonNotice + pythonOperationsHead)
	for _, async := range []bool{false, true} {
		fmt.Fprintf(w, pythonClassHead, when(async, "Async"), when(async, "async "))
		for _, o := range a.operations {
			if !o.stream {
				o.python(w, async)
			}
		}
	}
	return w.Bytes()
}

func (o *operation) python(w *bytes.Buffer, async bool) {
	var fields []field
	if o.request != nil {
		fields = slices.Clone(o.request.fields)
	}
	if o.queryID {
		id := field{name: "client_id", doc: "An idempotency key.", value: &value{kind: "string"}, query: true}
		fields = append(fields, id)
	}
	params, docs := []string{"self"}, []string{o.doc}
	var args, query, body []string
	for _, arg := range o.args {
		isTaken := slices.ContainsFunc(fields, func(f field) bool { return f.name == arg.name })
		name := arg.name + when(isTaken, "_id")
		params = append(params, name+": "+arg.value.python("t.")+when(arg.name == "user", " | int"))
		args = append(args, name)
	}
	if fields != nil {
		params = append(params, "*")
	}
	for _, f := range fields {
		name := pythonName(f.name)
		optional := !f.required || f.name == "client_id"
		params = append(params, name+": "+f.value.python("t.")+when(optional, " | None = None"))
		docs = append(docs, ":param "+name+": "+f.doc)
		if entry := fmt.Sprintf("%q: %s", f.name, name); f.query {
			query = append(query, entry)
		} else {
			body = append(body, entry)
		}
	}
	call := fmt.Sprintf("%q, %q, [%s], {%s}", o.method, o.path, strings.Join(args, ", "), strings.Join(query, ", ")) +
		when(o.body, ", {"+strings.Join(body, ", ")+"}") + when(o.id, ", deduplicated=True") +
		when(o.asUser, ", as_user=True") + when(o.once, ", once=True") + when(o.keyed, ", keyed=True") +
		when(o.response != nil, fmt.Sprintf(", reply=%q", o.response.shape()))
	run := when(async, "await ") + "self._run(Call(" + call + "))"
	result := "None"
	if o.response != nil {
		result = o.response.python("t.")
		run = fmt.Sprintf("return typing.cast(%q, %s)", result, run)
	}
	name := pythonName(strings.ToLower(wordBoundary.ReplaceAllString(o.name, "${1}_$2")))
	fmt.Fprintf(w, "\n    %sdef %s(\n        %s,\n    ) -> %s:\n%s        %s\n",
		when(async, "async "), name, strings.Join(params, ",\n        "), result, docstring("        ", docs...), run)
}

// python returns a type annotation. module precedes the names of objects.
func (v *value) python(module string) string {
	switch {
	case v.kind == "object":
		return module + v.name
	case v.kind == "array":
		return "list[" + v.of.python(module) + "]"
	case v.kind == "map":
		return "dict[str, " + v.of.python(module) + "]"
	case v.enum != nil:
		return "Literal[" + quoted(v.enum, ", ") + "]"
	}
	return pythonScalars[v.kind]
}
