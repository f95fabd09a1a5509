package cluster

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

const ownKey = "0123456789abcdef0123456789abcdef"

// A test suite drives `muster demo-cluster` through standard input, with a production configuration.
func TestOwnAppUnderFaults(t *testing.T) {
	t.Parallel()
	var sawBob atomic.Bool
	backend := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), `"bob"`) {
			sawBob.Store(true)
		}
	}))
	t.Cleanup(backend.Close)
	production := t.TempDir()
	config := filepath.Join(t.TempDir(), "muster.yaml")
	settings := fmt.Sprintf("jwt-key: %s\napi-key: %[1]s\nwebhook-secret: whsec_%[1]s\nwebhook: %s\n"+
		"data: %s/data\nbackup-location: %[3]s/backups\nbackup-interval: 1s\ncluster-id: production\nrole: core\n",
		ownKey, backend.URL, production)
	if err := os.WriteFile(config, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	api := testkit.FreeAddress(t)
	cmd := exec.Command(testkit.Binary(t), "demo-cluster", "--config", config, "--script", "-",
		"--listen", "127.0.0.1:0", "--api-listen", api)
	script, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	demo := testkit.StartCommand(t, cmd)
	demo.Timeout = testkit.LongTimeout
	address, _ := demo.WaitReady()
	demo.WaitLine("will call your webhook at " + backend.Listener.Addr().String())

	awaitStatus(t, node.DevSecret, api+"/v1/cluster", "", http.StatusUnauthorized)
	awaitStatus(t, ownKey, api+"/v1/rooms", `{"room":"team:a"}`, http.StatusOK, http.StatusConflict)
	ann := connectWithOwnToken(t, address, config, "ann")

	fmt.Fprint(script, "silence busiest\r\nwait ready\r\n")
	demo.WaitLine("is silent (client connections: 1)")
	demo.WaitLine("the cluster is ready with 2 nodes")
	awaitStatus(t, ownKey, api+"/v1/rooms/team:a", "", http.StatusOK)
	connectWithOwnToken(t, address, config, "bob")
	wait.Until(t, "a webhook about bob", sawBob.Load)
	ann.Await("the socket to be still open", func() bool { return ann.Closed == nil })

	fmt.Fprintln(script, "recover")
	ann.Await("the socket to end with the node's restart", func() bool { return ann.Closed != nil })

	cat := connectWithOwnToken(t, address, config, "cat")
	fmt.Fprintln(script, "kill proxy")
	cat.Await("the socket to end with the proxy", func() bool { return cat.Closed != nil })
	if _, _, err := testkit.Dial(t, "ws://"+address+"/v1/ws", nil); err == nil {
		t.Error("a client has connected although the proxy is down")
	}
	fmt.Fprintln(script, "recover")
	connectWithOwnToken(t, address, config, "cat")
	fmt.Fprintln(script, "exit")
	if code := demo.Wait(); code != 0 || !strings.Contains(demo.Output(), " restart n") {
		t.Errorf("exit code %d:\n%s", code, demo.Output())
	}
	if strings.Contains(demo.Output(), ownKey) {
		t.Error("the output has the user's key")
	}
	if files, err := os.ReadDir(production); err != nil || len(files) > 0 {
		t.Errorf("the production directory has %v: %v", files, err)
	}
}

// awaitStatus repeats a request until it has one of the statuses.
func awaitStatus(t *testing.T, key, target, body string, statuses ...int) {
	t.Helper()
	wait.UntilNoError(t, wait.Timeout, target, func() error {
		if status, text := testkit.Request(t, key, "http://"+target, body); !slices.Contains(statuses, status) {
			return fmt.Errorf("%d %s", status, text)
		}
		return nil
	})
}

func connectWithOwnToken(t *testing.T, address, config, user string) (device *testkit.Device) {
	t.Helper()
	token, err := testkit.Run(t, "token", user, "--config", config)
	if err != nil {
		t.Fatal(err)
	}
	wait.UntilNoError(t, wait.Timeout, user+" to connect", func() error {
		if device, _, err = testkit.Dial(t, "ws://"+address+"/v1/ws", nil); err != nil {
			return err
		}
		reply := device.Request(fmt.Sprintf(`"connect":{"token":%q,"device_id":"phone"}`, strings.TrimSpace(token)))
		if strings.Contains(reply, `"error"`) {
			device.Drop()
			return errors.New(reply)
		}
		return nil
	})
	return device
}
