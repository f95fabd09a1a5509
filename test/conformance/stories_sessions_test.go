package conformance

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"muster/clients/wire"
)

// sessionStories are about the ways in which a session ends, and about errors that a client must not hide.
var sessionStories = storiesOf(sharedServers,
	lastingErrorIsReported, reconnectsAfterTemporaryCodes, refusalFailsCallsForGood, replacedSessionKeepsCalls,
	revocationClearsEveryTab, revocationDiscardsCalls, revokedWhileOffline, revokedBeforeStart, backendEndsSession,
	byeWhileOffline, byeReachesOtherTabs, closeKeepsCalls, otherUsersTokenAtReconnect, otherUsersTokenAtRefresh,
	tokenProblemsAreReported, deniedSubscriptionIsReported, errorsHaveReasons,
)

// revoke revokes the user's token. The run has a new one afterwards.
func (r *run) revoke(user string) (revoked string) {
	revoked, claims := r.token(user), jwt.MapClaims{}
	if _, _, err := jwt.NewParser().ParseUnverified(revoked, claims); err != nil {
		panic(err)
	}
	r.backend("POST /users/"+user+"/revoke", object{"jti": claims["jti"]})
	r.tokens.Delete(user)
	return revoked
}

func (t *tab) setToken(token string) {
	t.logf("its token function returns a new token")
	t.request("token", object{"token": token})
}

// connectAgain connects the tab's client after its session has ended.
func (t *tab) connectAgain() {
	t.link.play(script{})
	t.setFault(healthy)
	t.setToken(t.run.token(t.user))
	t.logf("connects again")
	t.lobbies = map[string]bool{}
	t.request("connect", object{})
	t.awaitConnected()
}

// sendInVain sends a message that stays in the queue, because the proxy answers every attempt with BUSY. Unlike a held
// command, it leaves no copy that could arrive late.
func (t *tab) sendInVain() *call {
	t.overload(10*time.Millisecond, func(method string, _ object) bool { return method == "send" })
	return t.send(team)
}

// flushQueue sends a message that waits for all earlier ones. If a client has kept one, it takes effect now.
func (t *tab) flushQueue() {
	t.link.play(script{})
	t.run.awaitResult(t.send(team))
	t.run.checkCalls()
}

// openBusyScreen opens a tab of Ann's that shows something of every kind.
func (r *run) openBusyScreen() *tab {
	r.as("cat", "status", object{"state": "dnd", "text": "busy"})
	r.as("cat", "profile.set", object{"name": "Cat"})
	r.as("ann", "block", object{"add": []string{"troll"}})
	r.as("ann", "pin", object{"room": team, "offset": r.post("cat", team)})
	r.as("ann", "send", object{"room": team, "body": "later", "due": farFuture})
	ann := r.openPlayer("ann")
	if lobbiesPart.isSelected() {
		r.awaitResult(ann.call("queue.join", object{"pool": pool}))
	}
	ann.watchUsers("cat")
	r.checkViews()
	return ann
}

func revocationClearsEveryTab(r *run) {
	ann := r.openBusyScreen()
	sibling := ann.openSibling()
	r.checkViews()
	r.revoke("ann")
	for _, t := range r.tabs {
		t.awaitEmpty()
	}
	for _, t := range r.tabs {
		t.awaitClosed()
		t.awaitStatus("failed")
	}
	ann.connectAgain()
	sibling.connectAgain()
}

func revocationDiscardsCalls(r *run) {
	ann := r.open("ann", team)
	c := ann.sendInVain()
	r.revoke("ann")
	r.awaitFailure(c)
	ann.reload()
	ann.flushQueue()
}

// The server rejects connect with UNAUTHORIZED, and only the close code says that the token was revoked.
func revokedWhileOffline(r *run) {
	ann := r.openBusyScreen()
	ann.goOffline()
	c := ann.send(team)
	r.revoke("ann")
	ann.setFault(healthy)
	r.awaitFailure(c)
	ann.awaitEmpty()
	ann.connectAgain()
	ann.flushQueue()
}

