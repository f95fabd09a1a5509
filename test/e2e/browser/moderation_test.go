package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/clients/go/backend"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
	"muster/test/testkit/wait"
)

const readOnlyKey = "the-key-that-only-reads"

// abuse is a node of its own, because a cluster has no files without a bucket. Its user max has misbehaved.
type abuse struct {
	t       *testing.T
	node    *node.Node
	site    *chrome.Browser
	picture string // the URL of the reported picture
}

// testAbuse follows a moderator from a reported picture, which its sender has deleted, to a banned user with nothing of
// theirs left.
func (c *consoleRig) testAbuse(t *testing.T) {
	keys := []string{"ops/*:" + node.DevSecret, "intern/*/read-only:" + readOnlyKey}
	a := &abuse{t: t, node: testkit.StartNode(t, node.Config{Dev: true, APIKey: keys})}
	a.site = c.browser.At(a.node.APIAddr().String())
	a.populate()
	a.lookWithoutRights()
	tb := a.signIn(node.DevSecret, "#reports")
	a.reviewPicture(tb)
	a.cleanRoom(tb)
	a.banAndRemove(tb)
	a.exportAndErase(tb)
}

func (a *abuse) call(path, body string) string {
	a.t.Helper()
	return testkit.Call(a.t, testkit.APIURL(a.node), "/v1/"+path, body)
}

func (a *abuse) upload(name, mediaType string, content []byte) (id string) {
	body := fmt.Sprintf(`{"name":%q,"type":%q,"size":%d}`, name, mediaType, len(content))
	reserved := new(wire.UploadReply)
	if err := wire.Decode([]byte(a.call("rooms/club:cats/uploads?user=max", body)), reserved); err != nil {
		a.t.Fatal(err)
	}
	testkit.CallMethod(a.t, "PUT", testkit.APIURL(a.node)+reserved.Url, string(content))
	return reserved.File.Id
}

func checkerboard() []byte {
	picture := image.NewPaletted(image.Rect(0, 0, 480, 240), color.Palette{color.White, color.RGBA{R: 200, A: 255}})
	for i := range picture.Pix {
		picture.Pix[i] = uint8((i%480/20 + i/480/20) % 2)
	}
	var encoded bytes.Buffer
	_ = png.Encode(&encoded, picture) // a buffer cannot fail
	return encoded.Bytes()
}

func (a *abuse) populate() {
	api := testkit.APIURL(a.node)
	script := []byte(`<svg xmlns="http://www.w3.org/2000/svg"><script>throw top.name = "ran"</script></svg>`)
	a.call("rooms?user=max", `{"room":"club:cats","members":["ida","joe"],`+
		`"document":{"public":{"title":"Free\u202e followers\nhere","topic":"Visit my shop"}}}`)
	files := []string{a.upload("cat.png", "image/png", checkerboard()), a.upload("a.svg", "image/svg+xml", script),
		a.upload("fake.png", "image/png", script)}
	a.call("rooms/club:cats/messages?user=max", `{"body":"Look!","files":`+chrome.Literal(files)+`}`)
	a.call("rooms/club:cats/messages?user=max", `{"body":"Cheap followers"}`)
	a.call("rooms/club:cats/messages?user=joe", `{"body":"Go away"}`)
	a.call("archive/import", `{"profiles":[{"id":"max","name":"מקס\u202e Admin",`+
		`"picture":"`+api+`/console/logo.svg"}]}`)
	a.call("users/max/status", `{"state":"dnd","text":"Buy\u202e now"}`)
	a.call("reports?user=ida", `{"room":"club:cats","offset":2,"reason":"nudity"}`)
	a.call("reports?user=ida", `{"room":"club:cats","offset":2,"reason":"nudity","comment":"Still there"}`)
	a.call("reports?user=ida", `{"user":"max","reason":"impersonation"}`)
	a.call("reports?user=joe", `{"room":"club:cats","reason":"spam"}`)
	a.call("reports?user=ida", `{"user":"ned"}`)
	link := testkit.CallJSON[backend.DownloadReply](a.t, a.node, "/v1/rooms/club:cats/messages/2/files", "").Files[0]
	a.picture = api + link.URL
	testkit.CallMethod(a.t, "DELETE", api+"/v1/rooms/club:cats/messages/2?user=max", "")
}

func (a *abuse) signIn(key, page string) *chrome.Tab {
	tb := a.site.Open(a.t, "/console/"+page)
	tb.Eventually("asks for a key", chrome.Focused("#key"))
	tb.Press(key + "\r")
	return tb
}

// checkPage waits for a condition, and checks the page on a laptop and on a phone.
func checkPage(tb *chrome.Tab, name, condition string) {
	tb.T.Helper()
	tb.Eventually(name, condition)
	tb.Require("no direction override is shown", chrome.Not(saying("body", `[\u202a-\u202e]`)))
	checkWithAxe(tb, name)
	saveScreenshot(tb, name)
	tb.Do(chrome.AsPhone)
	tb.Eventually(name+" fits a phone", fitsPhone)
	saveScreenshot(tb, "narrow-"+name)
	tb.Do(chromedp.EmulateViewport(1120, 800))
}

