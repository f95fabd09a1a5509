package lab

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/lab/chaos"
	"muster/test/testkit"
	"muster/test/testkit/flake"
)

// TestChaos runs a short campaign against one server on loopback. It needs no root.
func TestChaos(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := testkit.Start(t, "chaos", "kill-core", "--seed=1", "--minutes=0.034", "--cores=1", "--edges=0",
		"--sessions=12", "--watches=8", "--changes=4", "--sends=50", "--settle=2m", "--loopback", "--report", dir,
		"--slack=2m", "--serve=--grace-gone=500ms", "--serve=--grace-silence=500ms")
	if code := p.WaitWithin(2 * testkit.LongTimeout); code != 0 {
		t.Fatalf("exit code %d:\n%s", code, p.Output())
	}
	for _, r := range readReport(t, dir).Results {
		if len(r.Faults) == 0 || r.Counts["acknowledged"] == 0 {
			t.Errorf("%s shows nothing: %v", r.Scenario, r.Counts)
		}
	}
	page, err := os.ReadFile(filepath.Join(dir, "report.html"))
	if err != nil || !bytes.Contains(page, []byte("<svg")) || strings.Contains(string(page), "http://") ||
		strings.Contains(string(page), "https://") {
		t.Errorf("the page has no picture or needs the network (%v, %d bytes)", err, len(page))
	}
}

// One machine in three loses power, and nobody who stayed is shown leaving or loses anything. The drill's time limits
// are not asserted, because they depend on the load of this machine.
func TestChaosPowerLoss(t *testing.T) {
	t.Parallel()
	scenario := "power-loss"
	if os.Geteuid() != 0 {
		scenario = "freeze" // closes no socket either, and needs no network namespaces
	}
	result := runOnThreeNodes(t, scenario, "--sessions=30", "--sends=10", "--hold=50s")
	requireExamined(t, result, map[string]int{
		"false offline": 1, "false leave": 1, "lost seat": 1, "changed owner": 1, "lost ticket": 1,
		"game lost on time": 1, "served in the end": 1, "processes": 3, "acked set": 100, "rooms": 50,
	})
}

// A leader is cut off from its peers but not from its clients, which keep writing and reading through all nodes.
func TestChaosLinearizability(t *testing.T) {
	t.Parallel()
	scenario := "partition"
	if os.Geteuid() != 0 {
		scenario = "pause" // also deposes a leader without its knowledge, and needs no network namespaces
	}
	result := runOnThreeNodes(t, scenario, "--faults=1", "--hold=6s", "--sessions=12", "--watches=4", "--changes=1",
		"--sends=50")
	requireExamined(t, result, map[string]int{"linearizability": 60, "outbox reads": 1, "acked set": 1, "fence": 1})
	if result.Counts["status writes"] < 20 || result.Counts["linearizable reads"] < 20 || len(result.Leaders) == 0 {
		t.Errorf("the history proves too little: %v, %d changes of leader", result.Counts, len(result.Leaders))
	}
	for _, v := range result.Verdicts {
		if v.Exempt[chaos.Undecided] > 0 {
			t.Errorf("%s: %s", v.Checker, v.Note)
		}
	}
}

// speedCheckers measure how fast the nodes are, which depends on the load of this machine.
var speedCheckers = []string{"liveness", "offline in time", "operator", "false quarantine", "balance"}

// runOnThreeNodes runs a scenario, and requires that all checkers pass except those of speed.
func runOnThreeNodes(t *testing.T, scenario string, flags ...string) chaos.Result {
	t.Helper()
	dir := t.TempDir()
	args := []string{
		"chaos", scenario, "--seed=1", "--cores=0", "--edges=0", "--both=3", "--settle=2m", "--slack=2m",
		"--report", dir,
	}
	p := startInOwnNetwork(t, append(args, flags...))
	p.WaitWithin(2 * testkit.LongTimeout)
	t.Log(p.Output())
	result := readReport(t, dir).Results[0]
	if result.Error != "" || len(result.Faults) == 0 {
		t.Fatalf("the scenario ended after %d faults: %s", len(result.Faults), result.Error)
	}
	for _, v := range result.Verdicts {
		switch {
		case len(v.Violations) == 0:
		case slices.Contains(speedCheckers, v.Checker):
			flake.Report(t, "%s: %s", v.Checker, v.Violations[0])
		default:
			t.Errorf("%s: %q", v.Checker, v.Violations)
		}
	}
	return result
}

// startInOwnNetwork starts muster in a new network namespace, if it runs as root. A scenario then adds an interface,
// and Chromium, which other tests run at the same time, aborts all requests whenever the host's addresses change.
func startInOwnNetwork(t *testing.T, args []string) *testkit.Process {
	t.Helper()
	if os.Geteuid() != 0 {
		return testkit.Start(t, args...)
	}
	unshare := []string{"--net", "sh", "-c", `ip link set lo up && exec "$0" "$@"`, testkit.Binary(t)}
	return testkit.StartCommand(t, exec.Command("unshare", append(unshare, args...)...))
}

// requireExamined requires that each of the checkers has examined at least the given number of cases.
func requireExamined(t *testing.T, result chaos.Result, least map[string]int) {
	t.Helper()
	examined := map[string]int{}
	for _, v := range result.Verdicts {
		examined[v.Checker] = v.Examined
	}
	for checker, want := range least {
		if examined[checker] < want {
			t.Errorf("%s examined %d cases, want at least %d", checker, examined[checker], want)
		}
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func readReport(t *testing.T, dir string) chaos.Report {
	t.Helper()
	var report chaos.Report
	if err := json.Unmarshal([]byte(readFile(t, filepath.Join(dir, "report.json"))), &report); err != nil {
		t.Fatal(err)
	}
	return report
}

// The report has the exit code and the log of a server that does not start.
func TestChaosReportsFailedStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	out, err := testkit.Run(t, "chaos", "kill-core", "--cores=1", "--edges=0", "--loopback", "--report", dir,
		"--serve=--no-such-flag")
	if code := testkit.ExitCode(err); code != 1 {
		t.Fatalf("exit code %d: %v", code, err)
	}
	failures := readReport(t, dir).Results[0].Failures
	if len(failures) != 1 || !failures[0].Starting || failures[0].ExitCode == nil || *failures[0].ExitCode != 2 {
		t.Fatalf("failed processes: %+v", failures)
	}
	for where, text := range map[string]string{
		"output": out,
		"page":   readFile(t, filepath.Join(dir, "report.html")),
		"log":    readFile(t, failures[0].Log),
	} {
		if !strings.Contains(text, "exit status 2") || !strings.Contains(text, "--no-such-flag") {
			t.Errorf("the %s lacks the exit code or the reason:\n%s", where, text)
		}
	}
}
