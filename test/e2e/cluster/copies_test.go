package cluster

import (
	"os"
	"strings"
	"testing"

	"muster/test/testkit"
)

// expectRefusal wants a process to end with one line that contains a text.
func expectRefusal(t *testing.T, m *testkit.Member, text string) {
	t.Helper()
	code := m.Wait()
	last := m.LastLine()
	if code != 1 || !strings.Contains(last, text) {
		t.Errorf("%s ended with %d: %q", m.Name, code, m.Lines())
	}
	t.Log(last)
}

// One node of three gets last night's copy of its disk. With a node that was down meanwhile it would be a majority that
// has forgotten what was acknowledged.
func TestOlderDisk(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2, n3 := f.Nodes["n1"], f.Nodes["n2"], f.Nodes["n3"]
	for _, m := range f.Nodes {
		f.Start(m)
	}
	f.Eventually("an even cluster", func() string { return f.CheckBalanced(n1, 3) })
	f.publish(n1, "before the copy")
	f.Stop(n1)
	old := testkit.CopyDir(t, n1.Data())
	f.Start(n1)
	n1.WaitLine("ready listen=")
	f.publish(n1, "seen by all")
	f.Stop(n2)
	f.publish(n3, "seen by two")
	n1.Kill()
	n3.Kill()

	if err := os.RemoveAll(n1.Data()); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(old, n1.Data()); err != nil {
		t.Fatal(err)
	}
	f.Start(n2)
	f.Start(n1)
	expectRefusal(t, n1, "older copy")
	f.Start(n1) // again, as a supervisor would
	expectRefusal(t, n1, "older copy")

	f.Start(n3)
	n3.WaitLine("ready listen=")
	f.reader(n3, "u7")("seen by two")
}

// A copy of a node's directory that is started elsewhere is not a second node of that name.
func TestClonedDisk(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2 := f.Nodes["n1"], f.Nodes["n2"]
	for _, m := range f.Nodes {
		f.Start(m)
	}
	f.Eventually("an even cluster", func() string { return f.CheckBalanced(n1, 3) })
	f.Stop(n1)
	dir := testkit.CopyDir(t, n1.Data())
	f.Start(n1)
	n1.WaitLine("ready listen=")
	f.Eventually("n1 leads again", func() string { return f.CheckBalanced(n2, 3) })
	c := f.crowd(n1, n2, "ann")

	clone := f.Add("n1", "--data", dir)
	f.Nodes["n1"] = n1
	f.Start(clone)
	expectRefusal(t, clone, "STORE_COPIED")
	c.live()
	c.steady()
	f.publish(n2, "to all")
	f.reader(n1, "u7")("to all")
}
