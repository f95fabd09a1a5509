package api

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"muster/clients/wire"
)

// No act heeds a part of its query only: the rest may have said in which app, or to what.
func TestActsKnowTheirQuery(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	acts := 0
	for path, item := range a.huma.OpenAPI().Paths {
		path = regexp.MustCompile(`{\w+}`).ReplaceAllString(path, "xena")
		for method, known := range map[string]bool{"POST": item.Post != nil, "PUT": item.Put != nil,
			"PATCH": item.Patch != nil, "DELETE": item.Delete != nil} {
			if !known || path == "/v1/presence" {
				continue
			}
			acts++
			for query, named := range map[string]string{
				"tenant=shop":          "tenant",
				"app=shop&tenant=shop": "tenant",
				"App=shop":             "App",
				"app%20=shop":          "app ",
				"limit=1":              "limit",
				"=shop":                `\"\"`,
				"app=shop&app=blog":    "app",
				"app=shop;x=1":         "semicolon",
				"app=sh%2":             "%2",
			} {
				w := do(a, newRequest(method, path+"?"+query, ""))
				if wantError(t, w, http.StatusBadRequest,
					wire.CodeBadRequest); !strings.Contains(w.Body.String(), named) {
					t.Errorf("%s %s?%s: %s", method, path, query, w.Body)
				}
			}
		}
	}
	for _, r := range []*http.Request{
		newRequest("DELETE", "/v1/users/xena", `{"messages":"erase"}`),
		newRequest("POST", "/v1/users/xena/outbox/purge", `{"before":7}`),
	} {
		w := do(a, r)
		if wantError(t, w, http.StatusBadRequest, wire.CodeBadRequest); !strings.Contains(w.Body.String(),
			"takes no body") {
			t.Errorf("%s: %s", r.URL, w.Body)
		}
	}
	if acts < 15 || len(core.sent) > 0 {
		t.Fatalf("%d acts, sent %v", acts, core.sent)
	}
	for _, query := range []string{"", "?", "?app=shop", "?app=shop&app=shop"} {
		if w := do(a, newRequest("DELETE", "/v1/users/xena"+query, "")); w.Code != http.StatusOK {
			t.Errorf("%q: %d %s", query, w.Code, w.Body)
		}
	}
	for _, nothing := range []string{"{}", "null", " ", `""`} { // as programs send that send something always
		if w := do(a, newRequest("DELETE", "/v1/users/xena", nothing)); w.Code != http.StatusOK {
			t.Errorf("%q: %d %s", nothing, w.Code, w.Body)
		}
	}
	for _, r := range []*http.Request{ // reads stay lenient
		newRequest("GET", "/v1/users/xena?tenant=shop", ""),
		newRequest("POST", "/v1/presence?tenant=shop", `{"users":["xena"]}`),
	} {
		if w := do(a, r); w.Code != http.StatusOK {
			t.Errorf("%s: %d %s", r.URL, w.Code, w.Body)
		}
	}
}

// An empty name is none, as it was for the first release: a backend with one app may send its unset setting.
func TestEmptyApp(t *testing.T) {
	byHeader := newRequest("DELETE", "/v1/users/xena", "")
	byHeader.Header.Set("X-Muster-App", "")
	for _, r := range []*http.Request{
		newRequest("DELETE", "/v1/users/xena?app=", ""), newRequest("DELETE", "/v1/users/xena?app", ""), byHeader,
	} {
		core := newFake(t)
		if w := do(newAPI(t, core), r); w.Code != http.StatusOK || core.sent[0].GetAct().GetApp() != defaultApp {
			t.Errorf("%s: %d %s, sent %v", r.URL, w.Code, w.Body, core.sent)
		}
	}
}
