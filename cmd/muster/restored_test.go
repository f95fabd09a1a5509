package main

import (
	"testing"
)

// One backup on two nodes, as an operator does who wants the cluster back: the second one does not become a cluster of
// its own beside the first. What has served once serves on, whoever comes back.
func TestRestoredTwice(t *testing.T) {
	f := &fleet{t: t, nodes: map[string]*peer{}}
	n1, n2 := f.add("n1", "--data", t.TempDir()), f.add("n2", "--data", t.TempDir())
	f.join = n1.gossip + "," + n2.gossip
	file := smallBackup(t)
	for _, m := range f.nodes {
		if out, err := command("restore", file, "--data", m.data()); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	f.start(n1)
	n1.line("ready listen=")
	f.start(n2)
	n2.refused(t, "second cluster beside that of node n1")

	f.stop(n1)
	f.start(n2)
	n2.line("ready listen=")
	f.start(n1)
	n1.line("ready listen=")
}
