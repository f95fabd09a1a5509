package main

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestDemoClusterTakesOnlyTheSettingsOfTheApp(t *testing.T) {
	const key = "0123456789abcdef0123456789abcdef"
	file := filepath.Join(t.TempDir(), "muster.yaml")
	text := "\ufeffapi-key: " + key + "\r\n" + `
issuer: 007
reciprocal: []
data: $NOT_SET_HERE/muster
join: [db.invalid:7946]
cluster-secret: file:/missing/secret
tls-cert: /missing/cert.pem
file-store: https://s3.invalid/files
audit: /missing/audit
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	environ := []string{"MUSTER_CONFIG=" + file, "MUSTER_JWT_KEY=" + key, "MUSTER_BACKUP_LOCATION=/missing/backups"}
	flags := demoClusterCommand().Flags()
	var out strings.Builder
	if app, err := loadDemoApp(flags, environ, &out); app != nil || err != nil {
		t.Fatalf("the environment alone has changed the demo: %v, %v", app, err)
	}

	if err := flags.Parse([]string{"--bots", "a", "--bots", "b", "--file-region", "here"}); err != nil {
		t.Fatal(err)
	}
	app, err := loadDemoApp(flags, environ, &out)
	if err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	want := map[string]any{
		"api-key": []any{key, app.APIKey}, "jwt-key": key, "issuer": "007", "reciprocal": []any{},
		"bots": []any{"a", "b"}, "file-region": "here",
	}
	if err := yaml.Unmarshal(app.Settings, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the nodes get %v, want %v: %v", got, want, err)
	}
	if !strings.Contains(out.String(), "data, join, cluster-secret, tls-cert, file-store, backup-location, audit") {
		t.Errorf("the ignored settings are not reported: %s", &out)
	}
}

func TestDemoClusterRejectsBadFlags(t *testing.T) {
	for args, want := range map[string]string{
		"--faults thaw":              `"thaw" is not a fault`,
		"--faults=":                  "the list is empty",
		"--faults kill --outage -1s": "cannot be negative",
		"--faults kill --script -":   "both set",
		"--script missing.txt":       "cannot read --script",
		"--api-listen 8001":          "not a loopback address",
		"--dev --data here":          "--data",
		"--client-rooms":             "no key for client tokens",
	} {
		_, err := command(strings.Fields("demo-cluster --listen 127.0.0.1:0 " + args)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}
