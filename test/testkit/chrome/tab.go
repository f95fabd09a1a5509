package chrome

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	chromelog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"muster/test/testkit/wait"
)

// Tab is one page. Any uncaught exception or violation of the content security policy in it fails the test.
type Tab struct {
	T    *testing.T
	Site *Browser
	Ctx  context.Context // for chromedp
}

// AsPhone is an action that gives a tab the viewport and touch screen of a small phone.
var AsPhone = chromedp.EmulateViewport(360, 740, chromedp.EmulateMobile, chromedp.EmulateTouch)

func (b *Browser) newTab(t *testing.T, parent context.Context, path string, options ...chromedp.ContextOption) *Tab {
	t.Helper()
	ctx, cancel := chromedp.NewContext(parent, options...)
	tab := &Tab{T: t, Site: b, Ctx: ctx}
	t.Cleanup(cancel)
	noteFailedRequest := logOnFailure(t)
	reportErrors := func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			t.Errorf("%s: exception: %s %v", path, e.ExceptionDetails.Text, e.ExceptionDetails.Exception)
		case *chromelog.EventEntryAdded:
			switch e.Entry.Source {
			case chromelog.EntrySourceSecurity:
				t.Errorf("%s: %s", path, e.Entry.Text)
			case chromelog.EntrySourceNetwork: // a script that fails to load throws no exception
				noteFailedRequest(e.Entry.URL + ": " + e.Entry.Text)
			}
		}
	}
	if err := chromedp.Listen(ctx, reportErrors); err != nil {
		t.Fatalf("open %s: %v", path, err)
	}
	if path != "" {
		tab.Do(chromedp.EmulateViewport(1120, 800), chromedp.Navigate(b.URL(path)))
	}
	return tab
}

// logOnFailure returns a function that collects lines for the log of a failed test. It may be called after the test.
func logOnFailure(t *testing.T) func(line string) {
	lines := make(chan string, 20)
	t.Cleanup(func() {
		for t.Failed() && len(lines) > 0 {
			t.Log(<-lines)
		}
	})
	return func(line string) {
		select {
		case lines <- line:
		default:
		}
	}
}

// OpenSibling opens a path in another tab of the same profile.
func (tab *Tab) OpenSibling(path string) *Tab {
	tab.T.Helper()
	return tab.Site.newTab(tab.T, tab.Ctx, path)
}

// Attach returns the tab of a window that the page has opened.
func (tab *Tab) Attach(id target.ID) *Tab {
	tab.T.Helper()
	return tab.Site.newTab(tab.T, tab.Ctx, "", chromedp.WithTargetID(id))
}

// Do runs chromedp actions.
func (tab *Tab) Do(actions ...chromedp.Action[chromedp.Void]) {
	tab.T.Helper()
	ctx, cancel := context.WithTimeout(tab.Ctx, wait.Timeout)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		tab.T.Fatalf("%v\n%s", err, tab.Site.serverLog())
	}
}

// DevTools sends a command of the Chrome DevTools Protocol to a tab and returns its result.
func DevTools[P, R any](tab *Tab, command cdp.Command[P, R], params P) R {
	tab.T.Helper()
	result, err := chromedp.Call(tab.Ctx, command, params)
	if err != nil {
		tab.T.Fatalf("%s: %v", command.Method, err)
	}
	return result
}

// Run runs a script in the page.
func (tab *Tab) Run(script string) {
	tab.T.Helper()
	tab.Do(chromedp.Evaluate[chromedp.Void](script))
}

// Eval returns the value of a JavaScript expression of type string, or the text of the error.
func (tab *Tab) Eval(expression string) string {
	ctx, cancel := context.WithTimeout(tab.Ctx, wait.Timeout)
	defer cancel()
	s, err := chromedp.Run(ctx, chromedp.Evaluate[string](expression))
	if err != nil {
		return err.Error()
	}
	return s
}

// Text returns the visible text of the page.
func (tab *Tab) Text() string { return tab.Eval(`document.body.innerText`) }

