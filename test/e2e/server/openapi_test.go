package server

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"muster/node"
	"muster/test/testkit"
)

// TestOpenAPIListsEveryRoute tries each path under /v1/ that stands in the code as one string, however it is served:
// what is answered must be listed, and what is listed answered.
func TestOpenAPIListsEveryRoute(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	listed := http.NewServeMux()
	paths := map[string]bool{}
	document := testkit.CallJSON[struct{ Paths map[string]map[string]any }](t, s, "/v1/openapi.json", "")
	for path, calls := range document.Paths {
		paths[path] = true
		for method := range calls {
			listed.Handle(strings.ToUpper(method)+" "+path, http.NotFoundHandler())
		}
	}
	inCode := regexp.MustCompile(`"(?:[A-Z]+ )?(/v1/[\w/.{}-]+)`)
	for _, dir := range []string{"cmd/muster", "node", "edge", "edge/*", "edge/*/*"} {
		files, _ := filepath.Glob(testkit.Path(dir + "/*.go"))
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range inCode.FindAllSubmatch(text, -1) {
				paths[string(m[1])] = true
			}
		}
	}
	if !paths[node.ClusterPath] || len(paths) < 30 {
		t.Fatalf("only %d paths found", len(paths))
	}
	for path := range paths {
		if strings.HasPrefix(path, "/v1/openapi.") {
			continue // the document itself
		}
		if path == "/v1/files/" {
			continue // signed URLs, which callers receive from upload and download and never build
		}
		if strings.HasPrefix(path, "/v1/archive/") {
			continue // private to muster export and muster import, whose public interface is the file format
		}
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			url := "http://" + s.APIAddr().String() + strings.NewReplacer("{", "", "}", "").Replace(path)
			r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader("{}"))
			if err != nil {
				t.Fatal(err)
			}
			r.Close = true
			r.Header.Set("Authorization", "Bearer "+node.DevSecret)
			resp, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			text, err := io.ReadAll(resp.Body)
			if resp.Body.Close(); err != nil {
				t.Fatal(err)
			}
			_, route := listed.Handler(r)
			answered := resp.StatusCode != http.StatusMethodNotAllowed &&
				!bytes.Contains(text, []byte("METHOD_NOT_FOUND"))
			if answered != (route != "") {
				t.Errorf("%s %s: answered %v (%d), listed as %q", method, path, answered, resp.StatusCode, route)
			}
		}
	}
}
