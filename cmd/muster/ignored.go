package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// A flag that has no effect is accepted, because scripts pass the same flags to several commands, but it causes a
// warning. Values from the environment or a configuration file never do, because those are meant to be shared.

// condition returns why a command line ignores some flags, such as "with --json", or "" if it does not.
type condition func(cmd *cobra.Command, args []string) string

// warnedAnnotation marks a flag that already has its warning.
const warnedAnnotation = "ignored"

// ignoreFlags declares that cmd ignores flags under a condition. The command must already have them.
func ignoreFlags(cmd *cobra.Command, when condition, flags ...string) {
	for _, name := range flags {
		if cmd.Flag(name) == nil {
			panic(fmt.Sprintf("%s has no flag --%s to ignore", cmd.Name(), name))
		}
	}
	earlier := cmd.PreRun
	cmd.PreRun = func(cmd *cobra.Command, args []string) {
		if earlier != nil {
			earlier(cmd, args)
		}
		for _, name := range flags {
			if f := cmd.Flag(name); !f.Changed || f.Annotations[warnedAnnotation] != nil {
				continue
			}
			if why := when(cmd, args); why != "" {
				_ = cmd.Flags().SetAnnotation(name, warnedAnnotation, []string{why})
				warn(cmd, fmt.Sprintf("--%s has no effect %s", name, why))
			}
		}
	}
}

// warn prints a warning on standard error, in the format of the command's log if it has one.
func warn(cmd *cobra.Command, text string) {
	if cmd.Flag("log-format") == nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "muster: warning:", text)
	} else if cfg, _, err := loadServerConfig(cmd.Flags()); err == nil {
		newLogger(cfg, cmd.ErrOrStderr()).Warn(text)
	}
}

func always(why string) condition { return func(*cobra.Command, []string) string { return why } }

// isSet reports whether a flag was given with a value that turns it on.
func isSet(cmd *cobra.Command, name string) bool {
	f := cmd.Flag(name)
	off := map[string]string{"bool": "false", "int": "0"}[f.Value.Type()]
	return f.Changed && f.Value.String() != off
}

func with(flag string) condition {
	return func(cmd *cobra.Command, _ []string) string { return reasonIf(isSet(cmd, flag), "with --"+flag) }
}

func without(flag string) condition {
	return func(cmd *cobra.Command, _ []string) string { return reasonIf(!isSet(cmd, flag), "without --"+flag) }
}

// inScenario holds if the first argument is one of the given scenarios. why is a relative clause about them.
func inScenario(why string, names ...string) condition {
	return func(_ *cobra.Command, args []string) string {
		return reasonIf(slices.Contains(names, args[0]), "in this scenario, "+why)
	}
}

// unlessScenario holds unless the first argument is one of the given scenarios.
func unlessScenario(names ...string) condition {
	return func(_ *cobra.Command, args []string) string {
		return reasonIf(!slices.Contains(names, args[0]), "in this scenario; it applies to "+strings.Join(names, ", "))
	}
}

// ifServer holds if the server's settings are valid and satisfy a predicate, wherever they come from.
func ifServer(why string, holds func(Config) bool) condition {
	return func(cmd *cobra.Command, _ []string) string {
		cfg, _, err := loadServerConfig(cmd.Flags())
		return reasonIf(err == nil && holds(cfg), why)
	}
}

func reasonIf(holds bool, why string) string {
	if holds {
		return why
	}
	return ""
}

// ignoreUnusedSettings declares the flags of `muster serve` that belong to a role or a feature which is not in use.
func ignoreUnusedSettings(cmd *cobra.Command) {
	ofCores := []string{"data", "cache", "cluster-id", "batch-window", "raft-port"}
	var ofPusher, ofBackups []string
	for _, s := range settings() {
		if s.Agree == "core" {
			ofCores = append(ofCores, s.Name)
		}
		if strings.HasPrefix(s.Name, "backup-") {
			ofBackups = append(ofBackups, s.Name)
		}
		if strings.HasPrefix(s.Name, "pusher-") {
			ofPusher = append(ofPusher, s.Name)
		}
	}
	ignore := func(why string, holds func(Config) bool, flags ...string) {
		ignoreFlags(cmd, ifServer(why, holds), flags...)
	}
	ignore("on an edge node", func(c Config) bool { return c.Role == "edge" }, ofCores...)
	ignore("on a standalone node", func(c Config) bool { return c.Bind == "" },
		"zone", "gossip-port", "actor-port", "raft-port")
	ignore("without --backup-location", func(c Config) bool { return c.BackupLocation == "" }, ofBackups...)
	ignore("without --pusher", func(c Config) bool { return !c.Pusher }, ofPusher...)
	ignore("without --pusher-webhook", func(c Config) bool { return c.PusherWebhook == "" }, "pusher-webhook-events")
	ignore("without --check-hook", func(c Config) bool { return c.CheckHook == "" }, "check-rooms", "check-timeout")
	ignore("without a webhook or hook", func(c Config) bool {
		return c.Webhook+c.CheckHook+c.LaunchHook+c.AudienceHook+c.PusherWebhook == ""
	}, "webhook-secret", "webhook-allow-http")
	ignore("without --webpush-subject", func(c Config) bool { return c.WebPushSubject == "" },
		"webpush-hosts", "webpush-ca", "webpush-ttl")
	ignore("without push notifications", func(c Config) bool { return !c.Push }, "push-hide-previews",
		"push-without-token")
	ignore("without --trace-endpoint", func(c Config) bool { return c.TraceEndpoint == "" },
		"trace-share", "trace-users")
	ignore("without a bucket in --file-store", func(c Config) bool { return c.FileStore == "" || c.FileStore == "off" },
		"file-region", "file-credentials", "file-access-key", "file-secret-key")
	ignore("with --file-store off", func(c Config) bool { return c.FileStore == "off" },
		"file-public-url", "max-file-size", "max-user-files", "max-user-file-bytes")
	ignoreFlags(cmd, always("on the server; it is for the other commands"), "api-ca")
}
