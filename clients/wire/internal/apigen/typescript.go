package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"muster/clients/wire"
)

// refusal is the TypeScript form of the Error schema.
const refusal = `
/** The server's error for a failed request or batch item. */
export interface Refusal {
  code: number;
  name: ErrorName;
  message: string;
  retryable?: boolean;
  retry_after_ms?: number;
  data?: unknown;
  lobbies?: ListedLobby[];
  reason?: string;
  until?: number;
}
`

const operationsHead = `
/** One method for each operation of the HTTP API. */
export abstract class Operations {
  protected abstract call<T>(call: Call, request: object | undefined, options: CallOptions | undefined): Promise<T>;
`

func (a *api) typescript() []byte {
	w := bytes.NewBufferString(notice + "import type { Call, CallOptions } from \"./operation.js\";\n" + refusal + "\n")
	w.WriteString("/** The names of the errors that the server can return. */\nexport type ErrorName =")
	for _, c := range wire.Codes() {
		fmt.Fprintf(w, "\n  | %q", c.Name)
	}
	w.WriteString(";\n" + operationsHead)
	for _, o := range a.operations {
		o.typescript(w)
	}
	w.WriteString("}\n")
	for _, name := range sorted(a.objects) {
		a.objects[name].typescript(w)
	}
	return w.Bytes()
}

func jsdoc(indent, text string) string {
	lines := wrap(indent+" *", strings.ReplaceAll(text, "*/", "*\\/"))
	switch strings.Count(lines, "\n") {
	case 0:
		return ""
	case 1:
		return indent + "/**" + strings.TrimSuffix(strings.TrimPrefix(lines, indent+" *"), "\n") + " */\n"
	}
	return indent + "/**\n" + lines + indent + " */\n"
}

func quoted(words []string, between string) string {
	return `"` + strings.Join(words, `"`+between+`"`) + `"`
}

func (o *operation) typescript(w *bytes.Buffer) {
	params, request, answer := "", "undefined", "void"
	var args []string
	for _, arg := range o.args {
		params, args = params+arg.name+": "+arg.value.typescript()+", ", append(args, arg.name)
	}
	if o.request != nil {
		needed := slices.ContainsFunc(o.request.fields, func(f field) bool { return o.request.needs(f) })
		params, request = params+"request"+when(!needed, "?")+": "+o.request.name+", ", "request"
	}
	switch {
	case o.stream:
		answer = "Response"
	case o.response != nil:
		answer = o.response.typescript()
	}
	call := fmt.Sprintf("method: %q, path: %q", o.method, o.path) +
		when(args != nil, ", args: ["+strings.Join(args, ", ")+"]") +
		when(o.query() != nil, ", query: ["+quoted(o.query(), ", ")+"]") +
		when(o.body, ", body: true") + when(o.id, ", id: true") + when(o.asUser, ", asUser: true") +
		when(o.once, ", once: true") + when(o.stream, ", stream: true") + when(o.queryID, ", queryId: true") +
		when(o.keyed, ", keyed: true") + when(o.response != nil, fmt.Sprintf(", reply: %q", o.response.shape()))
	fmt.Fprintf(w,
		"\n%s  %s(%soptions?: CallOptions): Promise<%s> {\n    return this.call({ %s }, %s, options);\n  }\n",
		jsdoc("  ", o.doc), camel(o.name), params, answer, call, request)
}

// needs reports whether a field is required in TypeScript. A request's client ID is not, because the SDK generates it.
func (o *object) needs(f field) bool { return f.required && (o.inResponse || f.name != "client_id") }

func (o *object) typescript(w *bytes.Buffer) {
	fmt.Fprintf(w, "\n%sexport interface %s {\n", jsdoc("", o.doc), o.name)
	for _, f := range o.fields {
		fmt.Fprintf(w, "%s  %s%s: %s;\n", jsdoc("  ", f.doc), f.name, when(!o.needs(f), "?"), f.value.typescript())
	}
	w.WriteString("}\n")
}

func (v *value) typescript() string {
	switch {
	case v.name == "Error":
		return "Refusal"
	case v.kind == "object":
		return v.name
	case v.kind == "array" && v.of.enum != nil:
		return "(" + v.of.typescript() + ")[]"
	case v.kind == "array":
		return v.of.typescript() + "[]"
	case v.kind == "map":
		return "Record<string, " + v.of.typescript() + ">"
	case v.enum != nil:
		return quoted(v.enum, " | ")
	case v.kind == "integer":
		return "number"
	case v.kind == "":
		return "unknown"
	}
	return string(v.kind)
}
