package browser

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/lab/testkit"
	"muster/node/push/web/pushtest"
)

// TestChatNotifications needs the complete Chromium, unlike the chat's other tests.
func TestChatNotifications(t *testing.T) {
	t.Parallel()
	service := testkit.StartPushService(t)
	b, _ := testkit.StartBrowser(t).Serve(t, service.Flags()...)
	t.Run("from sent to read, by way of a push", func(t *testing.T) { testFlow(t, b, service) })
	t.Run("without a push service a hidden tab notifies", func(t *testing.T) { testNoPushService(t, b) })
}

// The flow of a chat on the demo's page. Sam writes to Rita, and each has a laptop and a phone.
func testFlow(t *testing.T, b *testkit.Browser, service *pushtest.Service) {
	laptop, phone := openChat(t, b, "/?as=sam#@rita"), openChat(t, b, "/?as=sam#@rita")
	phone.Do(testkit.AsPhone)
	samSees := func(what string, states ...string) {
		t.Helper()
		laptop.Eventually(what+" on the laptop", ticks(states...))
		phone.Eventually(what+" on the phone", ticks(states...))
	}
	hers := b.OpenWithNotifications(t, "/?as=rita", service.Script())
	hers.Do(testkit.AsPhone)
	hers.Eventually("connected", connected)
	hers.Click("#plug")
	laptop.Press("1\r")
	samSees("sent", "sent")
	hers.Click("#plug")
	samSees("delivered", "delivered")
	hers.Eventually("unread", unread(1))
	hers.Click("#ring")
	hers.Eventually("subscribed", `localStorage["muster.rita.push"] === "rita" && ring.ariaPressed === "true"`)
	hers.Click("#conversations a")
	samSees("read", "read")

	tap := hers.AwaitPush(service, "sam: 2", func() { laptop.Press("2\r") })
	sendMessages(phone, numbers(3, 55)...) // more than a page
	all := numbers(1, 55)
	since := func(state string) []string { return append([]string{"read"}, slices.Repeat([]string{state}, 54)...) }
	samSees("a push is no delivery", since("sent")...)

	phone.Click("#plug")
	herLaptop := openChat(t, b, "/?as=rita")
	herLaptop.Eventually("what is unread", unread(54)+` && document.title === "(54) Rita · Chat · Muster"`)
	laptop.Eventually("delivered", ticks(since("delivered")...))
	hers.Do(chromedp.Navigate(tap))
	hers.Eventually("the tap opens the conversation where she left",
		testkit.HasText(".notice.new + .message .text", "2")+" && "+inView(1))
	hers.Activate("#latest")
	hers.Eventually("the latest message", saying(".message:last-child .text", "^55$"))
	hers.Eventually("and closes the notification", testkit.Notifications(`[]`))
	herLaptop.Eventually("it is read on her laptop, too", unread(0))
	herLaptop.Click("#conversations a")
	for _, tab := range []*testkit.Tab{hers, herLaptop} {
		tab.Eventually("the latest page", says(all[5:]...))
		tab.Run(`scroller.scrollTop = -scroller.scrollHeight`)
		tab.Eventually("the whole history", says(all...))
	}
	phone.Require("a device that is offline shows what it knew", ticks(since("sent")...))
	phone.Click("#plug")
	samSees("all is read", since("read")...)
}

// As on a machine without internet, where the browser cannot subscribe.
func testNoPushService(t *testing.T, b *testkit.Browser) {
	nora := b.OpenWithNotifications(t, "/?as=nora", `
		PushManager.prototype.subscribe = () => Promise.reject(new DOMException("no push service", "AbortError"));
		window.Notification = class extends Notification { constructor(...a) { super(...a); window.rung = this; } };`)
	nora.Eventually("connected", connected)
	nora.Click("#ring")
	nora.Eventually("she is told", `/only while this tab is open/.test(fault.textContent)`)
	nora.Run(`Object.defineProperty(document, "hidden", { value: true })`)
	openChat(t, b, "/?as=nils#@nora").Press("hi\r")
	nora.Eventually("a notification", `window.rung?.title === "Nils" && rung.body === "hi"`)
}
