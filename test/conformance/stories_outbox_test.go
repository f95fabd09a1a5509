package conformance

import "slices"

// outboxStories are about a client that reads its user's outbox.
var outboxStories = storiesOf(sharedServers, outboxEntriesArriveOnce)

// notify publishes an entry to Ann's outbox, and returns its body.
func (r *run) notify() string {
	body := r.marker()
	r.as("bob", "publish", object{"user": "ann", "body": body})
	return body
}

// awaitOutbox waits until the handler of the tab's client has got exactly these bodies, in this order.
func (t *tab) awaitOutbox(want ...string) {
	t.awaitView("handle the outbox entries "+encode(want), func(view object) string {
		var got []string
		for _, entry := range view.list("outbox") {
			got = append(got, entry.str("body"))
		}
		isPrefix := len(got) <= len(want) && slices.Equal(got, want[:len(got)])
		forbid(!isPrefix, "%s has handled the outbox entries %q, instead of %q", t.name, got, want)
		return when(len(got) < len(want), "it has %q", got)
	})
}

// loseAck publishes the outbox entry with an offset, and waits until the tab's network holds its acknowledgement.
func (t *tab) loseAck(offset int64) (body string) {
	isHeld := false // guarded by the link's mutex
	t.link.play(script{hold: func(method string, params object) bool {
		holds := method == "ack" && params.num("outbox") >= offset
		isHeld = isHeld || holds
		return holds
	}})
	body = t.run.notify()
	t.run.await("the acknowledgement", func() string {
		t.link.mu.Lock()
		defer t.link.mu.Unlock()
		return when(!isHeld, "the client has sent none")
	})
	return body
}

// An entry waits for the first connection, a push is lost, and an acknowledgement is lost with the connection and then
// with the client. Each time a later entry shows that nothing was repeated or skipped.
func outboxEntriesArriveOnce(r *run) {
	bodies := []string{r.notify()}
	ann := r.openWith(object{"outbox": true}, "ann")
	ann.awaitOutbox(bodies...)

	ann.setFault(holdPushes)
	bodies = append(bodies, r.notify())
	ann.awaitHeld(encode(bodies[1]))
	ann.cut()
	ann.awaitOutbox(bodies...)

	bodies = append(bodies, ann.loseAck(3))
	ann.goOffline()
	ann.link.play(script{})
	bodies = append(bodies, r.notify())
	ann.goOnline()
	ann.awaitOutbox(bodies...)

	ann.loseAck(5)
	ann.reload()
	ann.awaitOutbox(r.notify())
}
