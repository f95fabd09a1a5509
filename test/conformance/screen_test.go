package conformance

import (
	"slices"
	"strings"
)

// This file has what stories use to check a view before things are quiet.

// room returns one room of a view.
func (o object) room(id string) object { return asObject(o.obj("rooms")[id]) }

// shownMessages returns the messages of a room view, without its other entries and failed messages.
func shownMessages(room object) []object {
	return slices.DeleteFunc(slices.Clone(room.list("messages")), func(m object) bool {
		return m.num("edits") > 0 || m["body"] == nil && !m.flag("deleted") || m.str("state") == "failed"
	})
}

// awaitView waits until a check of the tab's view returns "", and returns that view.
func (t *tab) awaitView(what string, check func(view object) string) (view object) {
	t.logf("should %s", what)
	t.run.await(t.name+" to "+what, func() string {
		view = t.view()
		return check(view)
	})
	return view
}

// awaitMessage waits until a room shows the message whose field has the given value, and returns the room's view.
func (t *tab) awaitMessage(room, field string, value any) object {
	return t.awaitView("show the message with the "+field+" "+encode(value), func(view object) string {
		return when(find(shownMessages(view.room(room)), field, value) == nil, "it has %s", summary(view.room(room)))
	}).room(room)
}

// summary describes the window of a room view.
func summary(room object) string {
	messages := shownMessages(room)
	facts := object{"count": len(messages)}
	if len(messages) > 0 {
		facts["first"], facts["last"] = messages[0]["offset"], messages[len(messages)-1]["offset"]
	}
	return encode(facts) + " " + describe(room, "status error more newer")
}

// awaitStatus waits until the open rooms and the conversation list have a status.
func (t *tab) awaitStatus(want string) object {
	return t.awaitView("be "+want, func(view object) string {
		problems := []string{when(view.str("conversations_status") != want, "the conversation list is %q",
			view.str("conversations_status"))}
		for _, room := range t.rooms {
			problems = append(problems, when(view.room(room).str("status") != want, "%s is %q", room,
				view.room(room).str("status")))
		}
		return joinLines(problems)
	})
}

// awaitEmpty waits until the tab has no session and shows nothing of a user.
func (t *tab) awaitEmpty() {
	t.awaitView("show nothing", func(view object) string {
		problems := []string{when(view.flag("connected"), "it is connected")}
		for part := range strings.FieldsSeq("self conversations contacts scheduled lobbies tickets profiles " +
			"thread.messages thread.following unread_threads.threads") {
			problems = append(problems, when(withoutEmpty(view.get(part)) != nil, "it shows %s", part))
		}
		for _, p := range view.list("presence") {
			problems = append(problems, when(p.str("text") != "", "it shows the status of %s", p.str("user")))
		}
		for _, room := range t.rooms {
			for _, part := range strings.Fields("messages pins threads members occupants") {
				shown := len(view.room(room).array(part)) > 0
				problems = append(problems, when(shown, "it shows the %s of %s", part, room))
			}
		}
		return joinLines(problems)
	})
}

// awaitClosed waits until the tab's session has ended, and returns its view.
func (t *tab) awaitClosed() object {
	return t.awaitView("be closed", func(view object) string {
		isOpen := !view.flag("closed") || view.flag("connected")
		return when(isOpen, "it is %s", describe(view, "connected closed reason"))
	})
}

// awaitError waits until the SDK has reported an error whose name or message contains the text.
func (t *tab) awaitError(text string) {
	t.awaitView("report "+encode(text), func(view object) string {
		reported := encode(view["errors"])
		return when(!strings.Contains(reported, text), "its errors are %s", abbreviate(reported))
	})
}

// awaitFailure waits for a call that must fail and never take effect, and returns its error.
func (r *run) awaitFailure(c *call) object {
	r.await("an error", func() string { return unfinished([]*call{c}) })
	err := c.result.Load().err
	if err == nil || err.flag("kept") {
		r.fail("%s should have failed, but its error is %s", c.text, encode(err))
	}
	c.cancelled, c.failed = true, true
	return err
}

// awaitStored waits until the tab's storage contains a text, or until it does not.
func (t *tab) awaitStored(text string, want bool) {
	t.logf("its storage should %shave %s", when(!want, "not "), text)
	t.run.await("the storage of "+t.name, func() string {
		stored := t.request("stored", object{"storage": t.storage}).str("text")
		return when(strings.Contains(stored, text) != want, "it has %s", abbreviate(encode(stored)))
	})
}
