//go:build released

package released

import (
	"os"
	"strings"
	"testing"
)

// upgradeStep is a step from the changelog that a released test must take, like any program, to use this checkout.
// It is for a rule that many tests rely on, and whose old form would fail them only now and then, or after a timeout.
type upgradeStep struct{ file, old, new string }

var storyUpgrades = []upgradeStep{{
	// "If you add up the total yourself, follow the table in the push reference."
	file: "test/conformance/view_summary_test.go",
	old: `			unread += row.num("unread_visible")
		}`,
	new: `			unread += row.num("unread_visible") + row.num("unread_replies")
		} else if !row.flag("settings.hidden") {
			unread += row.num("named_mentions") + row.num("reply_mentions")
		}`,
}, {
	// "Catch that error, and add `try` in Swift."
	file: "clients/swift/conformance/App.swift",
	old:  "await client.waitUntilSaved()", new: "try? await client.waitUntilSaved()",
}, {
	file: "clients/swift/example/Sources/Chat.swift",
	old:  "await model.client.waitUntilSaved()\n      show",
	new:  "try? await model.client.waitUntilSaved()\n      show",
}, {
	file: "clients/swift/example/Sources/Chat.swift",
	old:  "await model.client.waitUntilSaved()\n  }", new: "try? await model.client.waitUntilSaved()\n  }",
}}

var serverUpgrades = []upgradeStep{{
	// "If your backend acts on `push.request` events without `devices` …, set `--push-without-token`."
	file: "node/push_test.go", old: "Push: true,", new: "Push: true, PushWithoutToken: true,",
}}

func (tr *tree) takeSteps(t *testing.T, steps []upgradeStep) {
	for _, step := range steps {
		source, err := os.ReadFile(tr.path(step.file))
		check(t, err)
		if strings.Count(string(source), step.old) != 1 {
			t.Fatalf("%s does not contain this once:\n%s", step.file, step.old)
		}
		upgraded := strings.Replace(string(source), step.old, step.new, 1)
		check(t, os.WriteFile(tr.path(step.file), []byte(upgraded), 0o644))
	}
}
