package main

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// The test fixtures of the SDKs run `muster serve --dev --fixture`, often with a production configuration. The node
// then takes only the settings that determine how an app behaves, and reaches nothing that the file names. Flags still
// apply, so a test can name its own receiver.

const fixtureFlag = "fixture"

// notForFixtures lists the settings of an app that a fixture ignores, besides secrets, files and hooks.
var notForFixtures = []string{
	"jwks-url", "user-claim", "issuer", "audience", "pusher-key", // the fixtures use the keys of --dev
	"log-level", "log-format", // they read the log
	"drain-window", "max-memory", "webpush-hosts",
}

// impliedSettings maps a receiver to the setting that it turns on, which stays on so that a test can read the events.
var impliedSettings = map[string]string{"webhook": "events", "apns": "push", "fcm": "push"}

func addFixtureFlag(flags *pflag.FlagSet) {
	flags.Bool(fixtureFlag, false, "Take only the settings that describe the app from --config. Used by test fixtures.")
	flags.Lookup(fixtureFlag).Hidden = true
}

func (s setting) suitsFixture() bool {
	return s.describesApp() && !s.Path && !s.Secret && !s.isHook() && !slices.Contains(notForFixtures, s.Name)
}

// restrictToFixture deletes the settings that a fixture must not use.
func restrictToFixture(given map[string]typed) {
	for receiver, implied := range impliedSettings {
		if v := given[receiver]; strings.Join(v.texts, "") != "" {
			given[implied] = typed{name: implied, source: v.source, texts: []string{"true"}}
		}
	}
	dropSettings(given, setting.suitsFixture)
	if _, moderates := given["check-hook"]; !moderates { // its other settings would be an error
		dropSettings(given, func(s setting) bool { return !strings.HasPrefix(s.Name, "check-") })
	}
}
