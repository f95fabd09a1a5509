package chaos

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
)

// Report is the outcome of Run.
type Report struct {
	Seed    uint64    `json:"seed"`
	Replay  string    `json:"replay"` // the command that repeats this plan
	At      time.Time `json:"at"`
	Nodes   []string  `json:"nodes"`
	LeftOut []string  `json:"left_out,omitempty"` // faults that this machine does not support
	Results []Result  `json:"results"`
}

// Result is the outcome of one scenario. Times are in nanoseconds since its start.
type Result struct {
	Scenario string          `json:"scenario"`
	Skipped  string          `json:"skipped,omitempty"`
	LeftOut  []string        `json:"left_out,omitempty"`
	Error    string          `json:"error,omitempty"` // the campaign itself failed
	Length   time.Duration   `json:"length"`
	Counts   map[string]int  `json:"counts"`
	Verdicts []verdict       `json:"verdicts"`
	Faults   []faultSpan     `json:"faults"`
	Gaps     []Gap           `json:"unavailable"`
	Leaders  []leaderChange  `json:"leaders"`
	Latency  []latencyBucket `json:"latency"`
	Samples  []sample        `json:"samples"`
	Measures []Measure       `json:"measures"`
	Outcome  *Outcome        `json:"outcome,omitempty"` // of a drill
	Failures []Failure       `json:"failed_processes,omitempty"`
}

// Failure is a server process that exited unexpectedly or did not become ready in time.
type Failure struct {
	Node      string        `json:"node"`
	At        time.Duration `json:"at"`
	Starting  bool          `json:"starting"`            // it had never been ready
	Exit      string        `json:"exit,omitempty"`      // such as "signal: killed"; "" if still running
	ExitCode  *int          `json:"exit_code,omitempty"` // -1 after a signal
	Log       string        `json:"log"`                 // the file with the node's whole log
	LastLines []string      `json:"last_lines"`
}

// Summary describes the failure in one sentence.
func (f Failure) Summary() string {
	switch {
	case f.Exit == "":
		return f.Node + " is running but has not become ready"
	case f.Starting:
		return fmt.Sprintf("%s failed to start (%s)", f.Node, f.Exit)
	}
	return fmt.Sprintf("%s exited unexpectedly (%s)", f.Node, f.Exit)
}

func (f Failure) lastLine() string {
	if len(f.LastLines) == 0 {
		return "its log is empty"
	}
	return f.LastLines[len(f.LastLines)-1]
}

// failed reports whether a check failed or the scenario could not run.
func (r Result) failed() bool {
	return r.Error != "" || slices.ContainsFunc(r.Verdicts, func(v verdict) bool { return len(v.Violations) > 0 })
}

// firstProblem returns why a scenario has failed.
func (r Result) firstProblem() string {
	for _, v := range r.Verdicts {
		if len(v.Violations) > 0 {
			return v.Checker + ": " + v.Violations[0]
		}
	}
	return r.Error
}

func (r Report) failed() bool { return slices.ContainsFunc(r.Results, Result.failed) }

// leaderChange is a shard's first acknowledgement in a new term.
type leaderChange struct {
	At    time.Duration `json:"at"`
	Shard uint32        `json:"shard"`
	Term  uint64        `json:"term"`
	Node  string        `json:"node"`
}

// findLeaderChanges derives the leader changes from the audit entries, which it sorts by time.
func findLeaderChanges(acks []auditEntry, start time.Time) (list []leaderChange) {
	slices.SortFunc(acks, func(a, b auditEntry) int { return cmp.Compare(a.At, b.At) })
	terms := map[uint32]uint64{}
	for _, a := range acks {
		before, known := terms[a.Shard]
		if known && a.Term > before {
			list = append(list,
				leaderChange{At: time.Unix(0, a.At).Sub(start), Shard: a.Shard, Term: a.Term, Node: a.Node})
		}
		terms[a.Shard] = max(before, a.Term)
	}
	return list
}

// latencyBucket is the latency of the sends that were acknowledged in one second.
type latencyBucket struct {
	At    int           `json:"at"` // seconds since the start
	Sends int           `json:"sends"`
	P50   time.Duration `json:"p50"`
	P99   time.Duration `json:"p99"`
}