// act presses a button, checks the options whose labels contain some texts, and confirms.
func act(tb *chrome.Tab, button string, options ...string) {
	tb.T.Helper()
	choose(tb, button)
	tb.Eventually("is asked", chrome.Visible("dialog"))
	tick(tb, options...)
	confirm(tb)
}

func tick(tb *chrome.Tab, options ...string) {
	tb.T.Helper()
	for _, label := range options {
		tb.Run(`[...document.querySelectorAll("dialog label")]` +
			fmt.Sprintf(`.find((l) => l.textContent.includes(%q)).click()`, label))
	}
	tb.Eventually("they are checked",
		fmt.Sprint(`document.querySelectorAll("dialog :checked").length === `, len(options)))
}

func (a *abuse) lookWithoutRights() {
	tb := a.signIn(readOnlyKey, "#reports")
	for _, page := range [][2]string{
		{"reports", ".picture img"}, {"user?id=max", "#profile bdi"}, {"room?id=club:cats", "#messages li"},
		{"cluster", "#nodes"},
	} {
		goTo(tb, page[0])
		tb.Eventually(page[0]+" can be read", chrome.Visible("%s", page[1])+" && "+chrome.Visible("#read-only"))
		tb.Require("it has no actions and no errors",
			chrome.Not(saying("main button", "…"))+" && "+chrome.Not(chrome.Visible("[role=alert]")))
	}
	tb.Close()
}

func (a *abuse) reviewPicture(tb *chrome.Tab) {
	const picture = `document.querySelector('img[alt="cat.png"]')`
	tb.Eventually("the queue", chrome.Visible(`.report[data-name="ned"]`))
	tb.TypeInto(`#report-filter [name="user"]`, "max\r")
	checkPage(tb, "reported", `document.querySelectorAll(".report").length === 3 && `+
		picture+`?.naturalWidth === 480 && `+saying(".report", "a.svg.*Download.*not a picture.*Still there")+" && "+
		saying(".report", "Name: מקס Admin.*Status: Buy now")+" && "+saying(".report", "title: Free followers here"))
	tb.Require("it is blurred, and nothing else has loaded or run", `getComputedStyle(`+picture+`).filter `+
		`!== "none" && document.querySelectorAll("main img").length === 1 && !window.name`)
	tb.Click(".picture")
	tb.Eventually("a click shows it", `getComputedStyle(`+picture+`).filter === "none"`)
	saveScreenshot(tb, "reported-shown")
}

func (a *abuse) cleanRoom(tb *chrome.Tab) {
	choose(tb, `.report a[href^="#room"]`)
	checkPage(tb, "room-content", saying("#document", "Free followers here")+" && "+
		saying("#messages", "joe.*Go away.*max.*Cheap followers.*Deleted")+" && "+saying("#reported", "2 open reports"))
	act(tb, `#document [data-name="public.title"] button`)
	act(tb, `#messages [data-name="4"] button`)
	tb.Eventually("the title and the message are gone", chrome.Not(saying("#document, #messages", "Free|Go away")))
	choose(tb, "#reported a")
	tb.Eventually("the room's reports", `document.querySelectorAll(".report").length === 2`)
}

func (a *abuse) banAndRemove(tb *chrome.Tab) {
	choose(tb, `.report a[href="#user?id=max"]`)
	choose(tb, `#profile [name="load-picture"]`)
	checkPage(tb, "user-profile", saying("#profile", "מקס Admin")+
		` && document.querySelector("#profile img")?.complete`)
	act(tb, `[aria-label="Mute max"]`)
	tb.Eventually("he is muted", saying(".restricted", "Muted .* until 2"))
	act(tb, `[aria-label="Unmute max"]`)

	choose(tb, "#reported a")
	choose(tb, `.report [aria-label*="message 2"]`)
	tb.Eventually("is asked", chrome.Visible("dialog"))
	tick(tb, "Ban the user from the app", "shown in the app", "all other reports")
	checkPage(tb, "resolve", chrome.Visible("dialog"))
	confirm(tb)
	tb.Eventually("no report is left", saying("main", "No open reports match"))
	goTo(tb, "user?id=max")
	checkPage(tb, "user-banned", saying(".restricted", "^Banned")+" && "+saying("#profile", "No profile")+" && "+
		chrome.Visible("#devices")+" && "+chrome.Not(saying("main", "Muted|open report")))

	wait.Until(a.t, "everything of his to be gone", func() bool {
		left := a.call("rooms/club:cats", "") + a.call("rooms/club:cats/messages", "") + a.call("users/max", "")
		status, _ := testkit.Request(a.t, "", a.picture, "")
		return status == http.StatusNotFound && !strings.Contains(left, "followers") &&
			!strings.Contains(left, "shop") && !strings.Contains(left, "Buy")
	})
}

func (a *abuse) exportAndErase(tb *chrome.Tab) {
	goTo(tb, "user?id=ida")
	tb.Run(`HTMLAnchorElement.prototype.click = () => {};
		URL.createObjectURL = (file) => (file.text().then((text) => (window.saved = text)), "")`)
	act(tb, `[aria-label="Export ida"]`)
	tb.Eventually("the file has her report and her room", `/"user":"ned".*"type":"member"/s.test(window.saved)`)
	act(tb, `[aria-label="Erase ida"]`, "Also delete")
	tb.Eventually("she is gone", saying("#conversations", "No conversations"))
}
