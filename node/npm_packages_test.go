package node_test

import (
	"bufio"
	"fmt"
	"path/filepath"
	"testing"

	muster "muster/clients/go"
	"muster/node"
)

//muster:needs the npm packages in testdata/pusher
func TestEventSourcePackageResumesBeforeTheFirstEvent(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{Events: true, APIKey: []string{backendKey}})
	run := nodeJS(t, "eventsource.js", fmt.Sprint("http://", n.APIAddr()), backendKey)
	run.Stderr = t.Output()
	input, output := must(run.StdinPipe()), bufio.NewScanner(must(run.StdoutPipe()))
	must(0, run.Start())
	if output.Scan() {
		connect(t, n, "ann", muster.Options{})
	}
	input.Close()
	if err := run.Wait(); err != nil {
		t.Error(err)
	}
}

//muster:needs the npm packages in testdata/pusher
func TestOpenAPIGeneratesUsableTypeScript(t *testing.T) {
	t.Parallel()
	document := must(filepath.Abs("../cmd/muster/testdata/openapi.json"))
	if out, err := nodeJS(t, "openapi.js", document, t.TempDir()).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