// The client never connects, so only the token tells it whose queue to discard.
func revokedBeforeStart(r *run) {
	ann := r.open("ann")
	ann.goOffline()
	ann.send(team).cancelled = true
	ann.close()
	ann.fault, ann.link = healthy, r.newLink(healthy)
	ann.start(ann.link.url(), r.revoke("ann"))
	ann.awaitClosed()
	ann.reload()
	ann.flushQueue()
}

// The backend's other ways to end a session also sign the user out.
func backendEndsSession(r *run) {
	ann := r.open("ann", team)
	for _, way := range []struct{ end, undo func() }{
		{func() { r.backend("POST /users/ann/disconnect", object{}) }, func() {}},
		{func() { r.backend("PUT /users/ann/ban", object{}) }, func() { r.backend("DELETE /users/ann/ban", nil) }},
		{func() { r.erase("ann", false, team, lobby) }, func() { r.addMember(team, "ann") }},
	} {
		r.checkViews()
		c := ann.sendInVain()
		way.end()
		r.awaitFailure(c)
		ann.awaitEmpty()
		way.undo()
		ann.connectAgain()
		ann.flushQueue()
	}
}

// The application learns why, and until when: for a call, for a write from the stored queue, and for a connect.
func errorsHaveReasons(r *run) {
	cat := r.open("cat", team)
	has := func(err object, reason string) bool {
		return err.str("reason") == reason && err.num("until") == farFuture
	}
	awaitReason := func(reason string) {
		cat.awaitView("report the reason "+reason, func(view object) string {
			found := slices.ContainsFunc(view.list("errors"), func(err object) bool { return has(err, reason) })
			return when(!found, "its errors are %s", encode(view["errors"]))
		})
	}
	r.as("ann", "room.mute", object{"room": team, "users": []string{"cat"}, "until": farFuture})
	if err := r.awaitFailure(cat.send(team)); !has(err, wire.ReasonRoomMuted) {
		r.fail("the error should have the mute and its end, but is %s", encode(err))
	}

	r.backend("PUT /users/cat/mute", object{"until": farFuture})
	cat.goOffline()
	queued := cat.send(team)
	queued.cancelled, queued.failed = true, true
	cat.reload()
	cat.goOnline()
	awaitReason(wire.ReasonMuted)

	cat.goOffline()
	r.backend("PUT /users/cat/ban", object{"until": farFuture})
	cat.setFault(healthy)
	awaitReason(wire.ReasonBanned)
	cat.awaitClosed()
	r.backend("DELETE /users/cat/ban", nil)
	cat.connectAgain()
}

func (t *tab) bye() {
	t.logf("signs out")
	t.request("bye", object{})
}

func byeWhileOffline(r *run) {
	ann := r.openBusyScreen()
	ann.goOffline()
	c := ann.send(team)
	ann.bye()
	r.awaitFailure(c)
	ann.awaitEmpty()
	ann.awaitClosed()
	ann.reload()
	ann.flushQueue()
}

// One of the other tabs is connected, and one is not.
func byeReachesOtherTabs(r *run) {
	if !r.adapter.sharedStorage {
		return
	}
	ann := r.open("ann", team)
	connected, away := ann.openSibling(), ann.openSibling()
	r.checkViews()
	for _, t := range []*tab{ann, connected} {
		t.overload(10*time.Millisecond, func(method string, _ object) bool { return method == "send" })
	}
	away.goOffline()
	calls := []*call{connected.send(team), away.send(team)}
	ann.bye()
	for _, t := range r.tabs {
		t.awaitEmpty()
		t.awaitClosed()
	}
	for _, c := range calls {
		r.awaitFailure(c)
	}
	for _, t := range r.tabs {
		t.connectAgain() // the note about the sign-out must not end the new session
		t.flushQueue()
	}
}

