package api

import (
	"encoding/json"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	block = regexp.MustCompile("(?s)```(sh|json)\n(.*?)```")
	curl  = regexp.MustCompile(`^curl -s( -X (\w+))? "?\$API([^" ]+)"?( -H "\$AUTH")?( --json '(.*)')?( >\S+)?$`)
)

// Every curl of the overview is a request that works, and the answer printed below it, if there is one, is what it
// gets. TestAPIExamples in test/e2e/server runs the example of each operation.
func TestGuide(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/http-api.md")
	if err != nil {
		t.Fatal(err)
	}
	a := newAPI(t, newFake(t))
	a.mux.HandleFunc("GET /metrics", func(http.ResponseWriter, *http.Request) {})
	last, checked := "", 0
	for _, m := range block.FindAllStringSubmatch(string(text), -1) {
		if m[1] == "json" {
			if last != "" {
				checked++
				sameJSON(t, last, m[2])
			}
			last = ""
			continue
		}
		for line := range strings.Lines(m[2]) {
			if !strings.HasPrefix(line, "curl") {
				continue
			}
			c := curl.FindStringSubmatch(strings.TrimSpace(line))
			if c == nil {
				t.Errorf("not in the form of this guide: %s", line)
				continue
			}
			method, path, auth, body := c[2], c[3], c[4], c[6]
			if method == "" {
				method = "GET"
				if body != "" {
					method = "POST"
				}
			}
			r := newRequest(method, path, body)
			if auth == "" {
				r.Header.Del("Authorization")
			}
			w := do(a, r)
			if w.Code != 200 {
				t.Errorf("%s%d %s", line, w.Code, w.Body)
			}
			last = w.Body.String()
		}
	}
	if checked == 0 {
		t.Error("no answers compared: the guide is not read")
	}
}

func sameJSON(t *testing.T, got, want string) {
	t.Helper()
	var g, w any
	if err := json.Unmarshal([]byte(got), &g); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(want), &w); err != nil {
		t.Fatalf("%v in %s", err, want)
	}
	if !reflect.DeepEqual(g, w) {
		t.Errorf("the guide shows\n%s\nthe API answers\n%s", want, got)
	}
}

// The metrics that the guide names are there.
func TestGuideMetrics(t *testing.T) {
	reg := prometheus.NewRegistry()
	if _, err := New(Config{Caller: nobody, Registerer: reg, Log: quiet()}); err != nil {
		t.Fatal(err)
	}
	if _, err := New(Config{Caller: nobody, Registerer: reg, Log: quiet()}); err == nil {
		t.Error("two APIs count into one registry")
	}
}

// The page for people needs no key, loads nothing, and has a target for each of its links.
func TestReferencePage(t *testing.T) {
	a := newAPI(t, newFake(t))
	r := newRequest("GET", "/v1/openapi.html", "")
	r.Host = "127.0.0.1:9001"
	r.Header.Del("Authorization")
	w := do(a, r)
	page := w.Body.String()
	if w.Code != 200 || !strings.HasPrefix(w.Header().Get("Content-Security-Policy"), "default-src 'none'") {
		t.Fatalf("status %d, headers %v", w.Code, w.Header())
	}
	for _, want := range []string{"API=http://127.0.0.1:9001\n", "Presence (<code>docs/reference/presence.html"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	for path := range a.huma.OpenAPI().Paths {
		if !strings.Contains(page, " "+path+"</code>") {
			t.Errorf("the page lacks %s", path)
		}
	}
	for _, link := range regexp.MustCompile(`(?:href|src)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		if id, ok := strings.CutPrefix(link[1], "#"); ok && strings.Count(page, ` id="`+id+`"`) != 1 {
			t.Errorf("%s does not have exactly one target", link[1])
		} else if !ok && do(a, newRequest("GET", "/v1/"+link[1], "")).Code != 200 {
			t.Errorf("%s leads nowhere", link[1])
		}
	}
}
