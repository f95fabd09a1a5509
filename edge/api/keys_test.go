package api

import (
	"net/http"
	"strings"
	"testing"

	"muster/clients/wire"
)

// A key is the same whatever stands around it, where it is configured and where it is used.
func TestKeyHoweverWritten(t *testing.T) {
	for _, setting := range []string{shopKey, shopKey + "\n", `"` + shopKey + `"`, "\ufeff" + shopKey + "\r\n",
		`"any:` + shopKey + `"`, `any:"` + shopKey + `"`} {
		key, err := ParseKey(setting, false)
		if err != nil {
			t.Errorf("%q: %v", setting, err)
			continue
		}
		for _, given := range []string{shopKey, `"` + shopKey + `"`, "  " + shopKey + " "} {
			r := newRequest("GET", "/v1/counts", "")
			r.Header.Set("Authorization", "Bearer "+given)
			if _, refused := KeyOf(r, []Key{key}); refused != nil {
				t.Errorf("%q, given %q: %v", setting, given, refused)
			}
		}
	}
	if _, err := ParseKey(`"fourteen bytes"`, false); err != nil { // was long enough for the first release
		t.Error(err)
	}
}

// While nodes of the build before are there, what they do not know is refused for now, wherever a call has it.
func TestNewKindsWaitForAllNodes(t *testing.T) {
	upgraded, deep := false, strings.Repeat("[", 17)+strings.Repeat("]", 17)
	key, err := ParseKey(freeKey, false)
	if err != nil {
		t.Fatal(err)
	}
	a, err := New(Config{Caller: newFake(t), Keys: []Key{key}, Log: quiet(), AnyUser: func() bool { return upgraded }})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ method, path, body string }{
		{"GET", "/v1/users/Zo%C3%AB", ""},
		{"POST", "/v1/users/Zo%C3%AB/status", `{"state":"dnd"}`},
		{"POST", "/v1/users/ann/notify_when", `{"user":"Zoë"}`},
		{"POST", "/v1/users/ann/contacts/Zo%C3%AB", `{"action":"subscribe"}`},
		{"POST", "/v1/users/ann/audience", `{"state":{"rule":"only","users":["Zoë"]}}`},
		{"POST", "/v1/users/ann/claims", `{"id":"c","activity":` + deep + `}`},
		{"POST", "/v1/publish", `{"users":["ann"],"client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":` + deep +
			`}`},
	} {
		upgraded = false
		wantError(t, do(a, newRequest(c.method, c.path, c.body)), http.StatusServiceUnavailable, wire.CodeNotReady)
		upgraded = true
		if w := do(a, newRequest(c.method, c.path, c.body)); w.Code != http.StatusOK {
			t.Errorf("%s %s, when all are upgraded: %d %s", c.method, c.path, w.Code, w.Body)
		}
	}
}

// Two headers that name different apps are as two parameters: what is done might be done in the wrong one.
func TestTwoApps(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	for second, status := range map[string]int{"shop": http.StatusOK, "other": http.StatusBadRequest} {
		r := newRequest("DELETE", "/v1/users/alice", "")
		r.Header.Set("X-Muster-App", "shop")
		r.Header.Add("X-Muster-App", second)
		if w := do(a, r); w.Code != status {
			t.Errorf("%s: %d %s", second, w.Code, w.Body)
		}
	}
}
