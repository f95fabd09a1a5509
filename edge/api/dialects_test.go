package api

import (
	"net/http"
	"strings"
	"testing"
)

func mustContain(t *testing.T, a *API, method, path, body string, want ...string) {
	t.Helper()
	w := do(a, newRequest(method, path, body))
	for _, text := range want {
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), text) {
			t.Errorf("%s %s: got %d %.300s, want %.100s", method, path, w.Code, w.Body, text)
		}
	}
}

func TestLimitsCountTextAndNotItsEscapes(t *testing.T) {
	a := newAPI(t, newFake(t))
	do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a","members":["ann"]}`))
	body := `"body": "` + strings.Repeat(`\u044f`, 3000) + `"`
	mustContain(t, a, "POST", "/v1/rooms/team:a/messages", `{`+body+`}`, `"offset"`)
	mustContain(t, a, "POST", "/v1/rooms/team:a/messages", `{`+body+`,"mentions":["ann"]}`, `"offset"`)
	mustContain(t, a, "POST", "/v1/publish", `{"users":["ann"],"client_id":"`+newID("")+`",`+body+`}`, `"offset"`)
	claim := `{"id": "c", "state": "online", "activity": "` + strings.Repeat(`\u044f`, 500) + `"}`
	mustContain(t, a, "POST", "/v1/users/ann/claims", claim, "{")
	mustContain(t, a, "GET", "/v1/rooms/team:a/messages", "", strings.Repeat("я", 3000))
}

func TestBodyThatFitsKeepsItsEscapes(t *testing.T) {
	a := newAPI(t, newFake(t))
	do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a"}`))
	do(a, newRequest("POST", "/v1/rooms/team:a/messages", `{"body":"\u044f"}`))
	mustContain(t, a, "GET", "/v1/rooms/team:a/messages", "", `"\u044f"`)
}

func TestIntegersAreUserIDs(t *testing.T) {
	const large = "123456789012345678901234567890"
	a := newAPI(t, newFake(t))
	mustContain(t, a, "POST", "/v1/rooms", `{"room": "team:a", "members": [7, "ann", `+large+`]}`, `"team:a"`)
	mustContain(t, a, "POST", "/v1/rooms/team:a/members", `{"users": [8]}`, `"user":"8"`)
	mustContain(t, a, "GET", "/v1/rooms/team:a/members", "", `"7"`, `"8"`, `"`+large+`"`)
	mustContain(t, a, "POST", "/v1/presence", `{"users": [7]}`, `{"user":"7","state":"offline"}`)

	do(a, newRequest("POST", "/v1/rooms/team:a/messages", `{"body": {"users": [7]}, "mentions": [7]}`))
	mustContain(t, a, "GET", "/v1/rooms/team:a/messages", "", `"body":{"users":[7]}`, `"mentions":["7"]`)

	for _, body := range []string{`{"room":"team:b","members":[7.5]}`, `{"room":"team:b","members":[7]}]`} {
		if w := do(a, newRequest("POST", "/v1/rooms", body)); w.Code != http.StatusBadRequest {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
}