// awaitKept waits until a call has ended with an error that says that its write stays queued.
func (r *run) awaitKept(c *call) {
	r.await("an error", func() string { return unfinished([]*call{c}) })
	if err := c.result.Load().err; !err.flag("kept") {
		r.fail("the error of %s does not say that it stays queued: %s", c.text, encode(err))
	}
	c.abandoned = true
	c.result.Store(nil)
}

func closeKeepsCalls(r *run) {
	ann := r.open("ann", team)
	r.checkViews()
	c := ann.sendInVain()
	ann.logf("closes its client")
	ann.request("close", object{})
	r.awaitKept(c)
	ann.awaitClosed()
	ann.awaitStatus("stale")
	ann.awaitMessage(team, "body", "m1")
	ann.awaitMessage(team, "body", "m2") // it is still being sent
	ann.connectAgain()
}

// A client can start a new session by itself, or wait for the application.
func replacedSessionKeepsCalls(r *run) {
	ann := r.open("ann", team)
	c := ann.sendInVain()
	replaced := ann.link.session()
	ann.closeWithCode(closing{wire.CloseReplaced, "replaced"})
	ann.link.play(script{})
	r.await("the call to end", func() string { return unfinished([]*call{c}) })
	if c.result.Load().err != nil {
		r.awaitKept(c)
		ann.connectAgain()
	} else if ann.link.session() == replaced {
		r.fail("the client took back a session that another client had taken over")
	}
}

// sentParams returns the parameters of all commands of one method that the tab's client has sent.
func (t *tab) sentParams(method string) (all []object) {
	methods, commands := t.link.sent()
	for i := range methods {
		if methods[i] == method {
			all = append(all, asObject(decode(commands[i])[method]))
		}
	}
	return all
}

// closeCodes returns the server's close codes in a range, except those that have stories of their own.
func closeCodes(from, to wire.CloseCode) (codes []wire.CloseCode) {
	own := []wire.CloseCode{wire.CloseUnauthorized, wire.CloseRevoked, wire.CloseReplaced}
	for code := from; code <= to; code++ {
		if _, known := code.Info(); known && !slices.Contains(own, code) {
			codes = append(codes, code)
		}
	}
	return codes
}

func reconnectsAfterTemporaryCodes(r *run) {
	clientBugs := []wire.CloseCode{4001, 4002, 4003, 4005}
	ann := r.open("ann")
	for _, code := range append([]wire.CloseCode{1001, 1011, 4499}, closeCodes(4000, 4499)...) {
		c, reason := ann.sendInVain(), fmt.Sprint("the reason for ", code)
		ann.closeWithCode(closing{code, reason})
		ann.link.play(script{})
		r.awaitResult(c)
		if slices.Contains(clientBugs, code) {
			ann.awaitError(reason)
		}
	}
}

func refusalFailsCallsForGood(r *run) {
	ann := r.open("ann", team)
	for i, code := range append(closeCodes(4500, 4999), 4999) {
		r.checkViews()
		refusal := closing{code, fmt.Sprint("the reason for ", code)}
		ann.goOffline()
		c := ann.send(team)
		ann.link.play(script{refusal: &refusal})
		ann.setFault(healthy)
		if err := r.awaitFailure(c); !strings.Contains(err.str("message"), refusal.reason) {
			r.fail("the error does not have the server's reason: %s", encode(err))
		}
		ann.awaitError(refusal.reason)
		if i%2 == 0 {
			ann.reload()
		} else {
			ann.awaitClosed()
			ann.awaitStatus("stale")
			ann.awaitMessage(team, "body", "m1")
			ann.connectAgain()
		}
		ann.flushQueue()
	}
}

const privateRoom, privateText = "team:private", "only for Ann"

func (r *run) openPrivateRoom() *tab {
	r.createRoom(privateRoom, object{}, "ann", "cat")
	r.as("cat", "send", message(privateRoom, privateText))
	ann := r.open("ann", team, privateRoom)
	ann.awaitMessage(privateRoom, "body", privateText)
	return ann
}

