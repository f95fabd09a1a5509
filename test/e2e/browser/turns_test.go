package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"muster/edge/demo"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// TestTurnsInBrowsers plays chess and the card game to their ends. The server restarts in the middle of both.
func TestTurnsInBrowsers(t *testing.T) {
	t.Parallel()
	cfg := node.Config{
		Dev: true, Data: t.TempDir(), Listen: "127.0.0.1:" + testkit.FreePort(t),
		RoomDefaults: []string{ // no timer is to decide a game on a slow machine
			"demo-chess:lobby.clock_ms=3000000", "demo-cards:lobby.turn_ms=3000000",
			"demo-chess:lobby.grace_ms=900000", "demo-cards:lobby.grace_ms=900000",
		},
	}
	server := testkit.StartNode(t, cfg)
	b := chrome.StartLight(t).At(cfg.Listen)
	finishChess, finishCards := beginChess(t, b), beginCards(t, b)
	server.Kill()
	finishChess(func() { testkit.StartNode(t, cfg) })
	finishCards()
}

// seatTwo starts a game between a player on a laptop and one on a phone.
func seatTwo(t *testing.T, b *chrome.Browser, page string) (laptop, phone *chrome.Tab) {
	laptop, phone = openChat(t, b, "/"+page+"?as=ann"), openChat(t, b, "/"+page+"?as=bob")
	phone.Do(chrome.AsPhone)
	pressAndExpectFocus(laptop, "#quick", "#lobby h2")
	saveScreenshot(laptop, page+"-lobby")
	laptop.Eventually("a code", saying("#own-code", `\w`))
	phone.TypeInto("#code", laptop.Eval(`document.querySelector("#own-code").textContent`)+"\r")
	for _, tb := range []*chrome.Tab{laptop, phone} {
		tb.Eventually("both are seated", seat("ann", "taken")+" && "+seat("bob", "taken"))
	}
	laptop.Activate("#ready")
	phone.Activate("#ready")
	for _, tb := range []*chrome.Tab{laptop, phone} {
		tb.Eventually("the game has started", chrome.Visible("#table"))
	}
	return laptop, phone
}

var myTurn = chrome.Visible("#status") + " && " + saying("#status", `Your turn\.`)

func square(name string) string { return fmt.Sprintf(`[data-square="%s"]`, name) }

// movePiece waits for the player's turn, and clicks two squares.
func movePiece(tb *chrome.Tab, from, to string) {
	tb.T.Helper()
	tb.Eventually("the turn for "+from+to, myTurn)
	tb.Activate(square(from))
	tb.Activate(square(to) + "[data-target]")
	tb.Eventually("the piece has moved", chrome.Not(chrome.Visible("%s .piece", square(from))))
}

