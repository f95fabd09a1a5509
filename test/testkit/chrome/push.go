package chrome

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/serviceworker"
	"github.com/chromedp/chromedp"

	"muster/node/push/web/pushtest"
	"muster/test/testkit/flake"
	"muster/test/testkit/wait"
)

// StartPushService starts a local stand-in for a browser vendor's push service.
func StartPushService(t testing.TB) *pushtest.Service {
	t.Helper()
	service, err := pushtest.Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { service.Close() })
	return service
}

// OpenWithNotifications is Open for a profile that has granted the notification permission. The script runs before
// the scripts of each page.
func (b *Browser) OpenWithNotifications(t *testing.T, path, script string) *Tab {
	t.Helper()
	tab := b.Open(t, "/muster.js")
	DevTools(tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	session := chromedp.FromContext(tab.Ctx)
	if _, err := cdp.Call(tab.Ctx, session.Browser, cdpbrowser.SetPermission, cdpbrowser.SetPermissionParams{
		Permission: &cdpbrowser.PermissionDescriptor{Name: "notifications"}, Setting: "granted",
		Origin: b.URL(""), BrowserContextID: session.BrowserContextID,
	}); err != nil {
		t.Fatal(err)
	}
	tab.Do(chromedp.Navigate(b.URL(path)))
	return tab
}

// AwaitPush navigates away from a page that has subscribed, calls trigger, and waits until the browser shows the
// notification "title: body" given in want. It returns the URL that a tap on the notification opens.
func (tab *Tab) AwaitPush(service *pushtest.Service, want string, trigger func()) (url string) {
	tab.T.Helper()
	subscription := service.Browser(tab.Eval(`JSON.parse(localStorage.pushtest).endpoint`))
	workers := make(chan serviceworker.RegistrationID, 100)
	if err := chromedp.Listen(tab.Ctx, func(event any) {
		if e, ok := event.(*serviceworker.EventWorkerRegistrationUpdated); ok && len(e.Registrations) > 0 {
			workers <- e.Registrations[0].RegistrationID
		}
	}); err != nil {
		tab.T.Fatal(err)
	}
	DevTools(tab, serviceworker.Enable, cdp.Empty{})
	tab.Do(chromedp.Navigate(tab.Site.URL("/muster.js")))
	trigger()
	ctx, cancel := context.WithTimeout(tab.Ctx, wait.Timeout)
	defer cancel()
	m, err := subscription.Next(ctx)
	if err != nil {
		tab.T.Fatalf("no push: %v, %v\n%s", err, service.Faults(), tab.Site.serverLog())
	}
	push := serviceworker.DeliverPushMessageParams{
		Origin: tab.Site.URL(""), RegistrationID: <-workers, Data: string(m.Payload),
	}
	// Chromium sometimes never lists a notification that was queried while it appeared, so deliver the push again.
	tick := time.NewTicker(500 * time.Millisecond)
	defer tick.Stop()
	for polls := 0; tab.Eval("String("+Notifications("["+Literal(want)+"]")+")") != "true"; polls++ {
		if polls%6 == 0 {
			if polls > 0 {
				flake.Report(tab.T, "the browser does not list the notification %q", want)
			}
			DevTools(tab, serviceworker.DeliverPushMessage, push)
		}
		<-tick.C
		if ctx.Err() != nil {
			tab.T.Fatalf("the browser shows %s for %s", tab.Eval("String(window.seen)"), m.Payload)
		}
	}
	var payload struct{ Notification struct{ Navigate string } }
	if err := json.Unmarshal(m.Payload, &payload); err != nil {
		tab.T.Fatal(err)
	}
	return payload.Notification.Navigate
}
