package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"muster/clients/wire"
	"muster/node/push/web/pushtest"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// TestChatNotifications needs the complete Chromium, unlike the chat's other tests.
func TestChatNotifications(t *testing.T) {
	t.Parallel()
	service := chrome.StartPushService(t)
	b, api := chrome.Start(t).Serve(t, service.Flags()...)
	t.Run("from sent to read, by way of a push", func(t *testing.T) { testFlow(t, b, api, service) })
	t.Run("without a push service a hidden tab notifies", func(t *testing.T) { testNoPushService(t, b) })
}

// The flow of a chat on the demo's page. Sam writes to Rita, and each has a laptop and a phone.
func testFlow(t *testing.T, b *chrome.Browser, api string, service *pushtest.Service) {
	laptop, phone := openChat(t, b, "/?as=sam#@rita"), openChat(t, b, "/?as=sam#@rita")
	phone.Do(chrome.AsPhone)
	samSees := func(text, state string) {
		t.Helper()
		laptop.Eventually(state+" on the laptop", tickOf(text, state))
		phone.Eventually(state+" on the phone", tickOf(text, state))
	}
	hers := b.OpenWithNotifications(t, "/?as=rita#", service.Script())
	hers.Do(chrome.AsPhone)
	hers.Eventually("connected", connected+" && "+unread("Owl (sample)", 2)+" && "+unread("Cat (sample)", 1))
	fetched(hers, `Promise.all(muster.conversations.map((c) => muster.read(c.room, c.head)))`) // or they cause pushes
	use(hers, "Go offline")
	write(laptop, "1")
	samSees("1", "sent")
	use(hers, "Go online")
	samSees("1", "delivered")
	hers.Eventually("unread", unread("Sam", 1))
	hers.Click(".bell")
	hers.Eventually("subscribed", `localStorage["muster.rita.push"] === "rita" && `+
		chrome.Visible(`.bell[aria-pressed="true"]`))
	openConversation(hers, "Sam")
	samSees("1", "read")

	tap := hers.AwaitPush(service, "Sam: 2", func() { write(laptop, "2") })
	for _, text := range numbers(3, 54) { // more than a page
		testkit.Call(t, api, "/v1/rooms/"+wire.DirectRoom("sam", "rita")+"/messages?user=sam",
			`{"body":{"text":"`+text+`"}}`)
	}
	write(phone, "55")
	samSees("55", "sent") // a push is no delivery

	use(phone, "Go offline")
	herLaptop := openChat(t, b, "/?as=rita#")
	herLaptop.Eventually("what is unread", unread("Sam", 54))
	laptop.Eventually("delivered", tickOf("55", "delivered"))
	hers.Do(chromedp.Navigate(tap))
	hers.Eventually("the tap opens the conversation where she left", titled("Sam")+" && "+firstUnread("2"))
	use(hers, "Go to the latest message")
	hers.Eventually("the latest message", inView("55"))
	hers.Eventually("and closes the notification", chrome.Notifications(`[]`))
	herLaptop.Eventually("it is read on her laptop, too", unread("Sam", 0))
	openConversation(herLaptop, "Sam")
	for _, tab := range []*chrome.Tab{hers, herLaptop} {
		tab.Eventually("the latest page", inView("55"))
		tab.Eventually("the whole history", scrollingTo(false, loaded("sam", numbers(1, 55)...)))
	}
	phone.Require("a device that is offline shows what it knew", tickOf("55", "sent"))
	use(phone, "Go online")
	samSees("55", "read")
}

// As on a machine without internet, where the browser cannot subscribe.
func testNoPushService(t *testing.T, b *chrome.Browser) {
	nora := b.OpenWithNotifications(t, "/?as=nora", `
		PushManager.prototype.subscribe = () => Promise.reject(new DOMException("no push service", "AbortError"));
		window.Notification = class extends Notification { constructor(...a) { super(...a); window.rung = this; } };`)
	nora.Eventually("connected", connected)
	expectBriefly(nora, "she is told", toasted("only while this tab is open"), func() { nora.Click(".bell") })
	nora.Run(`Object.defineProperty(document, "hidden", { value: true })`)
	write(openChat(t, b, "/?as=nils#@nora"), "hi")
	nora.Eventually("a notification", `window.rung?.title === "Nils" && rung.body === "hi"`)
}
