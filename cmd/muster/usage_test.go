package main

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"token":                         "missing argument USER; usage: muster token USER [flags]",
		"token ann bob":                 `unexpected argument "bob"; usage: muster token USER [flags]`,
		"watch":                         "missing argument USER; usage: muster watch",
		"restore --data dir":            "missing the backup: name its files or its location",
		"restore file":                  "missing flag --data, the directory to restore into; usage: muster restore",
		"init one two":                  `unexpected argument "two"`,
		"inspect dir":                   `unexpected argument "dir"; usage: muster inspect --data DIR`,
		"unsafe-recover dir":            `unexpected argument "dir"`,
		"bench":                         "missing argument SCENARIO; usage: muster bench",
		"bench push watch":              `unexpected argument "watch"`,
		"bench floor-server raw":        "missing argument CONNS",
		"serv":                          `unknown command "serv"; did you mean serve?`,
		"sevre --dev":                   `unknown command "sevre"; did you mean serve?`,
		"unsafe":                        `unknown command "unsafe"; did you mean unsafe-recover?`,
		"Token ann":                     `unknown command "Token"; did you mean token?`,
		"help tokn":                     `unknown command "tokn"; did you mean token?`,
		"nonsense":                      "unknown command \"nonsense\"; run `muster --help` to list the commands",
		"chaos-writer":                  "unknown command \"chaos-writer\"; run `muster --help`", // hidden
		"bench wach":                    `unknown scenario "wach"; did you mean watch?`,
		"chaos partition partiton":      `unknown scenario "partiton"; did you mean partition?`,
		"chaos nonsense":                "run `muster chaos --help` to list the scenarios",
		"serve --lisen :1":              "unknown flag --lisen; did you mean --listen?",
		"serve --api_listen=:1":         "unknown flag --api_listen; did you mean --api-listen?",
		"serve -dev":                    "unknown flag -dev; did you mean --dev?",
		"serve -api-key=secret":         "unknown flag -api-key; did you mean --api-key?",
		"serve --clock-fil x":           "unknown flag --clock-fil; run `muster serve --help`", // hidden
		"chaos --sed 1":                 "unknown flag --sed; did you mean --seed?",
		"--dev":                         "unknown flag --dev; did you mean `muster serve --dev`?",
		"token ann --ttl":               "missing value for --ttl; usage: muster token",
		"token ann --ttl 1w":            `--ttl: "1w" is not a valid value: use a duration such as`,
		"bench push --conns many":       `--conns: "many" is not a valid value: use a whole number`,
		"explain a --lobby --watcher b": "--lobby and --watcher cannot be used together",
		"serve --dev --outbox-ttl 31d":  "outbox-ttl: 31d is out of range; use a duration from 10s to 30d",
	} {
		_, err := command(strings.Fields(line)...)
		if exitCode(err) != 2 || !strings.Contains(err.Error(), want) {
			t.Errorf("muster %s: exit code %d, error %v; want 2 and %q", line, exitCode(err), err, want)
		}
	}
}

// A new command whose Use line does not match its validator would fall back to cobra's message.
func TestEveryCommandNamesItsArguments(t *testing.T) {
	visitCommands(newRoot(), func(cmd *cobra.Command) {
		if cmd.Args == nil {
			t.Errorf("%s accepts any arguments; set Args", cmd.CommandPath())
			return
		}
		word := "x"
		if len(cmd.ValidArgs) > 0 {
			word = cmd.ValidArgs[0]
		}
		for args := []string{}; len(args) < 6; args = append(args, word) {
			err := cmd.Args(cmd, args)
			if err != nil && !strings.Contains(err.Error(), "; usage: "+cmd.UseLine()) &&
				!strings.HasPrefix(err.Error(), `unknown command "x"; `) {
				t.Errorf("%s with %d arguments: %v", cmd.CommandPath(), len(args), err)
			}
		}
	})
}

func TestMistypedSettings(t *testing.T) {
	for want, c := range map[string]struct {
		file    string
		environ []string
	}{
		"did you mean trusted-proxy?":     {file: "trusted-proxies: 10.0.0.1\n"},
		"did you mean MUSTER_API_LISTEN?": {environ: []string{"MUSTER_API_LISTN=:1"}},
	} {
		if _, _, err := load(t, c.file, c.environ); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestEveryDurationFlagAcceptsDays(t *testing.T) {
	checked := 0
	visitCommands(newRoot(), func(cmd *cobra.Command) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if _, isSetting := f.Value.(*settingFlag); isSetting || f.Value.Type() != "duration" {
				return
			}
			checked++
			err := f.Value.Set("1d12h")
			if got, _ := cmd.Flags().GetDuration(f.Name); err != nil || got != 36*time.Hour {
				t.Errorf("%s --%s 1d12h: got %v, %v", cmd.CommandPath(), f.Name, got, err)
			}
		})
	})
	if checked < 5 {
		t.Errorf("found only %d duration flags", checked)
	}
}

func TestEveryDurationSettingAcceptsDays(t *testing.T) {
	for _, s := range settings() {
		if s.Kind != reflect.Int64 {
			continue
		}
		for source, c := range map[string]struct {
			file          string
			environ, args []string
		}{
			"flag":        {args: []string{"--" + s.Name, "1d12h"}},
			"environment": {environ: []string{variableName(s.Name) + "=1d12h"}},
			"file":        {file: s.Name + ": 1d12h\n"},
		} {
			cfg, _, err := load(t, c.file, c.environ, c.args...)
			if got := s.In(cfg).Interface(); err != nil || got != 36*time.Hour {
				t.Errorf("%s from the %s: got %v, %v", s.Name, source, got, err)
			}
		}
	}
}

// A claim that is rejected does not make the claims after it look missing.
func TestTokenReportsOnlyTheInvalidClaim(t *testing.T) {
	_, err := command("token", "ann", "--guest", "1s")
	if err == nil || !strings.Contains(err.Error(), "guest_ms") || strings.Contains(err.Error(), "sub") {
		t.Errorf("a guest period that is too short: %v", err)
	}
}
