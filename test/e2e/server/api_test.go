package server

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"muster/node"
	"muster/test/testkit"
)

func TestAPIActsForUsers(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["ann"]`)
	ann := testkit.Connect(t, s.URL(), "ann", "d1", "desktop")
	w.Expect(`ann online {"desktop":"online"}`)

	type list struct{ Presences []testkit.View }
	got := testkit.CallJSON[list](t, s, "/v1/presence", `{"users":["ann","nobody"]}`)
	if len(got.Presences) != 2 || got.Presences[0].State != "online" || got.Presences[1].State != "offline" {
		t.Errorf("presence: %+v", got)
	}
	online := testkit.CallJSON[list](t, s, "/v1/online", "")
	if len(online.Presences) != 2 || online.Presences[0].User != "ann" || online.Presences[1].User != "walt" {
		t.Errorf("online: %+v", online)
	}
	counts := testkit.CallJSON[struct{ Totals map[string]uint64 }](t, s, "/v1/counts", "")
	if counts.Totals["online"] != 2 {
		t.Errorf("counts: %+v", counts)
	}

	testkit.CallJSON[any](t, s, "/v1/users/ann/status", `{"state":"dnd","text":"in a call"}`)
	if v := w.Next(); v.State != "dnd" || v.Text != "in a call" {
		t.Errorf("after status: %+v", v)
	}
	testkit.CallJSON[any](t, s, "/v1/users/ann/status", `{"state":"online"}`)
	if v := w.Next(); v.State != "online" || v.Text != "" {
		t.Errorf("after the end of the status: %+v", v)
	}

	doc := testkit.CallJSON[map[string]any](t, s, "/v1/explain/ann?watcher=walt", "")
	if text := fmt.Sprint(doc); !strings.Contains(text, "d1") {
		t.Errorf("explain does not name the device: %s", text)
	}

	testkit.CallJSON[any](t, s, "/v1/users/ann/disconnect", `{"reason":"go home"}`)
	if code := ann.CloseCode(); code != 4505 {
		t.Errorf("close code %d after disconnect", code)
	}
	w.Expect("ann offline kicked")

	testkit.CallJSON[any](t, s, "/v1/users/ann/revoke", fmt.Sprintf(`{"before":%d}`, time.Now().Unix()))
	d, _, err := testkit.Dial(t, s.URL(), nil)
	if err != nil {
		t.Fatal(err)
	}
	d.Send(fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"d1"}}`, testkit.Token(t, "ann")))
	if code := d.CloseCode(); code != 4505 {
		t.Errorf("close code %d with a revoked token", code)
	}
}

func TestAPIWantsAKey(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true, Pprof: true})
	for path, open := range map[string]bool{
		"/v1/counts": false, "/v1/users/ann": false, "/debug/pprof/heap": false,
		"/healthz": true, "/readyz": true, "/metrics": true, "/v1/openapi.json": true,
	} {
		for key, want := range map[string]bool{"": open, "wrong": open, node.DevSecret: true} {
			status, _ := testkit.Request(t, key, testkit.APIURL(s)+path, "")
			if got := status == http.StatusOK; got != want {
				t.Errorf("%s with key %q: %d", path, key, status)
			}
		}
	}
}

func TestFrontListener(t *testing.T) {
	t.Parallel()
	get := func(s *node.Node, method, path, body string) (int, string) {
		req, err := http.NewRequestWithContext(t.Context(), method, "http://"+s.Addr().String()+path,
			strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Close = true
		req.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		data, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, string(data)
	}
	dev := testkit.StartNode(t, node.Config{Dev: true})
	if status, page := get(dev, "GET", "/", ""); status != 200 || !strings.Contains(page, "<html") {
		t.Errorf("demo page: %d %.100s", status, page)
	}
	status, body := get(dev, "POST", "/demo/token", `{"user":"ann"}`)
	var answer struct{ Token string }
	if err := json.Unmarshal([]byte(body), &answer); err != nil || status != 200 || answer.Token == "" {
		t.Errorf("demo token: %d %s", status, body)
	}
	strict := testkit.StartNode(t,
		node.Config{JWTKey: strings.Repeat("k", 32), APIKey: []string{strings.Repeat("a", 16)}})
	for _, path := range []string{"/", "/demo/token", "/v1/counts", "/metrics", "/debug/pprof/"} {
		if status, _ := get(strict, "GET", path, ""); status != http.StatusNotFound {
			t.Errorf("%s without --dev: %d", path, status)
		}
	}
	if status, _ := get(strict, "GET", "/readyz", ""); status != 200 {
		t.Errorf("readyz %d", status)
	}
	strict.Drain(t.Context())
	if status, body := get(strict, "GET", "/readyz", ""); status != 503 || !strings.Contains(body, "draining") {
		t.Errorf("readyz while draining: %d %s", status, body)
	}
}
