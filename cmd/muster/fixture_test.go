package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/node"
)

// These tests only load settings. They start no node, so nothing contacts the hosts.
const productionConfig = `
data: /var/lib/production
bind: 192.0.2.1
join: [production.example:7946]
cluster-secret-file: /etc/production/secret
tls-cert: /etc/production/cert
tls-key: /etc/production/key
api-key: the-key-of-the-production-backend
jwks-url: https://production.example/jwks
issuer: production
audience: production
user-claim: production_id
webhook: https://production.example/events
webhook-secret: file:/etc/production/webhook.key
pusher: true
pusher-key: production
pusher-secret: file:/etc/production/pusher.key
check-hook: https://production.example/check
check-rooms: [team]
check-content: [profile]
launch-hook: https://production.example/launch
audience-hook: https://production.example/contacts
pusher-webhook: https://production.example/pusher
fcm: /etc/production/fcm.json
webpush-hosts: [production.example]
file-store: https://production.example/files
backup-location: https://production.example/backups
backup-if-empty: restore
trace-endpoint: https://production.example/traces
log-format: json
bots: [helper]
room-defaults: ["team:send=moderators"]
`

func loadFixture(t *testing.T, flags ...string) (cfg Config, printed string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "muster.yaml")
	if err := os.WriteFile(file, []byte(productionConfig), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := serveCommand()
	if err := cmd.ParseFlags(append([]string{"--dev", "--fixture", "--config", file}, flags...)); err != nil {
		t.Fatal(err)
	}
	cfg, _, err := loadServerConfig(cmd.Flags())
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, s := range settings() {
		fmt.Fprintln(&out, s.Name, s.In(cfg))
	}
	return cfg, out.String()
}

func TestFixtureReachesNothingInItsConfiguration(t *testing.T) {
	cfg, printed := loadFixture(t)
	for line := range strings.Lines(printed) {
		if strings.Contains(line, "production") {
			t.Error("the fixture uses", line)
		}
	}
	if cfg.Data != "" || cfg.Bind != "" || cfg.JWTKey != devSecret || !slices.Equal(cfg.APIKey, []string{devSecret}) {
		t.Error("want a temporary, standalone node with the development keys:\n", printed)
	}
	if !cfg.Events || !cfg.Push || cfg.LogFormat != "text" || len(cfg.Bots) != 1 || len(cfg.RoomDefaults) != 1 {
		t.Error("want the app's behavior, and a log that fixtures can read:\n", printed)
	}
}

func TestFixtureTakesAReceiverAsAFlag(t *testing.T) {
	const hook = "http://127.0.0.1:1/check"
	cfg, printed := loadFixture(t, "--check-hook", hook, "--webhook-secret", node.DevWebhookSecret)
	if cfg.CheckHook != hook || !slices.Equal(cfg.CheckRooms, []string{"team"}) {
		t.Error("want the flag's hook with the file's rooms:\n", printed)
	}
}

func TestFixtureTakesNoURLFromAFile(t *testing.T) {
	for _, s := range settings() {
		if strings.HasPrefix(s.Help, "URL") && s.suitsFixture() {
			t.Errorf("%s is a URL; add it to notForFixtures", s.Name)
		}
	}
}
