package storage

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/persistence"
	"muster/test/testkit"
)

// servedData starts a server process on dir, lets f use it and stops it.
func servedData(t *testing.T, dir string, f func(api string), args ...string) {
	t.Helper()
	p, _, api := testkit.Serve(t, append([]string{"--data", dir, "--log-level", "warn"}, args...)...)
	if f != nil {
		f(api)
	}
	p.Signal(syscall.SIGTERM)
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d: %q", code, p.Lines())
	}
}

// storeFor publishes n messages to ann over HTTP and returns their ids.
func storeFor(t *testing.T, api, user string, n int) (ids []string) {
	t.Helper()
	c := &campaign{t: t, api: api}
	for i := range n {
		id := uuid.Must(uuid.NewV7()).String()
		if _, err := c.publish(t.Context(), id, message{user: user, body: fmt.Sprintf(`{"n":%d}`, i)}); err != nil {
			t.Fatal(err)
		}
		ids = append(ids, id)
	}
	return ids
}

// expectStored reads the outbox of a user as its first device and wants it to begin with these ids in this order.
func expectStored(t *testing.T, url, user string, ids []string) {
	t.Helper()
	c := &campaign{t: t, url: url, sent: map[string]message{}, acked: map[string]bool{}, got: map[string][]uint64{}, devices: map[string]*inbound{}}
	got := c.outbox(user, len(ids))
	for i, id := range ids {
		if i >= len(got) || got[i] != id {
			t.Fatalf("the outbox of %s holds %d entries of %d; entry %d should be %s: %.200q", user, len(got), len(ids), i, id, got[min(i, len(got)):])
		}
	}
}

// refused starts a server on dir that must end with exit code 1 and one line that holds
// all the texts.
func refused(t *testing.T, dir string, texts []string, args ...string) {
	t.Helper()
	p := testkit.Start(t, append([]string{"serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--data", dir, "--log-level", "error"}, args...)...)
	if code := p.Wait(); code != 1 {
		t.Fatalf("exit code %d: %q", code, p.Lines())
	}
	last := p.LastLine()
	for _, text := range texts {
		if !strings.Contains(last, text) {
			t.Errorf("line %q, want %q in it", last, text)
		}
	}
	if !strings.HasPrefix(last, "muster: ") {
		t.Errorf("line %q does not say who speaks", last)
	}
}

func TestOneProcessPerDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p, url, api := testkit.Serve(t, "--data", dir)
	refused(t, dir, []string{"STORE_LOCKED", dir, "stop the other process"})
	if _, err := testkit.Run(t, "backup", filepath.Join(t.TempDir(), "b"), "--data", dir); testkit.ExitCode(err) != 1 {
		t.Errorf("an offline backup beside a server: %v", err)
	}
	ids := storeFor(t, api, "ann", 3)
	expectStored(t, url, "ann", ids)
	p.Signal(syscall.SIGTERM)
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

func TestDirectoryOfAnotherCluster(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	servedData(t, dir, nil)
	refused(t, dir, []string{"STORE_FOREIGN", dir}, "--cluster-id", "ours")
	servedData(t, dir, nil, "--cluster-id", testkit.Identity(t, dir).Cluster)
}

func TestNewerDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var ids []string
	servedData(t, dir, func(api string) { ids = storeFor(t, api, "ann", 3) })
	format := filepath.Join(dir, "FORMAT")
	old, err := os.ReadFile(format)
	if err != nil {
		t.Fatal(err)
	}
	write(t, format, []byte("muster data directory, format 99\n"))
	refused(t, dir, []string{"STORE_NEWER", "99"})
	write(t, format, old)
	_, url, _ := testkit.Serve(t, "--data", dir)
	expectStored(t, url, "ann", ids)
}

func write(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := os.WriteFile(name, data, 0o644); err != nil {
		t.Fatal(err)
	}
}

// filesOf lists the files of a directory tree by the end of their names, the largest first.
func filesOf(t *testing.T, dir, suffix string) (names []string) {
	t.Helper()
	size := map[string]int64{}
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && strings.HasSuffix(name, suffix) {
			var info fs.FileInfo
			if info, err = e.Info(); err == nil {
				size[name] = info.Size()
				names = append(names, name)
			}
		}
		return err
	})
	if err != nil || len(names) == 0 {
		t.Fatalf("no files *%s in %s: %v", suffix, dir, err)
	}
	slices.SortFunc(names, func(a, b string) int { return int(size[b] - size[a]) })
	return names
}

// A log that ends before what had been synced is refused, and with the log put back
// nothing is missing.
func TestTruncatedLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var ids []string
	servedData(t, dir, func(api string) { ids = storeFor(t, api, "ann", 50) })
	kept := testkit.CopyDir(t, dir)
	for _, log := range filesOf(t, dir, ".log") {
		info, err := os.Stat(log)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(log, info.Size()/2); err != nil {
			t.Fatal(err)
		}
	}
	refused(t, dir, []string{"STORE_LOST", "from the other nodes", "restore a backup"})
	_, url, _ := testkit.Serve(t, "--data", kept)
	expectStored(t, url, "ann", ids)
}

func TestCorruptedFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var ids []string
	servedData(t, dir, func(api string) { ids = storeFor(t, api, "ann", 50) })
	servedData(t, dir, nil) // its start makes tables of the log
	kept := testkit.CopyDir(t, dir)
	for _, table := range filesOf(t, dir, ".sst") {
		data, err := os.ReadFile(table)
		if err != nil {
			t.Fatal(err)
		}
		for i := range min(len(data), 4096) {
			data[i] ^= 0x5a
		}
		write(t, table, data)
	}
	refused(t, dir, []string{"STORE_CORRUPT", "from the other nodes", "restore a backup"})
	_, url, _ := testkit.Serve(t, "--data", kept)
	expectStored(t, url, "ann", ids)
}

// shiftTime moves the time that every group has committed.
func shiftTime(t *testing.T, dir string, by time.Duration) {
	t.Helper()
	store, err := persistence.Open(dir, persistence.Options{Ballast: -1})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	groups, err := store.Groups()
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range groups {
		_, state, _, _, err := store.Load(g)
		if err != nil {
			t.Fatal(err)
		}
		state.At += by.Milliseconds()
		if err := store.Write([]persistence.Update{{Group: g, State: &state}}, true); err != nil {
			t.Fatal(err)
		}
	}
}

// To a node that starts, a clock that was set back or ahead by an hour is one that differs from what it
// stored. Nothing acknowledged goes, and what is sent now arrives.
func TestClockJumps(t *testing.T) {
	t.Parallel()
	for name, by := range map[string]time.Duration{"back": time.Hour, "ahead": -time.Hour} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			var ids []string
			servedData(t, dir, func(api string) { ids = storeFor(t, api, "ann", 3) })
			shiftTime(t, dir, by)
			p, _, api := testkit.Serve(t, "--data", dir)
			if by > 0 {
				if line := p.WaitLine("the system clock is behind"); !strings.Contains(line, "behind=1h0m0s") && !strings.Contains(line, "behind=59m") {
					t.Errorf("line %q", line)
				}
			}
			ids = append(ids, storeFor(t, api, "ann", 3)...)
			p.Signal(syscall.SIGKILL)
			p.Wait()
			_, url, _ := testkit.Serve(t, "--data", dir)
			expectStored(t, url, "ann", ids)
		})
	}
}
