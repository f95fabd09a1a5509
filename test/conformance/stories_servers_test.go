package conformance

import "slices"

// serverStories crash and restore their servers.
var serverStories = slices.Concat(storiesOf(ownCluster, failover), storiesOf(ownServer, restart, restoreFromBackup))

// durableVariables returns allVariables, without a check of the ticket, which ends if a user is slow to reconnect.
func (r *run) durableVariables(user string) []*variable {
	variables := r.allVariables(user)
	r.ticket(user).doubtful = true
	return variables
}

// A node crashes with calls in flight. Each node has one of the tabs, and leads a third of the shards.
func failover(r *run) {
	ann, bob := r.openPlayer("ann"), r.openPlayer("bob")
	observer := r.open("cat", team, club)
	observer.watchUsers("ann", "bob")
	anns, bobs := r.durableVariables("ann"), r.durableVariables("bob")
	reply := r.watchThread()
	r.checkViews()
	bob.setFault(holdReplies)
	bob.doEverything(bobs, 1)
	ann.doEverything(anns, 1)
	r.crash()
	bob.cut()
	reply()
	for _, v := range anns {
		ann.change(v)
	}
	r.settle()
	r.restart()
	ann.doEverything(anns, 1)
}

func restart(r *run) {
	ann := r.openPlayer("ann")
	r.open("bob", team).watchUsers("ann")
	variables := r.durableVariables("ann")
	ann.doEverything(variables, 1)
	r.crash()
	for _, v := range variables {
		ann.change(v)
	}
	ann.send(team)
	r.restart()
}

// The restored server has lost changes that the clients show, and reuses their offsets. One tab is offline until then.
func restoreFromBackup(r *run) {
	const lost = "team:lost"
	ann := r.openPlayer("ann")
	asleep := r.openPlayer("ann")
	asleep.watchUsers("ann")
	r.open("bob", team).watchUsers("ann")
	variables := r.durableVariables("ann")
	reply := r.watchThread()
	r.settle()
	r.backUp()

	lostMessage := r.post("ann", team)
	reply()
	r.createRoom(lost, object{}, "ann", "bob")
	ann.show(team, lost)
	asleep.show(team, lost)
	ann.doEverything(variables, 1)
	r.settle()
	asleep.goOffline()
	r.restore()
	reply()

	// These calls were made for a message that no longer exists, and must not hit the one that now has its offset.
	asleep.call("edit", object{"room": team, "offset": lostMessage, "body": "wrong message"}).doubtful = true
	asleep.call("delete", object{"room": team, "offset": lostMessage}).doubtful = true
	asleep.send(team)
	for r.post("ann", team) < lostMessage {
	}
	r.messageText("ann", team, lostMessage)
	r.compareViews([]*tab{ann})
	ann.doEverything(variables, 1)
}
