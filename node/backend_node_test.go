package node_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"testing"
	"time"
)

// What TestBackendOverAFailover shows of the package for Go, testdata/backend.mjs shows of that for Node.
//
//muster:race release runs a whole cluster in one process
func TestNodeBackendOverAFailover(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	run, log := exec.CommandContext(ctx, "node", "--experimental-websocket", "testdata/backend.mjs"), &bytes.Buffer{}
	run.Env = append(os.Environ(), "WEBHOOK_SECRET="+hookSecret, "API_KEY="+backendKey, "TOKEN_KEY="+tokenSecret)
	run.Stderr = log
	to, from := json.NewEncoder(must(run.StdinPipe())), bufio.NewScanner(must(run.StdoutPipe()))
	must(0, run.Start())
	if from.Scan() {
		nodes := backendCluster(t, from.Text())
		to.Encode(map[string]any{"urls": apiURLs(nodes...), "socket": nodes[1].URL()})
		if from.Scan() {
			nodes[0].Kill()
			to.Encode(true)
		}
	}
	if err := run.Wait(); err != nil {
		t.Errorf("%v\n%s", err, log.Bytes()[max(0, log.Len()-4000):])
	}
}