// beginChess plays the opening. Its result continues the game while the server is down, until restart is called.
func beginChess(t *testing.T, b *chrome.Browser) (finish func(restart func())) {
	if !demo.HasChess() {
		t.Fatal("run `make chess` first, as `make test-more` does")
	}
	laptop, phone := seatTwo(t, b, "chess")
	white, black := laptop, phone
	if laptop.Eval(`String(`+saying("#near", "Black")+`)`) == "true" {
		white, black = phone, laptop
	}
	white.Eventually("white begins", myTurn)
	focus(white, square("e4"))
	white.Press(kb.ArrowDown + kb.ArrowDown + "\r")
	white.Eventually("the pawn can move", chrome.Visible("%s[data-target]", square("e4")))
	white.Press(kb.ArrowUp + kb.ArrowUp + "\r")
	black.Activate("#offer")
	movePiece(black, "e7", "e5")
	white.Eventually("a draw is offered", chrome.Visible("#accept"))
	movePiece(white, "f1", "c4")
	black.Eventually("only black's clock runs", myTurn+" && "+chrome.Visible("#near [data-running]")+" && "+
		chrome.Not(chrome.Visible("#far [data-running]")))
	black.Activate(square("b8"))
	black.Eventually("the knight's moves", `document.querySelectorAll("[data-target]").length === 2`)
	saveScreenshot(laptop, "chess-laptop")
	saveScreenshot(phone, "chess-phone")
	checkWithAxe(laptop, "chess")
	phone.Require("the board fits a phone", fits)

	return func(restart func()) {
		black.Activate(square("c6")) // it waits in the client's queue
		black.Eventually("the move is shown at once", chrome.Visible("%s .piece", square("c6")))
		restart()
		white.Eventually("the move arrives", myTurn)
		white.Activate("#back")
		white.Eventually("the game is listed", saying("#games", "Your turn"))
		saveScreenshot(white, "chess-home")
		white.Activate("#games button")
		movePiece(white, "d1", "h5")
		black.Do(chromedp.Reload())
		movePiece(black, "g8", "f6")
		movePiece(white, "h5", "f7")
		for _, tb := range []*chrome.Tab{white, black} {
			tb.Eventually("the result", saying("#status", `^Checkmate\. (Ann|Bob) wins\.$`)+" && "+
				chrome.HasText("#log", "1. e4 e52. Bc4 Nc63. Qh5 Nf64. Qxf7# "))
		}
		white.Require("white has won", `document.querySelector("#status").textContent.includes(
			document.querySelector("#near .name").textContent)`)
		saveScreenshot(laptop, "chess-end")
		white.Activate("#ready")
		black.Activate("#ready")
		phone.Activate("#resign")
		laptop.Eventually("the rematch is resigned",
			chrome.HasText("#status", "Bob resigned. Ann wins.")+" && "+chrome.HasText("#log", ""))
	}
}

const handCards = `[...document.querySelectorAll("#hand [data-card]")].map((e) => e.dataset.card).join()`

// playCard waits for a round, plays the first card of the hand and returns it.
func playCard(tb *chrome.Tab, round int) (card string) {
	tb.T.Helper()
	tb.Eventually("a full hand", saying("#round", fmt.Sprint("^Round ", round))+" && "+myTurn+
		` && document.querySelectorAll("#hand button").length === 3`)
	card = tb.Eval(`document.querySelector("#hand button").dataset.card`)
	tb.Activate("#hand button")
	return card
}

// beginCards plays one round, and Ann's sealed move of the second.
func beginCards(t *testing.T, b *chrome.Browser) (finish func()) {
	ann, bob := seatTwo(t, b, "cards")
	playCard(ann, 1)
	playCard(bob, 1)
	sealed := playCard(ann, 2)
	shows := func(where string) string { return chrome.Visible(`%s [data-card="%s"]`, where, sealed) }
	bob.Eventually("a card lies face down", myTurn+" && "+chrome.Visible(`[data-user="ann"] .back`)+" && "+
		chrome.Not(shows("body")))
	ann.Eventually("she sees her own", shows("#plays"))
	hand := ann.Eval(handCards)
	saveScreenshot(ann, "cards-laptop")
	saveScreenshot(bob, "cards-phone")
	checkWithAxe(ann, "the card game")
	bob.Require("the table fits a phone", fits)

	return func() {
		other := ann.OpenSibling("/cards?as=ann" + ann.Eval("location.hash"))
		other.Eventually("a second tab has her hand and her sealed move",
			shows("#plays")+fmt.Sprintf(" && %s === %q", handCards, hand))
		playCard(bob, 2)
		bob.Eventually("the card is revealed", shows("#log"))
		for round, tb := range []*chrome.Tab{other, ann, other} {
			playCard(tb, round+3)
			playCard(bob, round+3)
		}
		ann.Eventually("the result", saying("#status", `wins?\.$`))
		result := ann.Eval(`document.querySelector("#status").textContent`)
		for _, tb := range []*chrome.Tab{bob, other} {
			tb.Eventually("the same result", chrome.HasText("#status", result)+
				` && document.querySelectorAll("#log [data-card]").length === 10`)
		}
		saveScreenshot(ann, "cards-end")
	}
}
