package main

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"muster/test/testkit"
)

// Every command and flag of the last release still exists, with the same type and default. Each flag of serve is also
// a YAML key and an environment variable. All other public names are checked in test/e2e/compat.
func TestReleasedCommandsStay(t *testing.T) {
	current := map[string]bool{}
	addCommandNames(current, newRoot())
	testkit.RecordNames(t, "commands.txt", current)
	for _, line := range slices.Sorted(maps.Keys(testkit.ReleasedNames(t, "commands.txt"))) {
		flag, _, isDefault := strings.Cut(line, " default ")
		_, changed := changedDefaults[flag]
		if !current[line] && !(isDefault && changed) && !removedCommands.MatchString(line) {
			t.Errorf("removed or changed since the release: %s", line)
		}
	}
	for flag, value := range changedDefaults {
		if !current[flag+" default "+value] {
			t.Errorf("%s must default to %s", flag, value)
		}
	}
}

// removedCommands matches what only the benchmark scenarios used whose removal the changelog describes.
var removedCommands = regexp.MustCompile(`^command muster bench (--law|floor-writer|populate|trio)( |$)`)

// changedDefaults holds the new default of each flag for which the changelog gives an upgrade step.
var changedDefaults = map[string]string{
	"command muster serve --safe-stop":                    "true",
	"command muster convert-slack --markdown":             "true",
	"command muster convert-slack --self-dms":             "true",
	"command muster convert-slack --threads":              "true",
	"command muster export --files":                       "true",
	"command muster demo-cluster --large-ephemeral-rooms": "true",
	"command muster serve --large-ephemeral-rooms":        "true",
	"command muster serve --max-user-message-bytes":       "512MiB",
	"command muster serve --rebalance":                    "true",
}

// tuning matches the flags whose defaults may change, because they only tune speed, memory or a test workload.
var tuning = regexp.MustCompile(` (bench|chaos) --| --(cache|gogc|admit-new|admit-resume|batch-window)$`)

// addCommandNames adds a command, its flags and its subcommands.
func addCommandNames(names map[string]bool, c *cobra.Command) {
	names["command "+c.CommandPath()] = true
	c.Flags().VisitAll(func(f *pflag.Flag) {
		flag := "command " + c.CommandPath() + " --" + f.Name
		kind, _ := pflag.UnquoteUsage(f)
		names[flag+" "+cmp.Or(kind, "bool")] = true
		def := strings.Trim(f.DefValue, "[]")
		if d, err := time.ParseDuration(def); err == nil && kind == "duration" {
			def = d.String()
		}
		if def != "" && !tuning.MatchString(flag) {
			names[flag+" default "+def] = true
		}
	})
	for _, sub := range c.Commands() {
		addCommandNames(names, sub)
	}
}
