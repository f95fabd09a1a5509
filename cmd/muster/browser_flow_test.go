package main

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/serviceworker"
	"github.com/chromedp/chromedp"

	"muster/edge/webpush/pushtest"
)

// The flow of a chat on the demo's page. Sam writes to Rita, and each has a laptop and a phone.
func (b *browser) testFlow(t *testing.T, service *pushtest.Service) {
	laptop, phone := b.chat(t, "/?as=sam#@rita"), b.chat(t, "/?as=sam#@rita")
	phone.do(asPhone)
	samSees := func(what string, states ...string) {
		t.Helper()
		laptop.eventually(what+" on the laptop", ticks(states...))
		phone.eventually(what+" on the phone", ticks(states...))
	}
	hers := b.ringing(t, "/?as=rita", service.Script())
	hers.do(asPhone)
	hers.eventually("connected", connected)
	hers.click("#plug")
	laptop.press("1\r")
	samSees("sent", "sent")
	hers.click("#plug")
	samSees("delivered", "delivered")
	hers.eventually("unread", unread(1))
	hers.click("#ring")
	hers.eventually("subscribed", `localStorage["muster.rita.push"] === "rita" && ring.ariaPressed === "true"`)
	hers.click("#conversations a")
	samSees("read", "read")

	tap := hers.awaitPush(service, "sam: 2", func() { laptop.press("2\r") })
	phone.write(numbers(3, 55)...) // more than a page
	all := numbers(1, 55)
	since := func(state string) []string { return append([]string{"read"}, slices.Repeat([]string{state}, 54)...) }
	samSees("a push is no delivery", since("sent")...)

	phone.click("#plug")
	herLaptop := b.chat(t, "/?as=rita")
	herLaptop.eventually("what is unread", unread(54)+` && document.title === "(54) Rita · Muster"`)
	laptop.eventually("delivered", ticks(since("delivered")...))
	hers.do(chromedp.Navigate(tap))
	hers.eventually("the tap opens the conversation", says(all[5:]...))
	hers.eventually("and closes the notification", notifications(`[]`))
	herLaptop.eventually("it is read on her laptop, too", unread(0))
	herLaptop.click("#conversations a")
	for _, tab := range []*tab{hers, herLaptop} {
		tab.eventually("the latest page", says(all[5:]...))
		tab.run(`scroller.scrollTop = -scroller.scrollHeight`)
		tab.eventually("the whole history", says(all...))
	}
	hers.must("what is new begins where she left", text(".notice.new + .message .text", "2"))
	phone.must("a device that is offline shows what it knew", ticks(since("sent")...))
	phone.click("#plug")
	samSees("all is read", since("read")...)
}

// As on a machine without internet, where the browser cannot subscribe.
func (b *browser) testNoPushService(t *testing.T) {
	nora := b.ringing(t, "/?as=nora", `
		PushManager.prototype.subscribe = () => Promise.reject(new DOMException("no push service", "AbortError"));
		window.Notification = class extends Notification { constructor(...a) { super(...a); window.rung = this; } };`)
	nora.eventually("connected", connected)
	nora.click("#ring")
	nora.eventually("she is told", `/only while this tab is open/.test(fault.textContent)`)
	nora.run(`Object.defineProperty(document, "hidden", { value: true })`)
	b.chat(t, "/?as=nils#@nora").press("hi\r")
	nora.eventually("a notification", `window.rung?.title === "Nils" && rung.body === "hi"`)
}

func pushService(t *testing.T) *pushtest.Service {
	service, err := pushtest.Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { service.Close() })
	return service
}

// ringing opens a page that may show notifications, in a profile of its own. The script runs before those of each page.
func (b *browser) ringing(t *testing.T, path, script string) *tab {
	t.Helper()
	tab := b.open(t, "/muster.js")
	order(tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	chrome := chromedp.FromContext(tab.ctx)
	if _, err := cdp.Call(tab.ctx, chrome.Browser, cdpbrowser.SetPermission, cdpbrowser.SetPermissionParams{
		Permission: &cdpbrowser.PermissionDescriptor{Name: "notifications"}, Setting: "granted",
		Origin: b.server.url(""), BrowserContextID: chrome.BrowserContextID,
	}); err != nil {
		t.Fatal(err)
	}
	tab.do(chromedp.Navigate(b.server.url(path)))
	return tab
}

// awaitPush leaves a page that has subscribed, lets somebody write, and sees the browser show a notification. It
// returns what a tap on that opens.
func (tb *tab) awaitPush(service *pushtest.Service, want string, write func()) string {
	tb.t.Helper()
	subscription := service.Browser(tb.eval(`JSON.parse(localStorage.pushtest).endpoint`))
	workers := make(chan serviceworker.RegistrationID, 100)
	if err := chromedp.Listen(tb.ctx, func(ev any) {
		if e, ok := ev.(*serviceworker.EventWorkerRegistrationUpdated); ok && len(e.Registrations) > 0 {
			workers <- e.Registrations[0].RegistrationID
		}
	}); err != nil {
		tb.t.Fatal(err)
	}
	order(tb, serviceworker.Enable, cdp.Empty{})
	tb.do(chromedp.Navigate(tb.b.server.url("/muster.js")))
	write()
	ctx, cancel := context.WithTimeout(tb.ctx, soon)
	defer cancel()
	m, err := subscription.Next(ctx)
	if err != nil {
		tb.t.Fatalf("no push: %v, %v\n%s", err, service.Faults(), tb.b.server.log())
	}
	push := serviceworker.DeliverPushMessageParams{
		Origin: tb.b.server.url(""), RegistrationID: <-workers, Data: string(m.Payload),
	}
	// Now and then Chromium never lists a notification that was looked for while it appeared. A push may come twice.
	again := time.NewTicker(500 * time.Millisecond)
	defer again.Stop()
	for looks := 0; tb.eval("String("+notifications("["+literal(want)+"]")+")") != "true"; looks++ {
		if looks%6 == 0 {
			order(tb, serviceworker.DeliverPushMessage, push)
		}
		if <-again.C; ctx.Err() != nil {
			tb.t.Fatalf("the browser shows %s for %s", tb.eval("String(window.seen)"), m.Payload)
		}
	}
	var payload struct{ Notification struct{ Navigate string } }
	if err := json.Unmarshal(m.Payload, &payload); err != nil {
		tb.t.Fatal(err)
	}
	return payload.Notification.Navigate
}
