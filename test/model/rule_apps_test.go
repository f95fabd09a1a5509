package model

import (
	"slices"
	"strings"
)

// The rule that nothing crosses between apps.
//
// A run's twin is a second app that gets a copy of each command, with the same IDs of users, devices, rooms and
// requests, but with markers of its own. Neither app may ever receive a marker of the other. The remaining rules notice
// if the twin changes anything else in the run's app.

func init() {
	rules = append(rules, checkTwin)
	ruleTitles["apps"] = `"nothing crosses between apps"`
	addOpenings(opening{"two apps", twoApps})
}

// twinPrefix starts the twin's markers. A search for markerPrefix would find them too.
const twinPrefix = markerPrefix + "_twin"

// twin has no model. Its run only holds its sockets.
type twin struct {
	*run
	sessions map[*user]*socket
}

// startTwin adds the second app, unless the run has it.
func (r *run) startTwin() {
	if r.twin != nil {
		return
	}
	r.twin = &twin{newRun(r.t, r.cluster, 0), map[*user]*socket{}}
	r.twin.app = r.app + "-twin"
	r.twin.rewrite = r.rewrite
	for _, u := range r.users {
		r.twinSession(u)
	}
}

// twinSession returns the session of a user's namesake, which is on the same node and subscribes to everything.
func (r *run) twinSession(u *user) *socket {
	if r.twin.sessions[u] == nil {
		s, p := r.twin.connect(u, sessionDevice, u.node, r.subscriptions())
		r.twin.sessions[u] = s
		r.unscanned = append(r.unscanned, s)
		r.scanTwin(p.text)
	}
	return r.twin.sessions[u]
}

// sendInTwin sends a copy of a request in the second app, where it may well fail.
func (r *run) sendInTwin(q request) (p reply) {
	args := decode(strings.ReplaceAll(encode(q.args), markerPrefix+"_", twinPrefix))
	if q.byClient() {
		p = r.twinSession(q.user).call(q.method, args)
	} else {
		p = r.twin.callAPI(q.node, q.user.userID(), q.method, args)
	}
	r.scanTwin(p.text)
	return p
}

// mirror repeats a step's command in the second app, whose sessions keep their sockets and tokens.
func (r *run) mirror(s *step) {
	if r.twin == nil || slices.Contains([]string{"connect", "refresh", "bye"}, s.method) {
		return
	}
	q := s.request
	if q.method == "room.create" && s.reply.ok() { // only the backend can choose the ID
		q.via = viaAPI
		q.args = q.args.only("settings", "members", "document")
		q.args["room"] = s.reply.str("room")
	}
	r.sendInTwin(q)
}

// scanTwin searches something that the second app has received.
func (r *run) scanTwin(text string) {
	if name := markerPattern.FindString(text); name != "" {
		r.violate("apps/content-left", "the other app received %s", excerpt(text, name))
	}
}

// checkTwin searches the second app's new pushes, and in an audit its rooms.
func checkTwin(r *run, s *step) {
	if r.twin == nil {
		return
	}
	for _, socket := range r.twin.sockets {
		pushes := socket.received()
		r.scanTwin(strings.Join(pushes[socket.scanned:], "\n"))
		socket.scanned = len(pushes)
	}
	if s.audit {
		for _, m := range filter(r.rooms, isCreated) {
			r.sendInTwin(request{via: viaAPI, method: "history", args: object{"room": m.id}})
		}
	}
}

// twoApps uses the same users and rooms in both apps, and then destroys them in the second.
func twoApps(r *run) {
	r.startTwin()
	ann, bob := r.users[0], r.users[1]
	team, direct := r.createRoom("team", object{}, ann, bob), r.directRoom(ann, bob)
	r.must(r.client(bob, "room.enter", object{"room": team.id, "info": r.mark()}))
	r.must(r.client(ann, "cast", object{"room": team.id, "body": r.mark()}))
	r.must(r.client(ann, "status", object{"text": r.mark()}))
	r.must(r.client(ann, "profile.set", object{"name": r.mark()}))
	r.must(r.client(ann, "publish", object{"user": bob.id, "body": r.mark()}))
	r.say(ann, team)
	r.say(ann, direct)
	r.require(r.sendInTwin(request{via: viaAPI, method: "send", args: object{"room": team.id, "body": r.mark()}}))
	r.must(r.client(bob, "search", object{"query": markerPrefix}))
	r.must(r.client(bob, "profiles", object{"users": []string{ann.id}}))
	r.audit()

	r.log("the other app blocks and mutes %s, removes her content and ends %s", ann.id, team.id)
	r.require(r.twinSession(bob).call("block", object{"add": []string{ann.id}}))
	r.require(r.twin.callRoute(0, "PUT", "/v1/users/"+ann.id+"/mute", nil))
	r.require(r.twin.callRoute(0, "DELETE", "/v1/users/"+ann.id+"/content", nil))
	r.require(r.twin.callAPI(0, "", "room.end", object{"room": team.id}))
	r.audit()
	r.say(ann, direct)
}
