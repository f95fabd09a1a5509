package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// The backend and the page of docs/getting-started/presence.md, made as a reader makes them.
func testStartGuide(t *testing.T, b *chrome.Browser, m mode) {
	site := b.At(runBlocks(t, m.blocks(t, "docs/getting-started/presence.md")).free("127.0.0.1:3000"))
	ann, bob := site.Open(t, "/?as=ann"), site.Open(t, "/?as=bob")
	for _, tab := range []*chrome.Tab{ann, bob} {
		tab.Eventually("both are here", chrome.HasText("#here", "ann, bob"))
		tab.Eventually("the team", chrome.HasText("#team", "ann: online\nbob: online\ncarol: offline"))
	}
	bob.Activate("#busy")
	ann.Eventually("bob is busy", chrome.HasText("#team", "ann: online\nbob: dnd, in a call\ncarol: offline"))
	bob.Do(chromedp.Reload())
	bob.Eventually("he is back, and still busy", chrome.HasText("#here", "ann, bob")+` && busy.checked`)
	ann.TypeInto("#draft", "h")
	bob.Eventually("ann types", chrome.HasText("#typists", "ann is typing"))
	bob.Run("muster.bye()")
	ann.Eventually("bob has left", chrome.HasText("#here", "ann")+` && team.textContent.includes("bob: offline")`)
	ann.Run(`muster.enter("/docs/42")`)
	ann.Eventually("the error for an invalid room name", `/room/.test(here.textContent)`)
}

