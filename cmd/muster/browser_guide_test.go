package main

import (
	"slices"
	"strings"
	"testing"
)

// The backend and the page of docs/chat.md, made as a reader makes them.
func (b *browser) testGuide(t *testing.T) {
	blocks := slices.DeleteFunc(blocksOf(t, "../../docs/chat.md"), func(b block) bool { return b.notRun })
	production := slices.IndexFunc(blocks, func(b block) bool { return strings.HasPrefix(b.text, "muster init") })
	backend := runBlocks(t, blocks[:production]).free("127.0.0.1:3000")
	own := &browser{root: b.root, server: &demoServer{t: t, address: backend, process: &process{}}}
	last := func(want string) string { return text("#messages li:last-child", want) }

	ann := own.open(t, "/?as=ann")
	ann.eventually("the list", text("#list", "team:general (1): Welcome"))
	ann.click("#list button")
	ann.eventually("it is read", last("App: Welcome ")+" && "+text("#list", "team:general (0): Welcome"))
	ann.keys("#text", "<b>hi</b>\r")
	ann.eventually("sent", last("ann: <b>hi</b> (sent)"))
	bob := own.open(t, "/?as=bob")
	bob.eventually("unread", text("#list", "team:general (2): <b>hi</b>"))
	ann.eventually("delivered", last("ann: <b>hi</b> (delivered)"))
	bob.click("#list button")
	ann.eventually("read", last("ann: <b>hi</b> (read)"))
}
