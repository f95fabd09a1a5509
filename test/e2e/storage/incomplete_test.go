package storage

import (
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"muster/test/testkit"
)

func readTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, name := range filesOf(t, dir, "") {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(data)
	}
	return files
}

// Every command refuses an incomplete copy and leaves it unchanged. A cluster member does not join as a new node.
func TestIncompleteCopyIsLeftUnchanged(t *testing.T) {
	t.Parallel()
	dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	servedData(t, dir, func(api string) { storeFor(t, api, "ann", 5) })
	if out, err := testkit.Run(t, "backup", backup, "--data", dir); err != nil { // also turns the log into a table
		t.Fatal(out, err)
	}
	for _, name := range []string{filepath.Join(dir, "FORMAT"), filesOf(t, dir, ".sst")[0]} {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	before := readTree(t, dir)

	want := []string{"STORE_UNRECOGNIZED", dir, "copy the whole directory again"}
	refused(t, dir, want)
	peer, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	refused(t, dir, want, "--join", peer.Addr().String(), "--cluster-secret", "a secret for this test alone",
		"--bind", "127.0.0.1")
	for code, commands := range map[string][][]string{
		"STORE_UNRECOGNIZED": {{"inspect"}, {"unsafe-recover", "--all", "--yes"}, {"backup", backup + "2"}},
		"STORE_NOT_EMPTY":    {{"restore", backup}},
	} {
		for _, args := range commands {
			_, err := testkit.Run(t, append(args, "--data", dir)...)
			if testkit.ExitCode(err) != 1 || !strings.Contains(err.Error(), code) {
				t.Errorf("%s: %v, want %s", args[0], err, code)
			}
		}
	}
	if !maps.Equal(before, readTree(t, dir)) {
		t.Error("the directory has changed")
	}
}
