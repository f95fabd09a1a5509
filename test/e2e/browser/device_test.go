package browser

import (
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"muster/test/testkit/chrome"
	"muster/test/testkit/wait"
)

// cachedText is JavaScript for a promise of what the client keeps for Ida. Other tests share the database.
const cachedText = `new Promise((resolve) => {
	indexedDB.open("muster").onsuccess = ({ target: { result: db } }) => {
		const items = db.transaction("items").objectStore("items");
		const [keys, values] = [items.getAllKeys(), items.getAll()];
		const isContent = (_, i) => /^muster\.ida\.(part\d+:)?cache\.ida$/.test(keys.result[i]);
		values.onsuccess = () => resolve(values.result.filter(isContent).join(""));
	};
})`

// testDevice checks what only a browser has: a media player, IndexedDB, and tabs that share a storage.
func testDevice(t *testing.T, b *chrome.Browser) {
	ida := openChat(t, b, "/?as=ida#@ivo")
	write(ida, "kept on the device")
	ida.Eventually("stored", ticks("sent"))
	playThroughRenewal(ida)
	wait.Until(t, "the cache has the message", func() bool {
		return fetched(ida, cachedText+`.then((text) => text.includes("silence.wav"))`) == "true"
	})

	chrome.DevTools(ida, network.Enable, network.EnableParams{})
	block := func(patterns ...*network.BlockPattern) {
		chrome.DevTools(ida, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: patterns})
	}
	block(&network.BlockPattern{URLPattern: "*://*:*/demo/token", Block: true})
	ida.Do(chromedp.Reload())
	checkView(ida, "offline", saying(".mu-main", "kept on the device")+" && "+saying("nav", "ivo")+" && "+
		chrome.Visible("#connection[data-state=waiting]"))
	block(&network.BlockPattern{URLPattern: "*://*:*/demo/token"})
	ida.Eventually("connected", connected)

	other := ida.OpenSibling("/?as=ida#@ivo")
	other.Eventually("connected", connected)
	useAccountMenu(other, "Sign out")
	ida.Eventually("the first tab is signed out too", chrome.Visible("#welcome"))
	wait.Until(t, "the cache is empty", func() bool { return fetched(ida, cachedText) == `""` })
}

// playThroughRenewal plays a file while the client gets new URLs for it, as it does every few minutes.
func playThroughRenewal(tb *chrome.Tab) {
	fetched(tb, `{
		const bytes = 8000 * 600; // ten minutes of 8-bit mono
		const numbers = (...all) => new Uint32Array(all);
		const parts = ["RIFF", numbers(36 + bytes), "WAVEfmt ", numbers(16, 0x10001, 8000, 8000, 0x80001), "data",
			numbers(bytes), new Uint8Array(bytes).fill(128)];
		const [to, file] = [{ user: "ivo" }, new File(parts, "silence.wav", { type: "audio/wav" })];
		const fileUrls = muster.fileUrls.bind(muster);
		window.renewals = 0;
		muster.fileUrls = async (m) => (await fileUrls(m)).map((f) => ({ ...f, url: f.url + "#" + ++renewals }));
		return muster.upload(to, file).then((sent) => muster.send(to, { text: "" }, { files: [sent] }));
	}`)
	renew := func() {
		before := tb.Eval(`String(renewals)`)
		use(tb, "Go offline", "Go online")
		tb.Eventually("a new URL", connected+" && renewals > "+before)
	}
	tb.Eventually("a player", `(window.player = document.querySelector("audio"))?.readyState > 0`)
	tb.Run(`player.muted = true; player.currentTime = 100; window.first = player.src; void player.play()`)
	tb.Eventually("it plays", `player.currentTime > 100`)
	renew()
	tb.Require("it plays on",
		`player.isConnected && !player.paused && player.src === first && player.currentTime > 100`)
	tb.Run(`player.pause()`)
	renew()
	tb.Eventually("a paused player continues where it was",
		`player.src !== first && player.readyState > 0 && player.paused && player.currentTime > 100`)
	fetched(tb, `muster.edit(muster.messages(muster.conversations.find((c) => c.user === "ivo").room)
		.findLast((m) => m.files), { text: "edited text" })`)
	tb.Eventually("an edit keeps the file", saying(".mu-bubble:has(audio)", "edited text"))
}
