package main

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// The backend and the page of docs/chat.md, made as a reader makes them.
func (b *browser) testGuide(t *testing.T) {
	blocks := slices.DeleteFunc(blocksOf(t, "../../docs/chat.md"), func(b block) bool { return b.notRun })
	production := slices.IndexFunc(blocks, func(b block) bool { return strings.HasPrefix(b.text, "muster init") })
	service := pushService(t)
	blocks[0].text = strings.TrimSpace(blocks[0].text) + " " + strings.Join(service.Flags(), " ") + "\n"
	blocks[0].text = strings.Replace(blocks[0].text, ":", `':'`, 1) // its port is not to be replaced by a free one
	desk := runBlocks(t, blocks[:production])
	backend, rooms := desk.free("127.0.0.1:3000"), "http://"+desk.free("127.0.0.1:8001")+"/v1/rooms"
	own := &browser{root: b.root, server: &demoServer{t: t, address: backend, process: &process{}}}
	last := func(want string) string { return text("#messages li:last-child", want) }

	ann := own.open(t, "/?as=ann")
	ann.eventually("the list", text("#list", "team:general (1): Welcome"))
	ann.click("#list button")
	ann.eventually("it is read", last("App: Welcome ")+" && "+text("#list", "team:general (0): Welcome"))
	ann.keys("#text", "<b>hi</b>\r")
	ann.eventually("sent", last("ann: <b>hi</b> (sent)"))
	bob := own.ringing(t, "/?as=bob", service.Script())
	bob.eventually("unread", text("#list", "team:general (2): <b>hi</b>"))
	ann.eventually("delivered", last("ann: <b>hi</b> (delivered)"))
	bob.click("#list button")
	ann.eventually("read", last("ann: <b>hi</b> (read)"))

	bob.click("#notify")
	bob.eventually("subscribed", not(shown("#notify")))
	tap := bob.awaitPush(service, "ann · team:new: later", func() { // the next push of the first room would take 30 s
		devCall(t, http.MethodPost, rooms, `{"room":"team:new","members":["ann","bob"]}`)
		devCall(t, http.MethodPost, rooms+"/team:new/messages?user=ann", `{"body":{"text":"later"},"preview":"later"}`)
	})
	bob.do(chromedp.Navigate(tap))
	bob.eventually("the room is open", last("ann: later "))
}
