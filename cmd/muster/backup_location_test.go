package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func TestBackupTime(t *testing.T) {
	now := time.Date(2027, 1, 31, 16, 30, 0, 0, time.UTC)
	for _, text := range []string{"2027-01-31T14:30:00Z", "2027-01-31T15:30+01:00", "2027-01-31T14:30:00.000Z", "2h"} {
		if at, err := parseBackupTime(text, now); err != nil || now.Sub(at) != 2*time.Hour {
			t.Errorf("%s: %v, %v", text, at, err)
		}
	}
	for _, text := range []string{"2027-01-31", "2027-01-31T14:30:00", "1800000000", "0", "-2h", "yesterday"} {
		if at, err := parseBackupTime(text, now); err == nil {
			t.Errorf("%s is accepted as %v", text, at)
		}
	}
}

func TestBackupSettings(t *testing.T) {
	key, _ := age.GenerateHybridIdentity()
	for want, cfg := range map[string]node.Config{
		"must be a URL":             {BackupLocation: "s3://bucket"},
		"requires backup-access":    {BackupLocation: "http://127.0.0.1:1/bucket"},
		"must be key, aws":          {BackupLocation: "http://127.0.0.1:1/bucket", BackupCredentials: "azure"},
		"inside the data directory": {BackupLocation: "data/backups", Data: "data"},
		"require backup-location":   {BackupRecipient: []string{key.Recipient().String()}},
		"different scopes":          {APIKey: []string{"a/*/read-only:0123456789abcdef", "b/*:0123456789abcdef"}},
		"not a public age key":      {BackupLocation: "backups", BackupRecipient: []string{key.String()}},
	} {
		err := cfg.Check()
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), key.String()) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestChooseKey(t *testing.T) {
	keys := []string{"dash/*/read-only:a", "shop:b", "admin/*:c"}
	if key, app := chooseKey(keys, false); key != "b" || app != "shop" {
		t.Errorf("a command in one app uses the key %q of the app %q", key, app)
	}
	if key, _ := chooseKey(keys, true); key != "c" {
		t.Errorf("a command for all apps uses the key %q", key)
	}
}

// A backup that was made by hand and encrypted is restored with the ledger, if the setting names its location.
//
//muster:race release overloads its nodes unless it runs alone
func TestRestoreFileWithLedger(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	run := func(args ...string) string {
		t.Helper()
		out, err := testkit.Run(t, args...)
		if err != nil {
			t.Fatal(args, err)
		}
		return out
	}
	n := testkit.StartNode(t, node.Config{Dev: true, Data: path("data")})
	testkit.Call(t, testkit.APIURL(n), "/v1/rooms", `{"room":"team:1","members":["ann","erin"]}`)
	run("backup", path("before the location"), "--api", testkit.APIURL(n))
	n.Stop()
	n = testkit.StartNode(t, node.Config{Dev: true, Data: path("data"), BackupLocation: path("location")})
	api := testkit.APIURL(n)
	wait.Until(t, "the first backup", func() bool {
		return testkit.CallJSON[node.ClusterDoc](t, n, node.ClusterPath, "").Backup.LastAt != 0
	})
	key, _ := age.GenerateHybridIdentity()
	var file strings.Builder
	w, _ := age.Encrypt(&file, key.Recipient())
	_, _ = w.Write([]byte(run("backup", "-", "--api", api)))
	_ = w.Close()
	for name, text := range map[string]string{
		"file": file.String(), "key": key.String(), "yaml": "backup-location: " + path("location"),
	} {
		if err := os.WriteFile(path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	testkit.Call(t, api, "/v1/users/erin/revoke", "{}")
	testkit.CallMethod(t, "DELETE", api+"/v1/users/erin", "")
	n.Stop() // stores the ledger's last entries

	if _, err := testkit.Run(t, "verify", path("file")); err == nil || !strings.Contains(err.Error(), "KEY_WRONG") {
		t.Errorf("without the key: %v", err)
	}
	run("restore", path("file"), "--identity", path("key"), "--config", path("yaml"), "--data", path("new"))
	if _, err := testkit.Run(t, "backup", path("copy"), "--data", path("new")); err == nil {
		t.Error("an offline backup drops the erasures that are not applied yet")
	}
	run("restore", path("before the location"), "--config", path("yaml"), "--data", path("older"))
	for _, data := range []string{"new", "older"} {
		api = testkit.APIURL(testkit.StartNode(t, node.Config{Dev: true, Data: path(data)}))
		if members := testkit.Call(t, api, "/v1/rooms/team:1/members", ""); strings.Contains(members, "erin") ||
			!strings.Contains(members, "ann") {
			t.Errorf("%s: the members are %s", data, members)
		}
	}
}
