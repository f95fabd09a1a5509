package main

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"

	"muster/node/durable"
	"muster/persistence"
	"muster/test/testkit"
)

// The root of a volume cannot be replaced, and some file systems put a directory of their own in it.
func TestRestoreIntoVolume(t *testing.T) {
	file, volume := smallBackup(t), t.TempDir()
	if err := os.Mkdir(filepath.Join(volume, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	was, err := os.Stat(volume)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := command("restore", file, "--data", volume); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if is, err := os.Stat(volume); err != nil || !os.SameFile(was, is) {
		t.Errorf("the directory was replaced: %v", err)
	}
	if id := testkit.Identity(t, volume); id.Node == 0 || id.Node == 1 {
		t.Errorf("identity %+v", id)
	}
}

func smallBackup(t *testing.T) (file string) {
	t.Helper()
	from, file := t.TempDir(), filepath.Join(t.TempDir(), "b")
	node, err := durable.Open(durable.Config{Dir: from, Store: persistence.Options{Ballast: -1, Create: &persistence.Identity{Node: 1}}})
	if err != nil {
		t.Fatal(err)
	}
	if out, err := command("backup", filepath.Join(t.TempDir(), "b"), "--data", from); err == nil || !strings.Contains(err.Error(), "running server instead: muster backup") {
		t.Errorf("beside the process that uses it: %v: %s", err, out)
	}
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	if out, err := command("backup", file, "--data", from); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return file
}

// A backup that is cut off is to blame itself, not the directory, and leaves no directory.
func TestRestoreCutOff(t *testing.T) {
	file, dir := smallBackup(t), filepath.Join(t.TempDir(), "new", "data")
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, left := range []int{0, 3, len(whole) / 2, len(whole) - 1} {
		if err := os.WriteFile(file, whole[:left], 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := command("restore", file, "--data", dir)
		if exitCode(err) != 1 || !strings.HasPrefix(err.Error(), file+": ") || strings.Contains(err.Error(), dir) {
			t.Errorf("%d of %d bytes: %v", left, len(whole), err)
		}
		if _, err := os.Stat(filepath.Dir(dir)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%d of %d bytes: a directory stays behind: %v", left, len(whole), err)
		}
	}
}

// Whatever ends a backup early, no part of a file stays behind, and the error says what it was.
func TestBackupFails(t *testing.T) {
	dir := t.TempDir()
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	err := saveBackup(cmd, filepath.Join(dir, "b"), func(cmd *cobra.Command, w io.Writer) error {
		if err := syscall.Kill(os.Getpid(), syscall.SIGTERM); err != nil {
			return err
		}
		<-cmd.Context().Done()
		_, err := w.Write([]byte("more"))
		return err
	})
	if exitCode(err) != 1 || !strings.Contains(err.Error(), "signal") {
		t.Error("after a signal:", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("%v stays behind: %v", left, err)
	}
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	cmd.SetOut(full)
	cmd.SetContext(t.Context())
	err = saveBackup(cmd, "-", func(_ *cobra.Command, w io.Writer) error {
		_, err := w.Write([]byte("a backup"))
		return faultf("the response was cut off: %w", err)
	})
	if err == nil || err.Error() != "cannot write standard output: no space left on device" {
		t.Error("on a full disk:", err)
	}
}