// The backend and the page of docs/getting-started/chat.md.
func testChatGuide(t *testing.T, b *chrome.Browser, m mode) {
	blocks := m.blocks(t, "docs/getting-started/chat.md")
	blocks = slices.DeleteFunc(blocks, func(b testkit.Block) bool { return b.NotRun })
	initAt := slices.IndexFunc(blocks,
		func(b testkit.Block) bool { return strings.HasPrefix(b.Text, "muster init") })
	service := chrome.StartPushService(t)
	flags := strings.Replace(strings.Join(service.Flags(), " "), ":", `':'`, 1) // keeps its port from being replaced
	blocks[0].Text = strings.TrimSpace(blocks[0].Text) + " " + flags + "\n"
	desk := runBlocks(t, blocks[:initAt])
	backend, rooms := desk.free("127.0.0.1:3000"), "http://"+desk.free("127.0.0.1:8001")+"/v1/rooms"
	// The helpers for notifications use this URL as a blank page of the site.
	if err := os.WriteFile(filepath.Join(desk.folder, "muster.js"), []byte("// blank\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	own := b.At(backend)
	// shows is true if an element of the chat has a text. Package kit tests the components themselves.
	shows := func(selector, text string) string {
		return fmt.Sprintf(`[...document.querySelector("muster-chat")?.shadowRoot?.querySelectorAll(%q) ?? []]`+
			`.some((e) => e.textContent.includes(%q))`, selector, text)
	}

	ann := own.Open(t, "/?as=ann")
	ann.Eventually("the room", shows("article", "Welcome")+" && "+shows("nav", "general"))
	ann.Run(`chat.shadowRoot.querySelector("textarea").focus()`)
	ann.Press("<b>hi</b>\r")
	bob := own.OpenWithNotifications(t, "/?as=bob", service.Script())
	bob.Eventually("the message", shows("article", "Ann Lee<b>hi</b>"))

	bob.Click("#notify")
	bob.Eventually("subscribed", chrome.Not(chrome.Visible("#notify")))
	tap := bob.AwaitPush(service, "Ann Lee · team:new: later", func() { // the first room's next push would take 30 s
		m.post(t, rooms, `{"room":"team:new","members":["ann","bob"]}`)
		m.post(t, rooms+"/team:new/messages?user=ann",
			`{"body":{"text":"later"},"preview":"later"}`)
	})
	bob.Do(chromedp.Navigate(tap))
	bob.Eventually("the room is open", shows("article", "later"))
}

// The backend, the page and the game server of docs/getting-started/game.md.
func testGameGuide(t *testing.T, b *chrome.Browser, m mode) {
	blocks := m.blocks(t, "docs/getting-started/game.md")
	// No clock is to end the game on a slow machine.
	patient := strings.NewReplacer("25_000", "600_000",
		"countdown_ms=3000", "countdown_ms=0\n  - tug:lobby.lease_ms=300000")
	for i := range blocks {
		blocks[i].Text = patient.Replace(blocks[i].Text)
	}
	site := b.At(runBlocks(t, blocks).free("127.0.0.1:3000"))
	ann, bob := site.Open(t, "/?as=ann"), site.Open(t, "/?as=bob")
	ann.Eventually("its script has run", `!!create.onclick`)
	ann.Activate("#create")
	ann.Eventually("a code", `phase.textContent.length === "123456 open".length`)
	bob.Eventually("its script has run", `!!form.onsubmit`)
	bob.TypeInto("#code", ann.Eval(`phase.textContent.slice(0, 6)`)+"\r")
	bob.Activate("#quit")
	ann.Activate("#quit")
	ann.Activate("#quick")
	bob.Activate("#list button")
	bob.Eventually("two teams", chrome.HasText("#seats", "ann: left team, takenbob: right team, taken"))
	bob.Activate("#swap")
	ann.Eventually("bob has moved", chrome.HasText("#seats li:last-child", "bob: left team, taken"))
	ann.Activate("#swap")
	bob.Eventually("ann has moved", chrome.HasText("#seats li:first-child", "ann: right team, taken"))
	ann.Activate("#ready")
	bob.Activate("#ready")
	bob.Eventually("the game", chrome.Visible("#pull"))
	bob.Do(chromedp.Reload())
	bob.Eventually("back in it, with a token", chrome.Visible("#pull")+" && !!pull.onclick")
	bob.Activate("#pull")
	ann.Eventually("the rope has moved", `rope.value === 9`)
	bob.Run(`for (let n = 0; n < 9; n++) pull.click()`)
	ann.Eventually("the game is over", chrome.HasText("#result", "Left wins")+` && phase.textContent.endsWith("open")`)
	ann.Activate("#ready")
	bob.Activate("#ready")
	bob.Eventually("the next round", chrome.Visible("#pull")+" && rope.value === 10")
	bob.Do(chromedp.Reload())
	bob.Eventually("back in it, with a token", chrome.Visible("#pull")+" && !!pull.onclick")
	bob.Activate("#pull")
	for _, tab := range []*chrome.Tab{ann, bob} {
		tab.Eventually("the rope has moved", `rope.value === 9`)
		tab.Require("the last round's result is gone", `!document.body.innerText.includes("wins")`)
	}
}

// The page of docs/guides/turn-based-games.md, with the backend of the presence tutorial.
func testTurnsGuide(t *testing.T, b *chrome.Browser, m mode) {
	blocks := m.blocks(t, "docs/guides/turn-based-games.md")
	blocks[0].Text = strings.Replace(blocks[0].Text, "turn_ms=60000", "turn_ms=3000000", 1) // for a slow machine
	server := slices.DeleteFunc(m.blocks(t, "docs/getting-started/presence.md"),
		func(b testkit.Block) bool { return b.File != "server.mjs" })
	site := b.At(runBlocks(t, append(server, blocks...)).free("127.0.0.1:3000"))
	ann := site.Open(t, "/?as=ann")
	ann.Eventually("she waits", chrome.HasText("#news", "Waiting for an opponent"))
	bob := site.Open(t, "/?as=bob")
	for turn, cell := range []string{"1", "4", "2", "5", "3"} {
		tab := []*chrome.Tab{ann, bob}[turn%2]
		if turn == 3 {
			tab.Do(chromedp.Reload())
		}
		tab.Activate("#grid :nth-child(" + cell + "):enabled")
	}
	for _, tab := range []*chrome.Tab{ann, bob} {
		tab.Eventually("the end", chrome.HasText("#news", "ann wins")+" && "+chrome.HasText("#grid", "XXXOO"))
	}
}
