package lab

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"muster/test/testkit"
)

// The benchmark runs against this binary's own server, and its lines can be read.
func TestBenchRuns(t *testing.T) {
	t.Parallel()
	for _, run := range []string{
		"watch", "churn", "calls --part archive",
		"lobby --part storm --cores 1 --edges 1", "search --conns 2", "size --part messages --cores 1 --duration 6s",
		"size --part users", "bots --part latency", "presence",
	} {
		t.Run(strings.Fields(run)[0], func(t *testing.T) {
			t.Parallel()
			args := strings.Fields("bench --conns 100 --duration 1s --json " + run)
			scenario, p := strings.Fields(run)[0], testkit.Start(t, args...)
			if code := p.WaitWithin(4 * time.Minute); code != 0 {
				t.Fatalf("%s: exit code %d: %.3000q", scenario, code, p.Lines())
			}
			for _, line := range p.Lines() {
				if strings.Contains(line, "has no effect in this scenario") { // they all get the same flags
					continue
				}
				var r struct {
					Scenario, Error string
					Values          map[string]float64
				}
				if err := json.Unmarshal([]byte(line), &r); err != nil || r.Scenario != scenario || r.Error != "" ||
					len(r.Values) == 0 {
					t.Errorf("line %q: %v", line, err)
				}
			}
		})
	}
}

// With --url, the simulated users exchange messages in an app of their own, and leave the server's real app alone.
func TestBenchAppOnARunningServer(t *testing.T) {
	t.Parallel()
	_, url, api := testkit.Serve(t, "--search", "*:/text", "--log-level", "warn")
	out, err := testkit.Run(t, "bench", "app", "--url", url+","+url, "--api", api, "--json",
		"--conns", "100", "--registered", "200", "--duration", "4s")
	var r struct {
		Values map[string]float64
		Notes  map[string]string
	}
	if err != nil || json.Unmarshal([]byte(out), &r) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if r.Values["deliveries_per_message"] == 0 || r.Values["proposals_per_message"] == 0 || r.Notes["errors"] != "" {
		t.Errorf("result: %s", out)
	}
	for app, want := range map[string]int{"muster-bench": 200, "default": 404} {
		if status, body := testkit.Request(t, "muster-dev", api+"/v1/rooms/group:0-1?app="+app, ""); status != want {
			t.Errorf("the first group in the app %s: status %d, want %d: %s", app, status, want, body)
		}
	}
}
