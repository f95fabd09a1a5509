package lab

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"muster/lab/chaos"
	"muster/test/testkit"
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
	dir := t.TempDir()
	p := testkit.Start(t, "chaos", scenario, "--seed=1", "--cores=0", "--edges=0", "--both=3", "--sessions=30",
		"--sends=10", "--hold=50s", "--settle=2m", "--report", dir)
	p.WaitWithin(2 * testkit.LongTimeout)
	passed := map[string]bool{}
	for _, v := range readReport(t, dir).Results[0].Verdicts {
		passed[v.Checker] = len(v.Violations) == 0
	}
	for _, checker := range []string{
		"false offline", "false leave", "lost seat", "changed owner", "lost ticket", "game lost on time",
		"served in the end", "processes",
	} {
		if !passed[checker] {
			t.Errorf("the check %q did not pass", checker)
		}
	}
	if t.Failed() {
		t.Log(p.Output())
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
