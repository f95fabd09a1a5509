package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"muster/edge"
	"muster/edge/api"
	"muster/node"
)

// getOpenAPI returns the document that the server serves under a file name.
func getOpenAPI(t *testing.T, name string) []byte {
	a, err := api.New(api.Config{Caller: &edge.Edge{}, Operators: (&node.Node{}).OperatorCalls})
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	a.ServeHTTP(w, httptest.NewRequest("GET", "/v1/"+name, nil))
	if w.Code != 200 {
		t.Fatalf("GET /v1/%s: %d", name, w.Code)
	}
	return w.Body.Bytes()
}

// The document is what clients are generated from: each change of it must be seen.
func TestOpenAPIGolden(t *testing.T) {
	const file = "testdata/openapi.json"
	served := getOpenAPI(t, "openapi.json")
	if *update {
		if err := os.WriteFile(file, served, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(served, want) {
		t.Errorf("%s differs: look at the change, then go test ./cmd/muster -run Golden -update", file)
	}
}

func TestOpenAPIAsYAMLIsTheSameDocument(t *testing.T) {
	text := getOpenAPI(t, "openapi.yaml")
	if json.Valid(text) {
		t.Fatal("the document is JSON")
	}
	var parsed any
	if err := yaml.Unmarshal(text, &parsed); err != nil {
		t.Fatal(err)
	}
	converted, err := json.Marshal(parsed) // gives its numbers the type that they have in JSON
	if err != nil {
		t.Fatal(err)
	}
	asJSON := getOpenAPI(t, "openapi.json")
	var got, want any
	if err := cmp.Or(json.Unmarshal(converted, &got), json.Unmarshal(asJSON, &want)); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Error("openapi.yaml and openapi.json differ")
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
