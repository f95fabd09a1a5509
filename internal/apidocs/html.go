package apidocs

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html"
	"path"
	"regexp"
	"strings"
)

//go:embed style.css
var style string

// ContentSecurityPolicy returns the policy for the HTML page, which has one style sheet and loads nothing.
func ContentSecurityPolicy() string {
	hash := sha256.Sum256([]byte(style))
	return "default-src 'none'; style-src 'sha256-" + base64.StdEncoding.EncodeToString(hash[:]) + "'; " +
		"frame-ancestors 'none'; base-uri 'none'; form-action 'none'"
}

// conventions stands in for the manual's overview, which the server does not have.
var conventions = []string{
	"Send an API key as a bearer token. Unless the key is bound to an app, a request acts in the app that the header " +
		"`X-Muster-App` or the parameter `app` names, or else in `default`. The examples use these variables, " +
		"with the key of `muster serve --dev`:",
	"Requests and replies are JSON. Fields that end in `_at` are Unix milliseconds, and those that end in `_ms` are " +
		"durations. A failure has an error status and an [Error](objects.md#error-object) as its body. After a " +
		"timeout or a retryable error, repeat the request with the same `client_id` or `Idempotency-Key` header.",
	"Code generators can read the OpenAPI document as [JSON](openapi.json) or [YAML](openapi.yaml).",
	"Paths that begin with `docs/` are pages of the manual, which is in the release's `muster-VERSION-site.tar.gz`.",
}

// HTML returns the whole reference as one page without scripts. It must be served beside the OpenAPI document.
func (r *Reference) HTML() []byte {
	w, title := &htmlPage{}, html.EscapeString(r.Info.Title+" "+r.Info.Version)
	fmt.Fprintf(w, `<!doctype html><html lang="en"><meta charset="utf-8"><title>%s</title>`+
		`<meta name="viewport" content="width=device-width, initial-scale=1"><style>%s</style>`+"\n", title, style)
	fmt.Fprintf(w, `<header><h1>%s</h1></header><nav aria-label="Operations">`, title)
	for _, a := range r.areas {
		fmt.Fprintf(w, "<details><summary>%s</summary>\n", a.title)
		for _, op := range a.operations {
			fmt.Fprintf(w, "<a href=\"#%s\">%s</a>\n", anchor(op.Summary), html.EscapeString(op.Summary))
		}
		w.WriteString("</details>\n")
	}
	w.WriteString("<a href=\"#objects\">Objects</a></nav><main>\n")
	for i, text := range conventions {
		w.paragraph(text)
		if i == 0 {
			w.shell(setup)
		}
	}
	for _, a := range r.areas {
		fmt.Fprintf(w, "<h2 id=\"%s\">%s</h2>\n", a.name, a.title)
		w.paragraph(a.intro)
		for _, op := range a.operations {
			r.writeOperation(w, op)
		}
	}
	w.WriteString("<h2 id=\"objects\">Objects</h2>\n")
	r.writeObjects(w)
	w.WriteString("</main></html>\n")
	return w.Bytes()
}

// WithAddress returns a copy of the HTML page whose examples call the API at the given URL.
func WithAddress(page []byte, url string) []byte {
	return bytes.Replace(page, []byte(defaultAddress), []byte("API="+html.EscapeString(url)), 1)
}

type htmlPage struct{ bytes.Buffer }

func (w *htmlPage) heading(text string) {
	fmt.Fprintf(w, "<h3 id=\"%s\"><a href=\"#%[1]s\">%s</a></h3>\n", anchor(text), html.EscapeString(text))
}

func (w *htmlPage) paragraph(text string) { fmt.Fprintf(w, "<p>%s</p>\n", inlineHTML(text)) }
func (w *htmlPage) shell(command string) {
	fmt.Fprintf(w, "<pre>%s</pre>\n", html.EscapeString(command))
}

func (w *htmlPage) table(rows [][]string) {
	w.WriteString("<table>")
	cellTag := "th"
	for _, row := range rows {
		w.WriteString("<tr>")
		for _, cell := range row {
			fmt.Fprintf(w, "<%s>%s</%[1]s>", cellTag, inlineHTML(cell))
		}
		w.WriteString("</tr>\n")
		cellTag = "td"
	}
	w.WriteString("</table>\n")
}

var inline = regexp.MustCompile("`([^`]+)`" + `|\*\*([^*]+)\*\*|\[([^\]]+)\]\(([^)\s]+)\)`)

// inlineHTML converts code spans, bold text and links. A link to a page of the manual is followed by its path.
func inlineHTML(text string) string {
	return inline.ReplaceAllStringFunc(html.EscapeString(text), func(span string) string {
		m := inline.FindStringSubmatch(span)
		target := strings.TrimPrefix(m[4], "objects.md")
		page, _, inManual := strings.Cut(target, ".md")
		switch {
		case m[1] != "":
			return "<code>" + m[1] + "</code>"
		case m[2] != "":
			return "<b>" + m[2] + "</b>"
		case strings.HasPrefix(target, "#") || strings.HasPrefix(target, "openapi."):
			return `<a href="` + target + `">` + m[3] + "</a>"
		case inManual:
			return m[3] + " (<code>" + path.Join("docs/reference/api", page) + ".html</code>)"
		}
		return m[3]
	})
}