// Click clicks an element with the mouse.
func (tab *Tab) Click(selector string) {
	tab.T.Helper()
	tab.Do(chromedp.Click(chromedp.CSS(selector)))
}

// Activate clicks an element from JavaScript as soon as it is visible. Use it for elements that move when other users
// act, which a click by coordinates could miss.
func (tab *Tab) Activate(selector string) {
	tab.T.Helper()
	tab.Eventually("a button",
		fmt.Sprintf(`%s && !document.querySelector(%q).click()`, Visible("%s", selector), selector))
}

// TypeInto types keys into an element.
func (tab *Tab) TypeInto(selector, keys string) {
	tab.T.Helper()
	tab.Do(chromedp.SendKeys(chromedp.CSS(selector), keys))
}

// Press types keys into the focused element.
func (tab *Tab) Press(keys string) {
	tab.T.Helper()
	// chromedp.KeyEvent would insert a line break even if the page has handled Enter itself.
	enterDown := input.DispatchKeyEventParams{Type: "keyDown", Key: "Enter", Text: "\r", WindowsVirtualKeyCode: 13}
	for line := range strings.SplitAfterSeq(keys, "\r") {
		line, enter := strings.CutSuffix(line, "\r")
		tab.Do(chromedp.KeyEvent(line))
		if enter {
			DevTools(tab, input.DispatchKeyEvent, enterDown)
		}
	}
}

// TabTo presses the Tab key until an element has the focus.
func (tab *Tab) TabTo(selector string) {
	tab.T.Helper()
	for range 60 {
		tab.Press("\t")
		if tab.Eval("String("+Focused(selector)+")") == "true" {
			return
		}
	}
	tab.T.Fatalf("the Tab key does not reach %s", selector)
}

// Eventually waits until a JavaScript condition holds.
func (tab *Tab) Eventually(what, condition string) {
	tab.T.Helper()
	ctx, cancel := context.WithTimeout(tab.Ctx, wait.Timeout)
	defer cancel()
	if !wait.Within(wait.Timeout, func() bool {
		ok, err := chromedp.Run(ctx, chromedp.Evaluate[bool](condition)) // fails while the page navigates
		return err == nil && ok
	}) {
		tab.T.Fatalf("timed out waiting for: %s: %s\npage text:\n%s\n%s",
			what, condition, tab.Text(), tab.Site.serverLog())
	}
}

// Require fails the test unless a JavaScript condition holds now.
func (tab *Tab) Require(what, condition string) {
	tab.T.Helper()
	if ok, err := chromedp.Run(tab.Ctx, chromedp.Evaluate[bool](condition)); err != nil || !ok {
		tab.T.Fatalf("not true: %s: %s (%v)\npage text:\n%s", what, condition, err, tab.Text())
	}
}

// RequireNamedControls checks that the page has at least n controls, and that each has a name for screen readers.
func (tab *Tab) RequireNamedControls(n int) {
	tab.T.Helper()
	controls := 0
	for _, node := range DevTools(tab, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{}).Nodes {
		if node.Ignored || node.Role == nil {
			continue
		}
		switch role := strings.Trim(string(node.Role.Value), `"`); role {
		case "button", "link", "textbox", "radio", "checkbox", "DisclosureTriangle":
			controls++
			if node.Name == nil || strings.Trim(string(node.Name.Value), `" `) == "" {
				tab.T.Errorf("a %s has no name", role)
			}
		}
	}
	if controls < n {
		tab.T.Errorf("%d controls found, want at least %d", controls, n)
	}
}

// Close closes the tab as a user would.
func (tab *Tab) Close() {
	tab.T.Helper()
	DevTools(tab, page.Close, cdp.Empty{})
}

// Crash kills the page's renderer process, so that no unload handler runs.
func (tab *Tab) Crash() {
	ctx, cancel := context.WithCancel(tab.Ctx)
	tab.T.Cleanup(cancel)
	go func() {
		_, _ = chromedp.Call(ctx, page.Crash, cdp.Empty{}) // never answered
	}()
}
