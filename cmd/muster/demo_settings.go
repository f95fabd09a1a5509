package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"muster/lab/clusterdemo"
)

// People pass their production configuration to `muster demo-cluster`, so it takes only the settings that determine
// how an app behaves. The lists name what is allowed, so that a new topic is ignored until someone has considered it.
var (
	appTopics   = []string{"auth", "presence", "privacy", "rooms", "webhooks", "push", "pusher", "limits"}
	appSettings = []string{
		"dev", "origin", "drain-window", "batch-window", "max-file-size", "max-user-files", "max-user-file-bytes",
		"log-level", "log-format",
	}
	// flagOnlyTopics name a bucket or a collector. A flag shows that the user means it for this cluster.
	flagOnlyTopics = []string{"files", "observability"}
)

func (s setting) describesApp() bool {
	return slices.Contains(appTopics, s.Topic) || slices.Contains(appSettings, s.Name)
}

// isHook reports whether a setting is the URL of a receiver in the user's backend.
func (s setting) isHook() bool { return strings.HasSuffix(s.Name, "hook") }

// addDemoSettings declares the flags of the settings that the demo accepts. The help of `muster serve` lists them.
func addDemoSettings(flags *pflag.FlagSet) {
	for _, s := range settings() {
		if s.describesApp() || slices.Contains(flagOnlyTopics, s.Topic) {
			addFlags(flags, s.Name)
			flags.Lookup(s.Name).Hidden = true
		}
	}
}

// loadDemoApp returns the user's configuration, or nil if the command line has none. It reports to out which settings
// it ignores, and which servers the nodes will call.
func loadDemoApp(flags *pflag.FlagSet, environ []string, out io.Writer) (*clusterdemo.App, error) {
	if !flags.Changed("config") && len(fromFlags(flags)) == 0 {
		return nil, nil
	}
	given, err := readSources(flags, environ)
	if err != nil {
		return nil, err
	}
	// This precedes parsing, which would look for files that exist only in production.
	if ignored := dropSettings(given, setting.describesApp); len(ignored) > 0 {
		fmt.Fprintln(out, "ignoring the settings of your deployment:", strings.Join(ignored, ", "))
	}
	cfg, from, err := parseSettings(given)
	if err != nil {
		return nil, err
	}
	if err := cfg.check(from); err != nil {
		return nil, err
	}
	reportHooks(out, cfg)

	file := map[string]any{}
	if cfg.Dev {
		file["drain-window"] = clusterdemo.DevDrainWindow
	}
	for name, v := range given {
		if v.list || len(v.texts) > 1 {
			file[name] = v.texts
		} else {
			file[name] = v.texts[0]
		}
	}
	// The user's keys may lack the scope to read the cluster's state, and must not be printed.
	app := &clusterdemo.App{APIKey: rand.Text(), Dev: cfg.Dev}
	file["api-key"] = append(cfg.APIKey, app.APIKey)
	app.Settings, err = yaml.Marshal(file)
	return app, err
}

// dropSettings deletes the settings that are neither allowed nor given as flags, and returns their names.
func dropSettings(given map[string]typed, allowed func(setting) bool) (names []string) {
	for _, s := range settings() {
		v, set := given[s.Name]
		isFlag := v.source == "--"+s.Name
		if set && !isFlag && !allowed(s) {
			delete(given, s.Name)
			names = append(names, s.Name)
		}
	}
	return names
}

// reportHooks prints the host of each hook. The rest of a URL can hold a secret.
func reportHooks(out io.Writer, cfg Config) {
	for _, s := range settings() {
		if !s.isHook() {
			continue
		}
		if hook, err := url.Parse(s.In(cfg).String()); err == nil && hook.Host != "" {
			fmt.Fprintf(out, "the nodes will call your %s at %s; use --%[1]s to change that\n", s.Name, hook.Host)
		}
	}
}
