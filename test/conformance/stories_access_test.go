package conformance

import "muster/clients/wire"

// accessStories are about a user who loses and regains access to an open room.
var accessStories = storiesOf(sharedServers, refusalBeforeAdmission)

// A client may have two enters in flight. If it answers the first one's refusal with a leave, that undoes the second.
func refusalBeforeAdmission(r *run) {
	const enter = "room.enter"
	t := r.open("ann", team)
	r.checkViews()
	t.link.play(script{hold: func(method string, _ object) bool { return method == enter }})
	t.push(object{"expelled": []string{team}})
	t.awaitHeld(enter)
	t.push(object{"expelled": []string{team}})
	t.awaitReactions()

	refusal := wire.CodeUnknownTarget.Error("no such room", 0)
	t.link.play(script{reject: func(method string, _ object) (err *wire.Error) {
		if method == enter {
			err, refusal = refusal, nil
		}
		return err
	}})
	t.link.set(healthy, false)
	t.awaitReactions()
	r.checkViews()
}

// awaitReactions waits until the server has what the client sends in response to its input so far. The first reply
// follows that input, and the second call follows the response.
func (t *tab) awaitReactions() {
	for range 2 {
		t.run.awaitResult(t.call("profile.set", object{"name": t.run.marker()}))
	}
}
