package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// Ids as login providers make them, and what would break if somebody took ids apart.
var oddUsers = []string{
	"auth0|5f7c", "user:42", "Zo\u00eb", "Zoe\u0308", "42", "google-oauth2|1/2", "a//b/../c", "/", "%2F",
	"a+b&c=d?e#f;g", `CORP\zoe "z" <b>`, "山田\u3000太郎", "😀", "a,b", "__proto__", "2026-01-02T03:04:05Z",
	strings.Repeat("ë", 64),
}

// Whoever a token names can do all that others can, and is the same everywhere.
func TestUserIDs(t *testing.T) {
	s := boot(t, "--events")
	ctx := t.Context()
	ask := func(method, path, body string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(ctx, method, "http://"+s.APIAddr().String()+path,
			strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+devSecret)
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
		o.Token = tokenFor(t, user)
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
		if out, err := command("explain", user, "--watcher", user, "--api",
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

// Nodes of older builds turn such users away for good. So they are let in when the last node has been upgraded.
func TestUserIDsDuringUpgrade(t *testing.T) {
	f := newFleet(t, "n1", "n2")
	n1, n2, e1 := f.nodes["n1"], f.nodes["n2"], f.add("e1", "--role", "edge")
	f.start(n1)
	f.start(n2)
	f.startAs(e1, "--claim-newer", "-1")
	for _, m := range []*peer{n1, n2, e1} {
		m.line("ready listen=")
	}
	enter := func(user string) error {
		c, err := sdk.Dial(t.Context(), n1.url, sdk.Options{Token: tokenFor(t, user), Timeout: time.Minute})
		if err == nil {
			c.Close()
		}
		return err
	}
	lacks := func() string {
		status, text := f.call(n1, devSecret, "/v1/users/auth0%7C5f7c", "")
		if err := enter("auth0|5f7c"); err != nil || status != http.StatusOK {
			return fmt.Sprint(err, " ", status, " ", text)
		}
		return ""
	}
	want := wire.CodeNotReady.String()
	f.eventually("n1 sees that e1 is older", func() string {
		if why := lacks(); strings.Count(why, want) < 2 || !strings.Contains(why, "503") {
			return "it says " + why
		}
		return ""
	})
	if err := enter("ann"); err != nil {
		t.Error(err)
	}
	f.stop(e1)
	f.start(e1)
	e1.line("ready listen=")
	f.eventually("all nodes know such users", lacks)
}

// Programs that read muster watch can tell an id from what follows.
func TestWatchQuotesBlanks(t *testing.T) {
	for user, want := range map[string]string{"auth0|5f7c": `auth0|5f7c online`, "John Smith": `"John Smith" online`,
		`"`: `"\"" online`} {
		if line := changeLine(sdk.Presence{User: user, State: "online"},
			time.Now()); !strings.HasSuffix(line, " "+want) {
			t.Errorf("%s, want %s", line, want)
		}
	}
}

// A claim of another name holds the id, in tokens of the command and of the demo page, too.
func TestUserClaim(t *testing.T) {
	s := boot(t, "--user-claim", "user_id")
	made, err := command("token", "user:42", "--user-claim", "user_id")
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
	if c, err := sdk.Dial(t.Context(), s.URL(), sdk.Options{Token: tokenFor(t, "ann")}); err == nil {
		c.Close()
		t.Error("sub was taken")
	}
}
