package cluster

import (
	"strings"
	"syscall"
	"testing"
)

// A core dies for good and another takes its name. Then the old machine comes back with its directory: it is refused,
// and takes nothing from its successor. A node that is restarted finds the others although nobody is left where its
// join list points.
func TestSuccessor(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2, former := f.Nodes["n1"], f.Nodes["n2"], f.Nodes["n3"]
	for _, m := range f.Nodes {
		f.Start(m)
	}
	f.Eventually("an even cluster", func() string { return f.CheckBalanced(n1, 3) })
	former.Signal(syscall.SIGKILL)
	former.Wait()
	n3 := f.Add("n3", "--data", t.TempDir())
	f.Start(n3)
	f.expectReadyOnlyWithShare(n3)
	n3.WaitLine("ready listen=")
	f.Eventually("n3 is whole again", func() string { return f.CheckBalanced(n1, 3) })
	c := f.crowd(n3, n1, "ann")

	f.Start(former)
	if code := former.Wait(); code != 1 {
		t.Errorf("the former n3 ended with %d", code)
	}
	if last := former.LastLine(); !strings.Contains(last, "empty data directory") {
		t.Errorf("it said %q", former.Lines())
	}
	c.live()
	c.steady()

	f.Join = "127.0.0.1:1" // where nobody is
	f.Stop(n2)
	f.Start(n2)
	n2.WaitLine("ready listen=")
	f.Eventually("n2 is back", func() string { return f.CheckBalanced(n2, 3) })
	f.crowd(n2, n3, "bob").steady()
	f.publish(n2, "to all")
}
