package node_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"muster/node"
	"muster/test/testkit"
)

// The programs of clients/js/live, which need a server: the hooks with React, the client with React Native's globals.
func TestJavaScript(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{Dev: true, Search: []string{"chat", "direct"}, Bots: []string{"ai-helper"}})
	programs := must(filepath.Glob("../clients/js/live/*.live.js"))
	if len(programs) == 0 {
		t.Fatal("no programs")
	}
	for _, program := range programs {
		t.Run(filepath.Base(program), func(t *testing.T) {
			run := exec.CommandContext(t.Context(), "node", program)
			run.Env = append(os.Environ(), "ADDRESS="+n.Addr().String(), "API="+testkit.APIURL(n))
			if out, err := run.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
