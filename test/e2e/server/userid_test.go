package server

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	sdk "muster/clients/go"
	"muster/node"
	"muster/test/testkit"
)

// Ids as login providers make them, and what would break if somebody took ids apart.
var oddUsers = []string{
	"auth0|5f7c", "user:42", "Zo\u00eb", "Zoe\u0308", "42", "google-oauth2|1/2", "a//b/../c", "/", "%2F",
	"a+b&c=d?e#f;g", `CORP\zoe "z" <b>`, "山田\u3000太郎", "😀", "a,b", "__proto__", "2026-01-02T03:04:05Z",
	strings.Repeat("ë", 64),
}

// Whoever a token names can do all that others can, and is the same everywhere.
func TestUserIDs(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true, Events: true})
	ctx := t.Context()
	ask := func(method, path, body string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(ctx, method, "http://"+s.APIAddr().String()+path,
			strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+node.DevSecret)
		req.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %d %s, %v", method, path, resp.StatusCode, text, err)
		}
		return string(text)
	}
	enter := func(user string, o sdk.Options) *sdk.Client {
		t.Helper()
		o.Token = testkit.Token(t, user)
		c, err := sdk.Dial(ctx, s.URL(), o)
		if err != nil {
			t.Fatalf("%q: %v", user, err)
		}
		t.Cleanup(c.Close)
		return c
	}
	ann := enter("ann", sdk.Options{Watch: oddUsers})
	for i, user := range oddUsers {
		path, text := "/v1/users/"+url.PathEscape(user), fmt.Sprint("of ", i)
		c := enter(user, sdk.Options{Watch: []string{"ann"}, Rooms: []sdk.RoomOptions{{Room: "hall"}}})
		if got := c.Session().User; got != user {
			t.Fatalf("%q is %q", user, got)
		}
		ask("POST", path+"/status", fmt.Sprintf(`{"state":"dnd","text":%q}`, text))
		for change := range ann.View().Changes(ctx) {
			if change.Presence.User == user && change.Presence.Text == text {
				break
			}
		}
		if err := c.SetAudience(ctx, sdk.Audience{LastSeen: &sdk.Rule{Rule: "only", Users: oddUsers[:3]}}); err != nil {
			t.Errorf("%q: audience: %v", user, err)
		}
		if _, err := ann.Contact(ctx, user, sdk.Subscribe); err != nil {
			t.Errorf("%q: contact: %v", user, err)
		}
		if got := ask("GET", path, ""); !strings.Contains(got, `"text":"`+text) || !strings.Contains(got, `"live"`) {
			t.Errorf("%q: %s", user, got)
		}
		ask("POST", path+"/contacts", `{"contacts":[{"user":"ann","subscription":"both"}]}`)
		ask("POST", "/v1/users/ann/contacts/"+url.PathEscape(user), `{"action":"approve"}`)
		body, _ := json.Marshal(map[string]string{"user": user})
		ask("POST", "/v1/users/ann/notify_when", string(body))
		if out, err := testkit.Run(t, "explain", user, "--watcher", user, "--api",
			"http://"+s.APIAddr().String()); err != nil || !strings.Contains(out, "dnd") {
			t.Errorf("%q: explain: %v %s", user, err, out)
		}
	}
	if list, err := ann.Contacts(ctx); err != nil || len(list) != len(oddUsers) {
		t.Errorf("%d contacts, %v", len(list), err)
	}
	found := 0
	for cursor := ""; ; { // by pages of one, each of which begins after an odd id
		page := ask("GET", "/v1/online?limit=1&cursor="+cursor, "")
		found += strings.Count(page, `"user"`)
		_, rest, more := strings.Cut(page, `"cursor":"`)
		if !more {
			break
		}
		cursor, _, _ = strings.Cut(rest, `"`)
	}
	if found != len(oddUsers)+1 {
		t.Errorf("%d are online", found)
	}
	for _, user := range oddUsers {
		ask("DELETE", "/v1/users/ann/contacts/"+url.PathEscape(user), "")
		ask("DELETE", "/v1/users/"+url.PathEscape(user), "")
	}
}

// A claim of another name holds the id, in tokens of the command and of the demo page, too.
func TestUserClaim(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true, UserClaim: "user_id"})
	made, err := testkit.Run(t, "token", "user:42", "--user-claim", "user_id")
	if err != nil {
		t.Fatal(made, err)
	}
	resp, err := http.Post("http://"+s.Addr().String()+"/demo/token",
		"application/json", strings.NewReader(`{"user":"user:42"}`))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var demo struct{ Token string }
	if err := json.NewDecoder(resp.Body).Decode(&demo); err != nil {
		t.Fatal(err)
	}
	for _, token := range []string{strings.TrimSpace(made), demo.Token} {
		c, err := sdk.Dial(t.Context(), s.URL(), sdk.Options{Token: token})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Session().User; got != "user:42" {
			t.Errorf("it is %q", got)
		}
		c.Close()
	}
	if c, err := sdk.Dial(t.Context(), s.URL(), sdk.Options{Token: testkit.Token(t, "ann")}); err == nil {
		c.Close()
		t.Error("sub was taken")
	}
}
