package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// warnings returns what a command line prints before its command would run.
func warnings(t *testing.T, line string) string {
	root := newRoot()
	visitCommands(root, func(cmd *cobra.Command) { cmd.RunE = func(*cobra.Command, []string) error { return nil } })
	var stderr bytes.Buffer
	root.SetErr(&stderr)
	if root.SetArgs(strings.Fields(line)); root.Execute() != nil {
		t.Errorf("%s is refused", line)
	}
	return stderr.String()
}

func TestIgnoredFlagsWarn(t *testing.T) {
	file := filepath.Join(t.TempDir(), "muster.yaml")
	if err := os.WriteFile(file, []byte("api-listen: 127.0.0.1:1\ncheck-timeout: 2s"), 0o600); err != nil {
		t.Fatal(err)
	}
	environment = func() []string { return []string{"MUSTER_API_KEY=from-the-environment", "MUSTER_CONFIG=" + file} }
	defer func() { environment = func() []string { return nil } }()
	for line, want := range map[string]string{
		"cluster --app shop":                                     "muster: warning: --app has no effect",
		"purge --app shop":                                       "--app has no effect",
		"cluster --json --shards":                                "--shards has no effect with --json",
		"top --api http://a --api-listen b:1":                    "--api-listen has no effect with --api",
		"drain n1 --undo --reduce":                               "--reduce has no effect with --undo",
		"backup f --data d --api-key secret":                     "--api-key has no effect with --data",
		"import f --check --app shop":                            "--app has no effect with --check",
		"import f --check --api-listen a:1":                      "--api-listen has no effect with --check",
		"backup f --data d --api-listen a:1":                     "--api-listen has no effect with --data",
		"inspect --data d --app shop":                            "--app has no effect without --user",
		"watch ann --token t --as bob":                           "--as has no effect with --token",
		"bench push --half":                                      "--half has no effect in this scenario",
		"serve --dev --check-timeout 2s --log-format json":       `"msg":"--check-timeout has no effect without`,
		"serve --dev --role edge --join 127.0.0.1:1 --search a":  "--search has no effect on an edge node",
		"serve --dev":                                            "",
		"cluster --api http://a --json=false --shards":           "",
		"backup f --data d":                                      "",
		"usage --app shop":                                       "",
		"export f --app shop":                                    "",
		"bench churn --conns 9":                                  "--conns has no effect in this scenario",
		"bench push --duration 1s":                               "--duration has no effect in this scenario",
		"bench watch --half":                                     "",
		"serve --dev --pusher --pusher-app-id 7 --search team:/": "",
	} {
		got := warnings(t, line)
		if !strings.Contains(got, want) || strings.Count(got, "\n") != min(len(want), 1) ||
			strings.Contains(got, "secret") {
			t.Errorf("%s prints %q, want %q", line, got, want)
		}
	}
}

// A command that calls only routes without an app must use addClusterAPIFlags.
func TestCommandsThatTakeAnApp(t *testing.T) {
	const want = "bench explain export import inspect push test restore retention token usage"
	var got []string
	visitCommands(newRoot(), func(cmd *cobra.Command) {
		if f := cmd.Flag("app"); f != nil && !f.Hidden {
			got = append(got, strings.TrimPrefix(cmd.CommandPath(), "muster "))
		}
	})
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		t.Errorf("these commands offer --app: %q; add a command here only if it uses the flag", got)
	}
}

func TestBackupOfOneAppIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "backup")
	for _, source := range []string{"--api=http://127.0.0.1:1", "--data=" + t.TempDir()} {
		_, err := command("backup", file, "--app", "shop", source)
		if _, missing := os.Stat(file); exitCode(err) != 2 || !strings.Contains(err.Error(), "muster export") ||
			missing == nil {
			t.Errorf("%s: %v, %v", source, err, missing)
		}
	}
}
