package browser

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
	"muster/test/testkit/wait"
)

// TestDemoCluster presses each button of `muster demo-cluster`, and ends it with kill -9 while a node is silenced.
// It is not parallel, because three nodes that share the processors with several browsers keep losing their leaders.
//
//muster:tier release drives a cluster and a browser for a demo
func TestDemoCluster(t *testing.T) {
	demo := testkit.Start(t, "demo-cluster", "--listen", "127.0.0.1:0")
	demo.Timeout = testkit.LongTimeout
	b := chrome.StartLight(t)
	address, api := demo.WaitReady()
	checkDemoClusterGuards(t, address)
	b = b.At(address)
	b.Server = demo
	tb := b.Open(t, "/cluster?grace_ms=1000")
	checkOfflineCount(tb)
	navigate(tb, "/cluster?grace_ms=120000")
	awaitCluster(tb, "up", "up", "up")
	requireNobodyOffline(tb, "the users of the previous page")
	tb.Eventually("the sample users chat", chrome.Visible(".mu-message"))

	pressNodeButton(tb, "proxy", "kill", "proxy was killed")
	tb.Eventually("all sockets are gone", `document.querySelectorAll('#between .sockets li').length === 6`)
	saveScreenshot(tb, "cluster-proxy")
	pressNodeButton(tb, "proxy", "restart", "proxy was restarted")
	awaitCluster(tb, "up", "up", "up")
	requireNobodyOffline(tb, "a killed proxy")

	pressNodeButton(tb, "n3", "freeze", "n3 was frozen")
	tb.Eventually("the shards move", `document.querySelectorAll('[data-status="up"] .led').length === 64`)
	saveScreenshot(tb, "cluster-frozen")
	pressNodeButton(tb, "n3", "thaw", "n3 was thawed")
	awaitCluster(tb, "up", "up", "up")
	requireNobodyOffline(tb, "a frozen node")
	pressNodeButton(tb, "n1", "kill", "n1 was killed")
	awaitCluster(tb, "down", "up", "up")
	requireNobodyOffline(tb, "a killed node")
	checkWithAxe(tb, "a node is down")

	pressNodeButton(tb, "n2", "freeze", "n2 was frozen")
	tb.Eventually("the reason to wait", saying("#condition", "Waiting for a majority: n1 and n2 are out"))
	submit(tb, ".mu-main textarea", "sent without a majority")
	tb.Eventually("the messages wait",
		saying("#lost", `\d+ waiting`)+" && "+saying(".mu-message", "sent without a majority"))
	pressNodeButton(tb, "n2", "thaw", "n2 was thawed")
	pressNodeButton(tb, "n1", "restart", "n1 was restarted")
	awaitCluster(tb, "up", "up", "up")

	pid := tb.Eval(`document.querySelector("#n3 small").textContent`)
	pressNodeButton(tb, "n3", "restart", "n3 was restarted")
	tb.Do(chrome.AsPhone)
	tb.Eventually("the page fits a phone", `document.documentElement.scrollWidth <= 360`)
	tb.Eventually("a new process", saying("#n3 small", "pid")+" && "+chrome.Not(chrome.HasText("#n3 small", pid)))
	awaitCluster(tb, "up", "up", "up")

	pressNodeButton(tb, "n2", "silence", "n2 lost power")
	awaitCluster(tb, "up", "silenced", "up")

	absences := tb.Eval(`document.querySelector("#offline .value").textContent`) // possible without a majority
	ann := tb.Eval(`document.querySelector('[data-chip^="user ann"]').dataset.chip.split(" ")[1]`)
	wait.Until(t, "a real absence is counted", func() bool {
		testkit.Request(t, node.DevSecret, "http://"+api+"/v1/users/"+ann+"/disconnect", "{}")
		return tb.Eval(`document.querySelector("#offline .value").textContent`) != absences
	})

	endDemoCluster(t, demo, syscall.SIGKILL)
	tb.Eventually("the page notices", saying("#condition", "The demo has stopped"))
}

// checkOfflineCount keeps the proxy down for longer than the page's grace period.
func checkOfflineCount(tb *chrome.Tab) {
	tb.T.Helper()
	awaitCluster(tb, "up", "up", "up")
	pressNodeButton(tb, "proxy", "kill", "proxy was killed")
	tb.Eventually("all users are counted as offline", chrome.HasText("#offline .value", "6"))
	saveScreenshot(tb, "cluster-offline")
	pressNodeButton(tb, "proxy", "restart", "proxy was restarted")
	awaitCluster(tb, "up", "up", "up")
	tb.Require("their return counts nobody again", chrome.HasText("#offline .value", "6"))
}