// checkBecomesBob checks a tab of Ann's whose token function has begun to return Bob's token.
func (t *tab) checkBecomesBob(unsent *call) {
	t.awaitError("WRONG_USER")
	t.run.awaitFailure(unsent)
	t.user = "bob"
	view := t.awaitView("show nothing of Ann's, and be closed or Bob's", func(view object) string {
		isBob := view.flag("connected") && view.str("user") == "bob"
		if strings.Contains(encode(view), privateText) {
			forbid(isBob, "Bob sees a room of Ann's")
			return "it shows her room"
		}
		return when(!isBob && !view.flag("closed"), "it is %s", describe(view, "connected user"))
	})
	t.forbidden = privateText
	if view.flag("closed") {
		t.reload()
	}
	t.flushQueue()
	t.user, t.forbidden = "ann", ""
	t.reload()
	t.flushQueue()
}

func otherUsersTokenAtReconnect(r *run) {
	ann := r.openPrivateRoom()
	c := ann.sendInVain()
	ann.setToken(r.token("bob"))
	ann.link.play(script{
		reject: rejecting("send", wire.CodeBusy.Error("", 10*time.Millisecond)),
		hold:   func(method string, _ object) bool { return method == "connect" },
	})
	ann.closeWithCode(closing{wire.CloseTokenExpired, "token_expired"})
	ann.awaitError("WRONG_USER") // although no server answers
	ann.awaitEmpty()
	ann.link.play(script{})
	ann.setFault(healthy)
	ann.checkBecomesBob(c)
}

// expiringUntil returns a script that rejects Ann's messages, and says again and again that her token expires in a
// moment. The server would accept it for hours. The script ends when a field of a reply has the given value.
func expiringUntil(field, value string) script {
	isAnn := true
	return script{
		reject: func(method string, _ object) *wire.Error {
			return choose(method == "send" && isAnn, wire.CodeBusy.Error("", 10*time.Millisecond), nil)
		},
		rewrite: func(output object) bool {
			isAnn = isAnn && output.str(field) != value
			reply := asObject(output[methodOf(output)])
			if !isAnn || reply["exp_at"] == nil {
				return false
			}
			reply["exp_at"] = time.Now().Add(2 * time.Second).UnixMilli()
			return true
		},
	}
}

func otherUsersTokenAtRefresh(r *run) {
	ann := r.openPrivateRoom()
	ann.link.play(expiringUntil("connect.user", "bob"))
	ann.goOffline()
	ann.goOnline()
	c := ann.send(team)
	ann.setToken(r.token("bob"))
	ann.checkBecomesBob(c)
}

// The calls wait while the token function fails, and while the server rejects its tokens.
func tokenProblemsAreReported(r *run) {
	const outage = "the login server is down"
	ann := r.open("ann")
	ann.sendInVain()
	ann.logf("its token function fails")
	ann.request("token", object{"error": outage})
	ann.closeWithCode(closing{wire.CloseUnauthorized, "unauthorized"})
	ann.awaitError(outage)
	ann.setToken(r.signToken("ann", "a key that the server does not have"))
	ann.awaitError("signature")
	ann.setToken(r.token("ann"))
}

func deniedSubscriptionIsReported(r *run) {
	const cause = "the token may not watch"
	ann := r.open("ann")
	ann.link.play(script{reject: rejecting("watch", wire.CodePermissionDenied.Error(cause, 0))})
	ann.watchUsers("bob")
	ann.awaitError(cause)
	ann.link.play(script{})
	ann.cut()
}

// The call goes on waiting, and succeeds in the end.
func lastingErrorIsReported(r *run) {
	const cause = "the room does not start"
	ann := r.open("ann")
	ann.link.play(script{reject: rejecting("send", wire.CodeNotReady.Error(cause, time.Millisecond))})
	ann.send(team)
	ann.awaitError(cause)
}
