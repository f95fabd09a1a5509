package conformance

import (
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// appStories are about a user who has the same ID and the same rooms in two apps, on one device.
var appStories = slices.Concat(
	storiesOf(ownServer, tabForEachApp),
	storiesOf(sharedServers,
		reloadInAnotherApp, otherAppsTokenAtReconnect, otherAppsTokenAtRefresh, signOutSparesOtherApp,
		signOutSparesOtherAppsTab, eachAppHasItsCache,
	),
)

// addApp returns a run in a second app with the standard world, which settles and ends together with this one. From
// now on, each marker names its app.
func (r *run) addApp() *run {
	other := &run{ctx: r.ctx, t: r.t, app: uniqueName("app"), adapter: r.adapter, servers: r.servers, prefix: "globex-"}
	other.createWorld()
	other.firstApp = r
	r.secondApp, r.prefix = other, "acme-"
	r.post("cat", team)
	return other
}

// checkAppsApart fails at once if the team has a message that was meant for the story's other app.
func (r *run) checkAppsApart() {
	other := r.otherApp()
	if other == nil {
		return
	}
	for _, m := range r.history("", team) {
		forbid(strings.HasPrefix(m.str("body"), other.prefix), "%s was posted in the wrong app", m.str("body"))
	}
}

// moveTo makes the tab one of another app, with the same storage. It does not change a running client.
func (t *tab) moveTo(app *run) {
	t.logf("switches to the other app")
	t.run.tabs = slices.DeleteFunc(t.run.tabs, func(other *tab) bool { return other == t })
	app.tabs = append(app.tabs, t)
	t.forbidden = t.run.prefix
	t.run, t.sequence, t.signedIn = app, app.nextSequence(), false
}

func (t *tab) reloadIn(app *run) {
	t.close()
	t.moveTo(app)
	t.reopen()
}

// openIn starts a tab of the same user in another app. Every SDK lets the two share a storage.
func (t *tab) openIn(app *run) *tab {
	other := app.newTab(t.user, t.storage)
	other.rooms, other.options = t.rooms, t.options
	t.forbidden, other.forbidden = app.prefix, t.run.prefix
	other.reopen()
	other.awaitConnected()
	return other
}

func reloadInAnotherApp(acme *run) {
	globex := acme.addApp()
	ann := acme.open("ann", team)
	ann.goOffline()
	ann.send(team)
	ann.reloadIn(globex)
	ann.flushQueue()
	ann.goOffline()
	ann.send(team)
	ann.reloadIn(acme)
	ann.flushQueue()
	ann.reloadIn(globex)
}

// The reloads leave each message only in the storage that both tabs use.
func tabForEachApp(acme *run) {
	first := acme.open("ann", team)
	tabs := []*tab{first, first.openIn(acme.addApp())}
	acme.crash()
	for _, t := range tabs {
		t.send(team)
	}
	for _, t := range tabs {
		t.reload()
	}
	acme.restart()
	for _, t := range tabs {
		t.flushQueue()
	}
}

// openWithStoredCall opens a tab of Ann's with a message from before a reload. The script must keep it from being sent.
func (r *run) openWithStoredCall(s script) *tab {
	ann := r.open("ann", team)
	ann.goOffline()
	ann.send(team)
	ann.reload()
	ann.link.play(s)
	ann.goOnline()
	ann.awaitStatus("ready")
	return ann
}

// checkChangesApp checks a tab whose token function has begun to return the user's token for another app. The call that
// was waiting fails, and the one from before the reload stays stored for its app.
func (t *tab) checkChangesApp(app *run, waiting *call) {
	home := t.run
	t.awaitError("WRONG_USER")
	home.awaitFailure(waiting)
	view := t.awaitView("be closed, or show the other app", func(view object) string {
		if strings.Contains(encode(view), home.prefix) {
			return "it shows the first app"
		}
		return when(!view.flag("closed") && !view.flag("connected"), "it is connecting")
	})
	t.moveTo(app)
	if view.flag("closed") {
		t.reload()
	}
	t.flushQueue()
	app.checkViews()
	t.reloadIn(home)
	t.flushQueue()
}

func otherAppsTokenAtReconnect(acme *run) {
	globex := acme.addApp()
	busy := rejecting("send", wire.CodeBusy.Error("", 10*time.Millisecond))
	ann := acme.openWithStoredCall(script{reject: busy})
	c := ann.send(team)
	ann.setToken(globex.token("ann"))
	ann.link.play(script{reject: busy, hold: func(method string, _ object) bool { return method == "connect" }})
	ann.closeWithCode(closing{wire.CloseTokenExpired, "token_expired"})
	ann.awaitError("WRONG_USER") // although no server answers
	ann.awaitEmpty()
	ann.link.play(script{})
	ann.cut()
	ann.checkChangesApp(globex, c)
}

func otherAppsTokenAtRefresh(acme *run) {
	globex := acme.addApp()
	ann := acme.openWithStoredCall(expiringUntil("connect.app", globex.app))
	c := ann.send(team)
	ann.setToken(globex.token("ann"))
	ann.checkChangesApp(globex, c)
}

// The last client never connects, so only its token tells it whose queue to discard.
func signOutSparesOtherApp(acme *run) {
	globex := acme.addApp()
	ann := acme.open("ann", team)
	ann.goOffline()
	ann.send(team)
	ann.reloadIn(globex)
	ann.goOnline()
	ann.bye()
	ann.awaitClosed()
	ann.close()
	ann.link = globex.newLink(healthy)
	ann.start(ann.link.url(), globex.revoke("ann"))
	ann.awaitClosed()
	ann.reloadIn(acme)
}

func signOutSparesOtherAppsTab(acme *run) {
	globex := acme.addApp()
	staying := acme.open("ann", team)
	leaving := staying.openIn(globex)
	staying.goOffline()
	staying.send(team)
	leaving.bye()
	leaving.awaitClosed()
	staying.send(team) // a client looks for a sign-out before it stores a write
	staying.goOnline()
	leaving.connectAgain()
}

// The application names only the user, so the token has to select the cache.
func eachAppHasItsCache(acme *run) {
	ann := acme.openCached()
	if ann == nil {
		return
	}
	globex := acme.addApp()
	ann.goOffline()
	ann.reloadIn(globex)
	ann.forbidden = cachedText
	ann.awaitStatus("loading")
	ann.goOnline()
	ann.awaitStored(globex.prefix, true)
	ann.bye()
	ann.awaitStored(globex.prefix, false)
	ann.goOffline()
	ann.reloadIn(acme)
	ann.awaitMessage(team, "body", cachedText)
}
