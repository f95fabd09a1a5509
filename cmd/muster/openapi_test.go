package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"muster/edge"
	"muster/edge/api"
	"muster/node"
)

// The document is what clients are generated from: each change of it must be seen.
func TestOpenAPIGolden(t *testing.T) {
	a, err := api.New(api.Config{Caller: &edge.Edge{}, Operators: (&node.Node{}).OperatorCalls})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"openapi.json", "openapi.yaml"} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest("GET", "/v1/"+name, nil))
		file := "testdata/" + name
		if *update {
			if err := os.WriteFile(file, w.Body.Bytes(), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if w.Code != 200 || !bytes.Equal(w.Body.Bytes(), want) {
			t.Errorf("%s differs: look at the change, then go test ./cmd/muster -run Golden -update", file)
		}
	}
}

// Code generators turn a list without an item type into a list of unknown values, and make a field with a default
// required.
func TestOpenAPISuitsGenerators(t *testing.T) {
	text, err := os.ReadFile("testdata/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var document map[string]any
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	var check func(path string, node map[string]any)
	check = func(path string, node map[string]any) {
		items, _ := node["items"].(map[string]any)
		if strings.Contains(fmt.Sprint(node["type"]), "array") && items["type"] == nil && items["$ref"] == nil &&
			!strings.HasSuffix(path, "/properties") {
			t.Errorf("%s: the items have no type", path)
		}
		if node["default"] != nil && node["type"] != nil && strings.Contains(path, "/properties/") {
			t.Errorf("%s: a field has the keyword default", path)
		}
		for name, value := range node {
			if child, ok := value.(map[string]any); ok {
				check(path+"/"+name, child)
			}
		}
	}
	check("", document)
}
