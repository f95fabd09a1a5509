package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// copyOf copies the data directory of a node that does not run.
func copyOf(t *testing.T, m *peer) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(dir, os.DirFS(m.data())); err != nil {
		t.Fatal(err)
	}
	return dir
}

func (m *peer) data() string {
	for i, arg := range m.args {
		if arg == "--data" {
			return m.args[i+1]
		}
	}
	panic(m.name + " has no data")
}

// end kills the processes of nodes.
func end(t *testing.T, nodes ...*peer) {
	t.Helper()
	for _, m := range nodes {
		if err := m.cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		<-m.ended
	}
}

// refused wants a process to end with one line that contains a text.
func (m *peer) refused(t *testing.T, text string) {
	t.Helper()
	code := m.exit()
	last := m.lines[len(m.lines)-1]
	if code != 1 || !strings.Contains(last, text) {
		t.Errorf("%s ended with %d: %q", m.name, code, m.lines)
	}
	t.Log(last)
}

// One node of three gets last night's copy of its disk. With a node that was down meanwhile it would be a majority that
// has forgotten what was acknowledged.
func TestOlderDisk(t *testing.T) {
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2, n3 := f.nodes["n1"], f.nodes["n2"], f.nodes["n3"]
	for _, m := range f.nodes {
		f.start(m)
	}
	f.eventually("an even cluster", func() string { return f.even(n1, 3) })
	f.publish(n1, "before the copy")
	f.stop(n1)
	old := copyOf(t, n1)
	f.start(n1)
	n1.line("ready listen=")
	f.publish(n1, "seen by all")
	f.stop(n2)
	f.publish(n3, "seen by two")
	end(t, n1, n3)

	if err := os.RemoveAll(n1.data()); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(old, n1.data()); err != nil {
		t.Fatal(err)
	}
	f.start(n2)
	f.start(n1)
	n1.refused(t, "older copy")
	f.start(n1) // again, as a supervisor would
	n1.refused(t, "older copy")

	f.start(n3)
	n3.line("ready listen=")
	f.reader(n3, "u7")("seen by two")
}

// A copy of a node's directory that is started elsewhere is not a second node of that name.
func TestClonedDisk(t *testing.T) {
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2 := f.nodes["n1"], f.nodes["n2"]
	for _, m := range f.nodes {
		f.start(m)
	}
	f.eventually("an even cluster", func() string { return f.even(n1, 3) })
	f.stop(n1)
	dir := copyOf(t, n1)
	f.start(n1)
	n1.line("ready listen=")
	f.eventually("n1 leads again", func() string { return f.even(n2, 3) })
	c := f.crowd(n1, n2, "ann")

	clone := f.add("n1", "--data", dir)
	f.nodes["n1"] = n1
	f.start(clone)
	clone.refused(t, "STORE_COPIED")
	c.live()
	c.steady()
	f.publish(n2, "to all")
	f.reader(n1, "u7")("to all")
}