func latencies(sends []send) (list []latencyBucket) {
	at := map[int][]time.Duration{}
	for _, s := range sends {
		if s.acked {
			at[int(s.ret/time.Second)] = append(at[int(s.ret/time.Second)], s.ret-s.call)
		}
	}
	for sec, took := range at {
		slices.Sort(took)
		list = append(list, latencyBucket{At: sec, Sends: len(took), P50: took[len(took)/2],
			P99: took[len(took)*99/100]})
	}
	slices.SortFunc(list, func(a, b latencyBucket) int { return cmp.Compare(a.At, b.At) })
	return list
}

// writeTable writes the report as text.
func (r Report) writeTable(w io.Writer) {
	t := table.NewWriter()
	t.SetOutputMirror(w)
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"scenario", "checker", "examined", "result"})
	t.SetColumnConfigs([]table.ColumnConfig{{Number: 1, AutoMerge: true}, {Number: 3, Align: text.AlignRight},
		{Number: 4, WidthMax: 90}})
	for _, res := range r.Results {
		switch {
		case res.Skipped != "":
			t.AppendRow(table.Row{res.Scenario, "", "", "skipped: " + res.Skipped})
		case res.Error != "":
			t.AppendRow(table.Row{res.Scenario, "", "", "COULD NOT RUN: " + res.Error})
		}
		for _, v := range res.Verdicts {
			t.AppendRow(table.Row{res.Scenario, v.Checker, fmt.Sprintf("%d %s", v.Examined, v.Of), v.summary()})
		}
		t.AppendSeparator()
	}
	t.Render()
	r.writeMeasures(w)
	for _, l := range r.LeftOut {
		fmt.Fprintln(w, "skipped on this machine:", l)
	}
	for _, res := range r.Results {
		if len(res.LeftOut) > 0 && res.Skipped == "" {
			fmt.Fprintf(w, "skipped in %s: %s\n", res.Scenario, strings.Join(res.LeftOut, "; "))
		}
	}
	for _, res := range r.Results {
		for _, v := range res.Verdicts {
			for _, x := range v.Violations {
				fmt.Fprintf(w, "VIOLATION %s, %s: %s\n", res.Scenario, v.Checker, x)
			}
			if v.More > 0 {
				fmt.Fprintf(w, "VIOLATION %s, %s: and %d more\n", res.Scenario, v.Checker, v.More)
			}
		}
		for _, f := range res.Failures {
			fmt.Fprintf(w, "FAILED PROCESS %s, at %v: %s; its log is in %s\n",
				res.Scenario, inMs(f.At), f.Summary(), f.Log)
			for _, line := range f.LastLines {
				fmt.Fprintln(w, "    "+line)
			}
		}
	}
	for _, res := range r.Results {
		if res.Outcome != nil {
			fmt.Fprintln(w, res.drillLine())
		}
	}
	fmt.Fprintf(w, "seed %d; to repeat this plan: %s\n", r.Seed, r.Replay)
}

// drillLine summarizes a drill in one line.
func (r Result) drillLine() string {
	var failed []string
	exempt := 0
	for _, v := range r.Verdicts {
		if v.violationCount() > 0 {
			failed = append(failed, v.Checker)
		}
		for _, n := range v.Exempt {
			exempt += n
		}
	}
	result := "ok"
	if r.failed() {
		result = "FAILED: " + cmp.Or(r.Error, strings.Join(failed, ", "))
	}
	return fmt.Sprintf("DRILL %s %v exempt=%d | %s", r.Scenario, r.Outcome, exempt, result)
}

// writeMeasures writes the measurements and their targets as a table.
func (r Report) writeMeasures(w io.Writer) {
	t := table.NewWriter()
	t.SetOutputMirror(w)
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"scenario", "measured", "samples", "p50", "p99", "max", "target p99"})
	t.SetColumnConfigs([]table.ColumnConfig{{Number: 1, AutoMerge: true}, {Number: 3, Align: text.AlignRight}})
	for _, res := range r.Results {
		for _, m := range res.Measures {
			if m.Count > 0 {
				t.AppendRow(table.Row{res.Scenario, m.Of, m.Count, inMs(m.P50), inMs(m.P99), inMs(m.Longest),
					m.target()})
			}
		}
		t.AppendSeparator()
	}
	if t.Length() > 0 {
		t.Render()
	}
}

func (v verdict) summary() string {
	s := "ok"
	if n := v.violationCount(); n > 0 {
		s = fmt.Sprintf("%d VIOLATIONS", n)
	}
	if v.Note != "" {
		s += " (" + v.Note + ")"
	}
	for _, reason := range slices.Sorted(maps.Keys(v.Exempt)) {
		s += fmt.Sprintf("\n%d exempt: %s", v.Exempt[reason], reason)
	}
	return s
}
