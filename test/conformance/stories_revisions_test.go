package conformance

import (
	"time"

	"github.com/google/uuid"

	"muster/clients/wire"
)

// revisionStories are about what a client declares, and what it keeps from an older server.
var revisionStories = storiesOf(sharedServers, queuedWriteStatesItsAge, strictClientSuitsOlderServer)

// lastSent returns the tab's latest command of a method.
func (t *tab) lastSent(method string) (command object) {
	methods, commands := t.link.sent()
	for i := range methods {
		if methods[i] == method {
			command = decode(commands[i])
		}
	}
	return command
}

func queuedWriteStatesItsAge(r *run) {
	began := time.Now()
	ann := r.openInThePast("ann")
	if got := ann.lastSent("connect").num("connect.revision"); got != wire.Revision {
		r.fail("the client declares revision %d, want %d", got, wire.Revision)
	}
	checkAge := func(want time.Duration) {
		r.checkCalls()
		age := time.Duration(ann.lastSent("send").num("age_ms")) * time.Millisecond
		if (age - want).Abs() > time.Since(began) {
			r.fail("the message has the age %v, want %v", age, want)
		}
	}
	ann.goOffline()
	ann.send(team)
	ann.reloadInThePresent()
	ann.goOnline()
	checkAge(11 * time.Minute)
	ann.send(team)
	checkAge(0)
}

// A server of revision 2 rejects the fields of revision 3 from a strict client, and reads the age from the ID.
func strictClientSuitsOlderServer(r *run) {
	r.clockShift.Store(-(11 * time.Minute).Milliseconds())
	ann := r.openWith(object{"strict": true}, "ann")
	ann.goOffline()
	ann.send(team)
	ann.link.play(script{rewrite: func(output object) bool {
		reply := output.obj("connect")
		if reply != nil {
			reply["revision"] = 2
		}
		return reply != nil
	}})
	r.clockShift.Store(0)
	ann.goOnline()
	ann.awaitCalls()

	connect, send := ann.lastSent("connect"), ann.lastSent("send")
	isNew := connect.get("connect.revision") != nil || connect.get("connect.partial_conversations") != nil
	if isNew || send.get("age_ms") != nil {
		r.fail("the server would reject %s or %s", encode(connect), encode(send))
	}
	if at := time.Unix(uuid.MustParse(send.str("send.client_id")).Time().UnixTime()); at.UnixMilli()%60_000 != 0 {
		r.fail("the server would count the old message as input at %v", at)
	}
}
