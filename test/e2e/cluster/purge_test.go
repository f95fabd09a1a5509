package cluster

import (
	"net/http"
	"strings"
	"testing"

	"muster/node"
)

func TestPurgeWaitsForADownNodeButNotForALostOne(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	for _, m := range f.Nodes {
		f.Start(m)
	}
	n1, n3 := f.Nodes["n1"], f.Nodes["n3"]
	f.Eventually("an even cluster", func() string { return f.CheckBalanced(n1, 3) })
	n3.Kill()
	f.Eventually("n3 is down", func() string { return f.CheckState("n3", "down") })
	status, response := f.Call(n1, node.DevSecret, node.PurgePath, "-")
	if status == http.StatusOK || !strings.Contains(response, "node n3") {
		t.Errorf("while n3 is down: %d %s", status, response)
	}
	f.awaitOutput([]string{"remove", "n3", "--api", n1.API}, "n3")
	f.awaitOutput([]string{"purge", "--api", n1.API}, "n3 is lost, so wipe its disk")
}
