package model

import (
	"fmt"
	"slices"
)

// The rule that a forwarded message is the forwarder's own.
//
// A user can forward exactly what their history shows them. The copy is then an ordinary message to all other rules.
// The bucket has the files of a message for as long as that message exists, whatever happens to other copies.

func init() {
	rules = append(rules, checkForward, checkStoredFiles)
	ruleTitles["forwarding"] = `"a forwarded message is the forwarder's own"`
	addOpenings(opening{"forwarded and removed", forwardedAndRemoved}, opening{"forwards of hidden", forwardsOfHidden})
}

// maybeForward makes some messages forward any other one. It prefers those with files.
func (t *turn) maybeForward(args object) {
	var all, withFiles []object
	for _, m := range filter(t.rooms, isCreated) {
		for _, sent := range m.messages {
			source := object{"room": m.id, "offset": sent.offset}
			if all = append(all, source); len(sent.files) > 0 {
				withFiles = append(withFiles, source)
			}
		}
	}
	switch {
	case args.has("due"):
	case len(withFiles) > 0 && t.chance(20):
		args["forward"] = pick(t.run, withFiles...)
	case len(all) > 0 && t.chance(8):
		args["forward"] = pick(t.run, all...)
	}
}

// filesForwarded records the copies that a new message has of the files of its original.
func (r *run) filesForwarded(s *step, m *message) {
	if !s.args.has("forward") {
		return
	}
	originals := r.roomByID(s.args.str("forward.room")).messageAt(s.args.num("forward.offset")).files
	var copies []object
	if len(originals) > 0 {
		reader := when(s.room.isDirect(), s.user.userID()) // the backend does not see what a block hides
		copies = r.callAPI(0, reader, "download", object{"room": s.room.id, "offset": m.offset}).objects("files")
	}
	if len(copies) != len(originals) {
		r.violate("forwarding/files", "the copy has %d of %d files", len(copies), len(originals))
		return
	}
	for i, original := range originals {
		file := copies[i].obj("file")
		if file.str("id") == original.id || !slices.Equal(markersIn(file), markersIn(original.name)) {
			r.violate("forwarding/files", "the copy of %s with the name %s is %s", original.id, original.name, file)
		}
		r.attach(s.room, m, &upload{s.user, file.str("id"), original.name})
	}
}

// checkForward checks that the original is the reason for a refusal exactly if the sender cannot read it.
func checkForward(r *run, s *step) {
	if !s.args.has("forward") || s.copyOf != nil {
		return
	}
	source, offset := r.roomByID(s.args.str("forward.room")), s.args.num("forward.offset")
	page := r.callAPI(0, s.user.userID(), "history", object{"room": source.id, "after": offset - 1, "limit": 1})
	visible := slices.ContainsFunc(page.objects("messages"), func(e object) bool {
		return e.num("offset") == offset && e.has("body")
	})
	switch {
	case !source.timersIdle(source.view):
	case s.reply.ok() && !visible:
		r.violate("forwarding/hidden-source", "the sender's history has %s", page.text)
	case s.reply.ok() && s.byClient() && !s.rights.allowsRoom(source.id):
		r.violate("access/token-room", "a token with %s forwarded from %s", s.rights, source.id)
	case visible && s.errorMentions("send.forward"):
		r.violate("forwarding/refused", "%s, but the sender's history has %s", s.reply.text, page.text)
	}
}

func checkStoredFiles(r *run, _ *step) {
	for _, m := range r.rooms {
		reported := slices.ContainsFunc(r.reports, func(kept *report) bool { return kept.room == m.id })
		for _, sent := range m.messages {
			for _, id := range sent.fileIDs() {
				problem := func(want bool) string {
					_, stored := r.cluster.objects.Load(id)
					return when(stored != want, fmt.Sprintf("the file of message %d in %s", sent.offset, m.id))
				}
				if gone := sent.deleted || sent.expired || !m.view.exists(); !gone && problem(true) != "" {
					r.violate("forwarding/lost-file", "%s", problem(true))
				} else if gone && !reported {
					r.eventually("erasure/file-remains", func() string { return problem(false) })
				}
			}
		}
	}
}

func (m *message) fileIDs() (all []string) {
	for _, file := range m.files {
		all = append(all, file.id)
	}
	return all
}

func fileIDs(entry object) (all []string) {
	for _, file := range entry.objects("files") {
		all = append(all, file.str("id"))
	}
	return all
}

func (r *run) forwardArgs(u *user, from *room, offset int64, to *room) object {
	return to.address(u, object{"body": r.mark(), "forward": object{"room": from.id, "offset": offset}})
}

// forwardedAndRemoved passes a file along a chain of rooms, and removes each message in a different way.
func forwardedAndRemoved(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	start, middle := r.createRoom("team", object{}, bob, ann), r.createRoom("team", object{}, bob, cat)
	end := r.directRoom(cat, dan)
	forward := func(u *user, from *room, offset int64, to *room) *step {
		return r.must(r.client(u, "send", r.forwardArgs(u, from, offset, to)))
	}
	original := r.sendFile(ann, start)
	deleted, expired := forward(bob, start, original, middle), forward(bob, start, original, middle)
	r.must(r.client(bob, "delete", object{"room": middle.id, "offset": deleted.reply.num("offset")}))
	r.repeat(deleted)
	r.erase(ann, true)
	r.repeat(expired)
	r.client(bob, "send", r.forwardArgs(bob, start, original, middle))
	kept := forward(cat, middle, expired.reply.num("offset"), end)
	r.expireHistory(middle)
	r.client(cat, "send", r.forwardArgs(cat, middle, expired.reply.num("offset"), end))
	forward(dan, end, kept.reply.num("offset"), end)
	r.removeContent(dan, nil)
	r.addUser("new")
}

// forwardsOfHidden has Bob forward what since_join, a block and a ban hide from him, on each path.
func forwardsOfHidden(r *run) {
	ann, bob := r.users[0], r.users[1]
	own, direct := r.createRoom("team", object{}, bob), r.directRoom(ann, bob)
	try := func(from *room, offset int64) {
		r.client(bob, "send", r.forwardArgs(bob, from, offset, own))
		r.server(bob, "send", r.forwardArgs(bob, from, offset, own))
	}
	m := r.createRoom("team", object{"history": "since_join"}, ann)
	early := r.sendFile(ann, m)
	r.must(r.client(ann, "room.add", object{"room": m.id, "users": []string{bob.id}}))
	try(m, early)
	late := r.sendFile(ann, m)
	r.say(bob, direct)
	r.must(r.client(bob, "block", object{"add": []string{ann.id}}))
	try(m, late) // a block hides nothing in a group
	try(direct, r.must(r.client(ann, "send", r.forwardArgs(ann, m, late, direct))).reply.num("offset"))
	r.must(r.client(ann, "room.remove", object{"room": m.id, "users": []string{bob.id}, "ban": true}))
	try(m, late)
}
