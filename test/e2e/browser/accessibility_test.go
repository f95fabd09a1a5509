package browser

import (
	"fmt"
	"os"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// TestDemoAccessibility walks by keyboard through the demos that do not use the kit. It checks each view's title, text
// direction and axe-core results, and where the focus goes when an action removes the focused control.
//
// All user input is Hebrew, so that audit can tell it from the page's own English text.
func TestDemoAccessibility(t *testing.T) {
	server := testkit.StartNode(t, node.Config{Dev: true, RoomDefaults: []string{"demo-puck:lobby.countdown_ms=0"}})
	b := chrome.StartLight(t).At(server.Addr().String())
	for name, story := range map[string]func(*testing.T, *chrome.Browser){
		"sign-in":  auditSignIn,
		"presence": auditPresence,
		"game":     auditGame,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			story(t, b)
		})
	}
}

const hebrew = "שלום!"

func auditSignIn(t *testing.T, b *chrome.Browser) {
	tb := b.Open(t, "/logo.svg")
	tb.Do(chrome.AsPhone)
	for path, demo := range map[string]string{
		"/": "Chat", "/presence": "Presence", "/game": "Game", "/desk": "Support desk",
	} {
		tb.Do(chromedp.Navigate(b.URL(path)))
		audit(tb, path, demo+" · Muster")
		tb.Require(path+" fits a phone", fits)
	}
}

func auditPresence(t *testing.T, b *chrome.Browser) {
	tb, other := openChat(t, b, "/presence?as=גל&watch=דנה"), openChat(t, b, "/presence?as=דנה&watch=גל")
	submit(other, "#status-text", hebrew)
	submit(other, ".type-to", hebrew)
	other.Activate(`[aria-label^="Add contact"]`)
	tb.Eventually("the status, note and request",
		saying(".person .text", hebrew)+" && "+chrome.Visible("#messages li")+" && "+
			chrome.Visible("#requests li"))
	focus(other, "#pad")
	other.Press(kb.ArrowRight + kb.ArrowDown)
	tb.Eventually("the other user's cursor",
		chrome.HasText(".cursor b", "דנה")+" && "+each(".cursor", "style.cssText", []string{"left: 55%; top: 60%;"}))
	saveScreenshot(tb, "presence")
	audit(tb, "the inbox", "גל · Presence · Muster")
	pressAndExpectFocus(tb, `#requests [aria-label^="Accept"]`, "#inbox-title")
	pressAndExpectFocus(tb, "#inbox-clear", "#people-title")
	tb.Run(`document.querySelector("#state-invisible").click()`)
	pressAndExpectFocus(tb, "#unhide", "#people-title")
	pressAndExpectFocus(tb, ".person .remove", "#add-name")
}

func auditGame(t *testing.T, b *chrome.Browser) {
	const title = "הילה · Game · Muster"
	tb, other := openChat(t, b, "/game?as=הילה"), openChat(t, b, "/game?as=ורד")
	pressAndExpectFocus(tb, "#quick", "#lobby h2")
	other.Eventually("the lobby is listed", chrome.Visible("#lobbies button"))
	audit(other, "the list of lobbies", "ורד · Game · Muster")
	pressAndExpectFocus(other, "#lobbies button", "#lobby h2")
	pressAndExpectFocus(other, `[data-move="spectator"]`, `[data-team="spectator"] h3`)
	submit(other, "#draft", hebrew)
	tb.Eventually("the message", hasMessage(hebrew))
	audit(tb, "the lobby", title)
	pressAndExpectFocus(tb, "[data-kick]", `[data-team="spectator"] h3`)
	pressAndExpectFocus(tb, "#ready", "#match")
	audit(tb, "a running game", title)
	pressAndExpectFocus(tb, "#stop", "#lobby h2")
	pressAndExpectFocus(tb, "#quit", "#play-title")
}

// submit types text into a field and presses Enter.
func submit(tb *chrome.Tab, selector, text string) {
	tb.T.Helper()
	focus(tb, selector)
	tb.Press(text + "\r")
}

// focus waits for an element to be visible and focuses it.
func focus(tb *chrome.Tab, selector string) {
	tb.T.Helper()
	tb.Eventually("focus on "+selector,
		fmt.Sprintf(`(document.querySelector(%s)?.focus(), %s)`, chrome.Literal(selector), chrome.Focused(selector)))
}

// pressAndExpectFocus presses Enter on a control, and waits until it has disappeared and the focus has moved.
func pressAndExpectFocus(tb *chrome.Tab, control, wantFocus string) {
	tb.T.Helper()
	focus(tb, control)
	tb.Run(`void (window.pressed = document.activeElement)`)
	tb.Press("\r")
	tb.Eventually("the focus moves from "+control+" to "+wantFocus,
		`!pressed.checkVisibility() && document.activeElement.checkVisibility() && `+chrome.Focused(wantFocus))
}

// wrongDirections lists the visible text that is laid out against the direction of its script, and the text fields
// that do not adapt to what is typed. It skips avatars, which hold a single letter.
const wrongDirections = `[
	...[...document.querySelectorAll("body :not(.avatar, .unseen)")].filter((e) => e.checkVisibility())
		.filter((e) => [...e.childNodes].some((n) =>
			n instanceof Text && (e.matches(":dir(rtl)") ? /[a-z]/i : /\p{Script=Hebrew}/u).test(n.data))),
	...document.querySelectorAll(":is(input:not([type]), textarea):not([dir=auto])"),
].map((e) => e.outerHTML).join("\n")`

// runAxe runs all of axe-core's default rules and stores the violations in window.violations.
const runAxe = `window.violations = undefined;
void axe.run({ iframes: false, resultTypes: ["violations"] }).then(
	({ violations }) => violations.flatMap((v) => v.nodes.map((n) => v.id + ": " + n.html)).join("\n"), String,
).then((found) => (window.violations = found))`

// audit checks the title, text direction and accessibility of the current view.
func audit(tb *chrome.Tab, view, wantTitle string) {
	tb.T.Helper()
	if title := tb.Eval(`document.title.replace(/[\u2068\u2069]/g, "")`); title != wantTitle {
		tb.T.Errorf("%s: the title is %q, want %q", view, title, wantTitle)
	}
	checkDirections(tb, view)
	checkWithAxe(tb, view)
}

func checkDirections(tb *chrome.Tab, view string) {
	tb.T.Helper()
	if wrong := tb.Eval(wrongDirections); wrong != "" {
		tb.T.Errorf("%s: wrong text direction:\n%s", view, wrong)
	}
}

// checkWithAxe fails the test if axe-core finds a violation in the current view.
func checkWithAxe(tb *chrome.Tab, view string) {
	tb.T.Helper()
	if tb.Eval(`typeof axe`) == "undefined" {
		source, err := os.ReadFile(testkit.Path("clients/js/node_modules/axe-core/axe.min.js"))
		if err != nil {
			tb.T.Fatalf("%v; run npm ci in clients/js", err)
		}
		tb.Run(string(source) + "\n;undefined")
	}
	tb.Run(runAxe)
	tb.Eventually("axe-core finishes", `window.violations !== undefined`)
	if found := tb.Eval(`violations`); found != "" {
		tb.T.Errorf("%s: axe-core reports:\n%s", view, found)
	}
}
