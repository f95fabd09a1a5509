package browser

import (
	"fmt"
	"strings"
	"testing"

	"muster/test/testkit/chrome"
)

// Helpers for the pages that are built from the UI kit. The kit has its own tests, in clients/js/browser.

// openChat opens a page of the demo, and waits for its connection.
func openChat(t *testing.T, b *chrome.Browser, path string) *chrome.Tab {
	t.Helper()
	tab := b.Open(t, path)
	tab.Eventually("connected", connected)
	return tab
}

// control is JavaScript for the visible button or link with a name, within the open dialog if there is one.
func control(name string) string {
	return fmt.Sprintf(`[...(document.querySelector("dialog[open]") ?? document).querySelectorAll("button, a")]
		.findLast((e) => (e.ariaLabel ?? e.textContent) === %s && e.checkVisibility() && !e.disabled)`,
		chrome.Literal(name))
}

// use focuses and clicks the controls with these names, in turn.
func use(tb *chrome.Tab, names ...string) {
	tb.T.Helper()
	for _, name := range names {
		tb.Eventually("the control "+name, `((e) => (e?.focus(), e?.click(), !!e))(`+control(name)+`)`)
	}
}

// save submits the open dialog, and waits until it has closed.
func save(tb *chrome.Tab) {
	tb.T.Helper()
	tb.Activate(`dialog [type="submit"]:enabled`)
	tb.Eventually("the dialog closes", `!document.querySelector("dialog[open]")`)
}

// fill replaces the value of a form's field.
func fill(tb *chrome.Tab, name, value string) {
	tb.T.Helper()
	tb.Eventually("the field "+name, fmt.Sprintf(
		`((e) => !!e && (e.value = %s, true))(document.querySelector('[name=%q]'))`, chrome.Literal(value), name))
}

func useAccountMenu(tb *chrome.Tab, item string) {
	tb.T.Helper()
	focus(tb, ".account")
	tb.Activate(".account")
	use(tb, item)
}

// useMessageMenu chooses from the menu of the message that contains a text.
func useMessageMenu(tb *chrome.Tab, text, item string) {
	tb.T.Helper()
	tb.Eventually("the message "+text, fmt.Sprintf(`
		((row, more = row?.querySelector('[aria-label="Message actions"]')) =>
		(row?.focus(), more?.click(), !!more))([...document.querySelectorAll(".mu-main article")]
		.find((row) => row.querySelector(".mu-markdown")?.textContent.includes(%s)))`, chrome.Literal(text)))
	use(tb, item)
}

// openConversation clicks a conversation in the list.
func openConversation(tb *chrome.Tab, title string) {
	tb.T.Helper()
	tb.Eventually("the conversation "+title, `((e) => (e?.click(), !!e))(`+listed(title)+`)`)
	tb.Eventually(title+" is open", titled(title))
}

// write types a message in the open conversation, and sends it.
func write(tb *chrome.Tab, text string) {
	tb.T.Helper()
	focus(tb, ".mu-main textarea")
	tb.Press(text)
	use(tb, "Send")
}

// sendMessages sends messages to a user through the page's client, faster than keys could.
func sendMessages(tb *chrome.Tab, to string, texts ...string) {
	tb.T.Helper()
	fetched(tb, fmt.Sprintf(`%s.map((text) => void muster.send({ user: %q }, { text }, { preview: text }))`,
		chrome.Literal(texts), to))
}

// expectBriefly runs an action, and waits until a condition has held. It is for what a timer removes again, such as a
// toast, which a slow test could miss. The condition may concern a frame.
func expectBriefly(tb *chrome.Tab, what, condition string, action func()) {
	tb.T.Helper()
	tb.Run(`{
		window.held = false;
		const observer = new MutationObserver(() => (window.held = ` + condition + `) && observer.disconnect());
		for (const { document } of [window, ...Array.from(frames)]) {
			observer.observe(document.body, { subtree: true, childList: true, characterData: true });
		}
	}`)
	action()
	tb.Eventually(what, `window.held`)
}

// pageClient is JavaScript for a promise of the page's client.
const pageClient = `import(document.querySelector("script[src]").src).then((main) => main.muster)`

// fetched returns the result of an expression of the page's client, once the promise has resolved.
func fetched(tb *chrome.Tab, expression string) string {
	tb.T.Helper()
	tb.Run(`window.result = undefined; void ` + pageClient + `.then((muster) => ` + expression + `)
		.then(JSON.stringify, String).then((text) => (window.result = text ?? ""))`)
	tb.Eventually(expression, `window.result !== undefined`)
	return tb.Eval(`result`)
}

func numbers(from, to int) (all []string) {
	for n := from; n <= to; n++ {
		all = append(all, fmt.Sprint(n))
	}
	return all
}

// Conditions, as JavaScript.

var connected = chrome.Visible("#connection[data-state=connected]")

// each holds if a property of all elements of a selector is as wanted.
func each(selector, property string, want []string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.%s).join("|") === %s`,
		selector, property, chrome.Literal(strings.Join(want, "|")))
}

func titled(title string) string { return chrome.HasText(".mu-main .mu-header h2", title) }

// toasted holds if the kit shows a notice or an error that matches a pattern.
func toasted(pattern string) string { return saying(".mu-toast", pattern) }

// shows holds if the open conversation has these messages, and no others. They must fit on the screen.
func shows(texts ...string) string { return each(".mu-main .mu-markdown", "textContent", texts) }

// ticks holds if the user's own messages in it have come so far.
func ticks(states ...string) string {
	return each(".mu-main [data-progress]", "dataset.progress", states)
}

// tickOf holds if the message with a text is on the page, and has come so far.
func tickOf(text, state string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(".mu-bubble:has([data-progress=%s]) .mu-markdown")]
		.some((e) => e.textContent === %q)`, state, text)
}

// loaded holds if the client has exactly these stored messages of a direct room. The page renders only some of them.
// The client's answer is asynchronous, so each evaluation reports what the previous one found.
func loaded(user string, texts ...string) string {
	return fmt.Sprintf(`(%s.then((muster) => (window.loaded = muster.messages(muster.conversations
		.find((c) => c.user === %q)?.room ?? "").flatMap((m) => (m.offset && m.body?.text) || []).join())),
		window.loaded === %q)`, pageClient, user, strings.Join(texts, ","))
}

// listed is JavaScript for a conversation's row in the list.
func listed(title string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("nav .mu-item")]
		.find((e) => e.querySelector("b").textContent === %s)`, chrome.Literal(title))
}

// unread holds if a conversation has so many unread messages.
func unread(title string, n int) string {
	return fmt.Sprintf(`Number(%s.querySelector(".mu-badge")?.textContent ?? 0) === %d`, listed(title), n)
}

// inView holds if a message can be seen without scrolling.
func inView(text string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(".mu-main .mu-markdown")].some((e) => {
		const [m, all] = [e, e.closest(".mu-scroller")].map((box) => box.getBoundingClientRect());
		return e.textContent === %q && e.checkVisibility({ visibilityProperty: true }) &&
			m.top >= all.top && m.bottom <= all.bottom;
	})`, text)
}

// firstUnread holds if a message is in view, below the line "New messages".
func firstUnread(text string) string {
	return chrome.HasText(`[data-mark="unread"] .mu-markdown`, text) + " && " + inView(text)
}

// scrollingTo is a condition that also scrolls the messages to their start or end, as a user does until pages load.
func scrollingTo(end bool, condition string) string {
	return fmt.Sprintf(`(document.querySelector(".mu-scroller").scrollTop = %t ? 1e6 : 0, %s)`, end, condition)
}
