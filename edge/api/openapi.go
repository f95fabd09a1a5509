package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/yaml"

	"muster/internal/apidocs"
)

// serveOpenAPI serves the document as JSON, as YAML and as a page for people. Rendering it takes longer than the rest
// of a node's start, so each form waits for its first request.
func (a *API) serveOpenAPI() {
	asJSON := sync.OnceValue(func() []byte { return renderOpenAPI(a.cfg) })
	serveJSON := sync.OnceValue(func() http.HandlerFunc { return staticHandler("application/openapi+json", asJSON()) })
	serveYAML := sync.OnceValue(func() http.HandlerFunc {
		var asYAML bytes.Buffer
		_ = yaml.Convert(&asYAML, bytes.NewReader(asJSON())) // fails only on invalid JSON
		return staticHandler("application/openapi+yaml", asYAML.Bytes())
	})
	page := sync.OnceValue(func() []byte {
		reference, _ := apidocs.Parse(asJSON()) // fails only on invalid JSON
		return reference.HTML()
	})
	a.mux.HandleFunc("GET /v1/openapi.html", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", apidocs.ContentSecurityPolicy())
		scheme := "http://"
		if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
			scheme = "https://"
		}
		staticHandler("text/html; charset=utf-8", apidocs.WithAddress(page(), scheme+r.Host))(w, r)
	})
	a.mux.HandleFunc("GET /v1/openapi.json", func(w http.ResponseWriter, r *http.Request) { serveJSON()(w, r) })
	a.mux.HandleFunc("GET /v1/openapi.yaml", func(w http.ResponseWriter, r *http.Request) { serveYAML()(w, r) })
}

// renderOpenAPI returns the document, with its schemas in a stable order. It registers the operations anew, because it
// must not change the schemas that are validating requests.
func renderOpenAPI(cfg Config) []byte {
	doc := withOperations(cfg).huma.OpenAPI()
	describeWebhooks(doc)
	rendered, err := marshalOpenAPI(doc)
	if err != nil {
		panic(err) // the document depends only on the code
	}
	return rendered
}

// marshalOpenAPI renders the document in the form that code generators need, which differs from the schemas that
// validate requests. The items of a batch have their type, although any value is accepted. A field's default is in its
// description, because generators make a field with the keyword "default" required.
func marshalOpenAPI(doc *huma.OpenAPI) ([]byte, error) {
	done := map[*huma.Schema]bool{}
	var adapt func(*huma.Schema)
	adapt = func(s *huma.Schema) {
		if done[s] || s == nil {
			return
		}
		done[s] = true
		if len(s.AnyOf) == 2 && s.AnyOf[1].Description == invalidItem {
			*s = *s.AnyOf[0]
			s.Description = invalidItem
		}
		if s.Default != nil {
			s.Description, s.Default = fmt.Sprintf("%s The default is %v.", s.Description, s.Default), nil
		}
		adapt(s.Items)
		for _, field := range s.Properties {
			adapt(field)
		}
	}
	for _, s := range doc.Components.Schemas.Map() {
		adapt(s)
	}
	for _, path := range doc.Paths {
		for _, op := range []*huma.Operation{path.Post, path.Put, path.Patch} {
			if op != nil && op.RequestBody != nil {
				for _, content := range op.RequestBody.Content {
					adapt(content.Schema)
				}
			}
		}
	}
	return json.MarshalIndent(doc, "", "  ")
}
