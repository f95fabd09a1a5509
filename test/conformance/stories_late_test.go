package conformance

import (
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// lateStories are about what reaches a client or the server only on a later connection.
var lateStories = storiesOf(sharedServers,
	fridayMessagesArriveOnMonday, closeCodesSurviveALossySocket, nextConnectReportsTheEnding, signOutIsCompletedLater,
)

func fridayMessagesArriveOnMonday(r *run) {
	for _, deadLine := range []fault{holdCommands, holdReplies} {
		r.clockShift.Store(-(72 * time.Hour).Milliseconds())
		ann := r.open("ann", team)
		ann.setFault(deadLine)
		ann.send(team)
		ann.send(team)
		ann.awaitHeld(`"send":`)
		ann.goOffline()
		r.clockShift.Store(0)
		ann.goOnline()
		ann.awaitCalls()
		r.checkCalls()
	}
}

func closeCodesSurviveALossySocket(r *run) {
	ann := r.openLossy("ann", team)
	r.checkViews()
	c := ann.sendInVain()
	r.revoke("ann")
	r.awaitFailure(c)
	ann.awaitEmpty()
	ann.connectAgain()
	ann.flushQueue()
}

// The client misses the close altogether, and returns with a token that the server accepts.
func nextConnectReportsTheEnding(r *run) {
	ann := r.open("ann", team)
	if ann.lastSent("connect").num("connect.revision") < wire.ServerRevision {
		forbid(r.adapter.latestRevision, "the client does not declare revision 5")
		r.t.Skip("the client does not declare revision 5")
	}
	missEnding := func(end func()) {
		r.checkViews()
		ann.goOffline()
		c := ann.send(team)
		end()
		ann.setFault(healthy)
		r.awaitFailure(c)
		ann.awaitEmpty()
		ann.connectAgain()
		ann.flushQueue()
	}
	missEnding(func() {
		r.revoke("ann")
		ann.renewTokenWithoutConnecting()
	})
	ann.bye() // or the ban below would end its session, which the story resumes last
	ann.awaitClosed()
	ann.close()

	ann = r.openLossy("ann", team)
	missEnding(func() { r.backend("POST /users/ann/disconnect", object{}) })
	missEnding(func() {
		r.backend("PUT /users/ann/ban", object{})
		r.backend("DELETE /users/ann/ban", nil)
	})

	// After another final code, the application can start a new session.
	r.backend("POST /users/ann/disconnect", object{"code": 4600})
	ann.awaitClosed()
	ann.connectAgain()
}

// renewTokenWithoutConnecting makes an offline client fetch a new token, as if its old one had expired.
func (t *tab) renewTokenWithoutConnecting() {
	token := t.run.token(t.user)
	t.setToken(token)
	t.link.play(script{refusal: &closing{wire.CloseTokenExpired, "token_expired"}})
	t.setFault(healthy)
	t.run.await("the new token", func() string {
		return when(t.lastSent("connect").str("connect.token") != token, "the client has not sent it")
	})
	t.link.play(script{})
}

// The sign-out happens after an offline restart, and is completed after another one, by the next user's client.
func signOutIsCompletedLater(r *run) {
	if !r.adapter.storedSignOut {
		r.t.Skip("the SDK does not store sign-outs")
	}
	ann := r.openWith(object{"user": "ann"}, "ann")
	ann.flushQueue() // its storage is in use by now
	key := ann.link.lastOutput(`"sign_out_key"`).str("connect.sign_out_key")
	ann.goOffline()
	ann.reload()
	began := time.Now()
	ann.bye()
	ann.awaitClosed()
	ann.close()
	stored := time.Now()

	bob := r.newTab("bob", ann.storage)
	bob.reopen()
	bob.awaitConnected()
	r.await("the sign-out", func() string {
		return when(bob.link.lastOutput(`"bye":{}`) == nil, "the server has confirmed none")
	})
	bye := bob.lastSent("bye")
	age := time.Duration(bye.num("age_ms")) * time.Millisecond
	if bye.str("bye.key") != key || age <= 0 || age > time.Since(began) {
		r.fail("the client sends %s, want the key %s and an age of about %v", encode(bye), key, time.Since(stored))
	}
	r.await("the key to be deleted", func() string {
		text := bob.request("stored", object{"storage": bob.storage}).str("text")
		return when(strings.Contains(text, key), "it is still stored")
	})
}

// lastOutput returns the latest line from the servers that contains a text, or nil.
func (l *link) lastOutput(text string) object {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, line := range slices.Backward(l.outputs) {
		if strings.Contains(line, text) {
			return decode(line)
		}
	}
	return nil
}
