package main

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/node"
	"muster/node/push/native/providertest"
)

func TestPushTestCommand(t *testing.T) {
	server := providertest.Start(t, 0)
	n, err := node.Start(t.Context(), node.Config{APIKey: []string{pushAPIKey}, APNs: server.APNs(), FCM: server.FCM()})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Stop()
	if err := n.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	url := "http://" + n.APIAddr().String()
	register := func(device, provider, token string) {
		body := strings.NewReader(`{"provider":"` + provider + `","token":"` + token + `"}`)
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/users/bob/devices/"+device, body)
		r.Header.Set("Authorization", "Bearer "+pushAPIKey)
		r.Header.Set("Content-Type", "application/json")
		r.Close = true
		resp, err := http.DefaultClient.Do(r)
		if err != nil || resp.Body.Close() != nil || resp.StatusCode != http.StatusOK {
			t.Fatal(resp, err)
		}
	}
	check := func(exit int, want ...string) {
		t.Helper()
		out, err := command("push", "test", "bob", "--api", url, "--api-key", pushAPIKey)
		if err != nil {
			out += err.Error()
		}
		missing := func(s string) bool { return !strings.Contains(out, s) }
		if exitCode(err) != exit || slices.ContainsFunc(want, missing) {
			t.Errorf("exit code %d, want %d and %q:\n%s", exitCode(err), exit, want, out)
		}
	}
	check(1, "bob has no push token")
	register("iphone", "apns", "c0ffee")
	register("pixel", "fcm", "decaf")
	check(0, "iphone (apns): sent: 200 apns-id ", "pixel (fcm): sent: 200 projects/")
	if got := server.Accepted("c0ffee"); len(got) != 1 || got[0].APS.Alert.Body != "This is a test notification." {
		t.Errorf("got %+v", got)
	}
	register("debug", "apns-sandbox", "beef")
	server.Respond(func(_ *http.Request, p providertest.Push) providertest.Answer {
		return map[string]providertest.Answer{"c0ffee": {Status: 400, Reason: "BadDeviceToken"}}[p.Token]
	})
	check(1, "iphone (apns): bad_token: 400 BadDeviceToken: the token may be for the other environment",
		`debug (apns-sandbox): not_configured: no key is set for provider "apns-sandbox"`, "2 of 3 devices")
}

const pushAPIKey = "an-api-key-for-the-push-test"

func TestKeyFileSettings(t *testing.T) {
	server := providertest.New(t)
	home := t.TempDir()
	t.Setenv("HOME", home)
	key := filepath.Join(home, "AuthKey_"+providertest.KeyID+" (1).p8")
	if err := os.Rename(server.AppleKeyFile, key); err != nil {
		t.Fatal(err)
	}
	entry := "~/" + filepath.Base(key) + " team=" + providertest.Team + " topic=a.b"
	cfg, from, err := load(t, "dev: true\napns:\n  - "+entry+"\n  - "+entry+" environment=sandbox\n", nil)
	if err == nil {
		err = cfg.check(from)
	}
	if err != nil || len(cfg.APNs) != 2 || !cfg.Push {
		t.Errorf("got %q, %v", cfg.APNs, err)
	}
	text, _ := os.ReadFile(key)
	secret := strings.Split(string(text), "\n")[2]
	for value, valid := range map[string]bool{entry: true, string(text): false} {
		out, err := command("serve", "--dev", "--print-config", "--apns", value)
		if (err == nil) != valid || strings.Contains(out, secret) || !valid && strings.Contains(err.Error(), secret) {
			t.Errorf("got %v, or the key was printed", err)
		}
	}
}