func requireNobodyOffline(tb *chrome.Tab, cause string) {
	tb.T.Helper()
	tb.Require("nobody is counted as offline because of "+cause, chrome.HasText("#offline .value", "0"))
}

func pressNodeButton(tb *chrome.Tab, name, action, event string) {
	tb.T.Helper()
	tb.Activate(fmt.Sprintf(`#%s [data-action="%s"][aria-disabled="false"]`, name, action))
	tb.Eventually(event, chrome.HasText(".history td", event))
}

// awaitCluster waits until the nodes have these statuses, those that are up have all actors and sockets, and all
// messages have arrived.
func awaitCluster(tb *chrome.Tab, statuses ...string) {
	tb.T.Helper()
	conditions := []string{
		`document.querySelectorAll('[data-status="up"] .actors li').length === 9`,
		`document.querySelectorAll('[data-status="up"] .sockets li').length === 6`,
		`document.querySelectorAll('[data-status="up"] .led').length === 64`,
		saying("#lost .note", `^[1-9]\d* delivered$`), saying("#pause .value", `^[\d.]+ m?s$`),
		chrome.Visible(`#condition[data-tone="good"]`),
	}
	for i, status := range statuses {
		conditions = append(conditions, chrome.Visible(`#n%d[data-status="%s"]`, i+1, status))
	}
	tb.Eventually(fmt.Sprint("the cluster works with nodes that are ", statuses), strings.Join(conditions, " && "))
	tb.Require("no message is lost", chrome.HasText("#lost .value", "0"))
}

func checkDemoClusterGuards(t *testing.T, address string) {
	for _, c := range []struct {
		path, host, origin string
		want               int
	}{
		{"n1/kill", address, "https://other.example", http.StatusForbidden},
		{"n1/kill", "other.example", "http://other.example", http.StatusForbidden},
		{"n4/kill", address, "", http.StatusNotFound},
		{"n1/explode", address, "", http.StatusNotFound},
		{"n1/thaw", address, "", http.StatusConflict},
	} {
		request, _ := http.NewRequest(http.MethodPost, "http://"+address+"/cluster/nodes/"+c.path, nil)
		request.Host, request.Close = c.host, true
		request.Header.Set("Origin", c.origin)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != c.want {
			t.Errorf("%+v: status %d", c, response.StatusCode)
		}
	}
	for listen, want := range map[string]string{address: "in use by another", "0.0.0.0:0": "not a loopback"} {
		_, err := testkit.Run(t, "demo-cluster", "--listen", listen)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--listen %s: got %v, want %q", listen, err, want)
		}
	}
}

func TestDemoClusterEndsOnSignals(t *testing.T) {
	t.Parallel()
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		if code := endDemoCluster(t, testkit.Start(t, "demo-cluster", "--listen", "127.0.0.1:0"), sig); code != 0 {
			t.Errorf("%v: exit code %d", sig, code)
		}
	}
}

// endDemoCluster sends a signal, checks that no child and no data remains, and returns the exit code.
func endDemoCluster(t *testing.T, demo *testkit.Process, sig syscall.Signal) int {
	t.Helper()
	_, dir, _ := strings.Cut(demo.WaitLine("temporary data in "), " data in ")
	var children []string
	wait.Until(t, "three nodes and the janitor", func() bool {
		children = childrenOf(demo.Cmd.Process.Pid)
		return len(children) == 4
	})
	demo.Signal(sig)
	code := demo.Wait()
	checkGone := func() error {
		for _, child := range children {
			if command, _ := os.ReadFile(child + "/cmdline"); len(command) > 0 { // a zombie has none
				return fmt.Errorf("%q is still running", command)
			}
		}
		if _, err := os.Stat(dir); err == nil {
			return fmt.Errorf("%s still exists", dir)
		}
		return nil
	}
	if sig == syscall.SIGKILL {
		wait.UntilNoError(t, wait.Timeout, "the janitor cleans up", checkGone)
	} else if err := checkGone(); err != nil {
		t.Errorf("after %v: %v", sig, err)
	}
	return code
}

// childrenOf returns the directories in /proc of a process's children.
func childrenOf(pid int) (dirs []string) {
	all, _ := filepath.Glob("/proc/[0-9]*") // the pattern is well formed
	for _, dir := range all {
		status, _ := os.ReadFile(dir + "/status") // the process may have ended
		if strings.Contains(string(status), fmt.Sprintf("PPid:\t%d\n", pid)) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
