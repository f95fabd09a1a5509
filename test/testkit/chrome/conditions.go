package chrome

import (
	"encoding/json"
	"fmt"
)

// The functions in this file build JavaScript conditions for Tab.Eventually and Tab.Require.

// Literal formats a value as a JavaScript literal.
func Literal(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// Visible holds if the first element that matches a selector is visible. The selector is a format string.
func Visible(selector string, args ...any) string {
	return fmt.Sprintf(`!!document.querySelector(%s)?.checkVisibility()`, Literal(fmt.Sprintf(selector, args...)))
}

// HasText holds if the first element that matches a selector has exactly this text.
func HasText(selector, text string) string {
	return fmt.Sprintf(`document.querySelector(%s)?.textContent === %s`, Literal(selector), Literal(text))
}

// Focused holds if the focused element matches a selector.
func Focused(selector string) string {
	return "document.activeElement.matches(" + Literal(selector) + ")"
}

// Not negates a condition.
func Not(condition string) string { return "!(" + condition + ")" }

// Notifications holds if the service worker shows exactly these notifications, given as a JavaScript array of
// "title: body" strings. The browser's answer is asynchronous, so each evaluation reports what the previous one found.
func Notifications(want string) string {
	return fmt.Sprintf(`(navigator.serviceWorker.getRegistration("/muster-push/").then((r) => r.getNotifications())
		.then((all) => window.seen = JSON.stringify(all.map((n) => n.title + ": " + n.body))),
		window.seen === JSON.stringify(%s))`, want)
}
