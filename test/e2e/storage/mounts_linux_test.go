package storage

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func TestReadOnlyDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var ids []string
	servedData(t, dir, func(api string) { ids = storeFor(t, api, "ann", 3) })
	mounted := t.TempDir()
	if err := syscall.Mount(dir, mounted, "", syscall.MS_BIND, ""); err != nil {
		t.Fatalf("cannot mount, which needs root: %v", err)
	}
	defer func() { _ = syscall.Unmount(mounted, syscall.MNT_DETACH) }()
	if err := syscall.Mount("", mounted, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, ""); err != nil {
		t.Fatalf("cannot mount read-only, which needs root: %v", err)
	}
	refused(t, mounted, []string{"STORE_READ_ONLY", "make it writable"})
	_, url, _ := testkit.Serve(t, "--data", dir)
	expectStored(t, url, "ann", ids)
}

// mountDisk mounts a small disk for a test.
func mountDisk(t *testing.T, size, kind string) string {
	t.Helper()
	dir := t.TempDir()
	if err := syscall.Mount("none", dir, kind, 0, "size="+size); err != nil {
		t.Fatalf("cannot mount a small disk, which needs root: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// fill takes room from a disk until left bytes are free.
func fill(t *testing.T, disk string, left int64, name ...string) (file string) {
	t.Helper()
	var s syscall.Statfs_t
	if err := syscall.Statfs(disk, &s); err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(disk, "filler")
	if len(name) > 0 {
		file = name[0]
	}
	f, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if free := int64(s.Bavail) * s.Bsize; free > left {
		if err := syscall.Fallocate(int(f.Fd()), 0, 0, free-left); err != nil {
			t.Fatal(err)
		}
	}
	return file
}

// A disk that is low refuses durable changes and says so; when there is room again it goes on.
// A disk that is full ends the server; with room it starts and has everything.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	disk := mountDisk(t, "1400m", "tmpfs")
	dir := filepath.Join(disk, "data")
	p, _, api := testkit.Serve(t, "--data", dir)
	ids := storeFor(t, api, "ann", 5)

	filler := fill(t, disk, 200<<20)
	c := &campaign{t: t, api: api}
	wait.Until(t, "low disk in /readyz", func() bool { return strings.Contains(readyz(t, api), "disk") })
	_, again, err := c.publishOnce(t.Context(), uuid.Must(uuid.NewV7()).String(), message{user: "ann", body: "1"})
	if err == nil || !again {
		t.Errorf("a publish on a low disk: %v, to be tried again: %v", err, again)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "ready again", func() bool { return readyz(t, api) == "" })
	ids = append(ids, storeFor(t, api, "ann", 5)...)

	// Full at once: what is acknowledged until the server notices, or ends, is kept.
	filler = fill(t, disk, 0)
	for deadline := time.Now().Add(2 * time.Second); time.Now().Before(deadline); {
		id := uuid.Must(uuid.NewV7()).String()
		if _, _, err := c.publishOnce(t.Context(), id, message{user: "ann", body: "1"}); err == nil {
			ids = append(ids, id)
		} else {
			break
		}
	}
	if err := p.Cmd.Process.Kill(); err != nil { // it has ended by itself
		p.WaitLine("muster: the server stopped: ")
		if code := p.Wait(); code != 1 {
			t.Errorf("exit code %d: %q", code, p.Lines())
		}
	}
	p.Wait()
	p = testkit.Start(t, "serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--data", dir)
	p.WaitLine("the disk is too full") // the ballast let it start; it takes no writes
	p.Signal(syscall.SIGKILL)
	p.Wait()
	fill(t, disk, 0, filler+"2")
	refused(t, dir, []string{"STORE_DISK_FULL", "free up disk space"})
	for _, name := range []string{filler, filler + "2"} {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	_, url, _ := testkit.Serve(t, "--data", dir)
	expectStored(t, url, "ann", ids)
}
