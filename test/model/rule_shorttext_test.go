package model

import (
	"strings"
	"unicode"
)

// The rule that short text is clean.
//
// Generators put disguises around the marker in a name. Muster stores the name without them, and no push has them.

func init() {
	rules, ruleTitles["text"] = append(rules, checkNames), `"short text is clean"`
	addOpenings(opening{"disguised text", disguisedText})
}

const disguises = "\u202e\u2066\x07"

// disguise sometimes adds what the server must remove.
func (t *turn) disguise(name string) string { return when(t.chance(30), disguises) + name }

// checkNames checks that a new profile or file has exactly the marker as its name.
func checkNames(r *run, s *step) {
	if !s.tookEffect() || s.method != "profile.set" && s.method != "upload" {
		return
	}
	want, got := strings.TrimPrefix(s.args.str("name"), disguises), s.reply.str("name")+s.reply.str("file.name")
	if got != want {
		r.violate("text/name", "the name %+q is stored as %+q", s.args.str("name"), got)
	}
}

// disguisedText has a push made of a disguised name, title and preview.
func disguisedText(r *run) {
	ann, bob := r.users[0], r.users[1]
	m := r.createRoom("team", object{}, ann, bob)
	title := r.mark() + "\n" + disguises
	r.must(r.client(ann, "profile.set", object{"name": disguises + r.mark()}))
	r.must(r.client(ann, "upload", object{"room": m.id, "name": disguises + r.mark(), "size": len(fileContent)}))
	r.must(r.client(ann, "room.set", object{"room": m.id, "document": object{"public": object{"title": title}}}))
	if stored := m.view.state.str("document.public.title"); stored != title {
		r.violate("text/document", "the title %+q is stored as %+q", title, stored)
	}
	r.must(r.client(bob, "device", object{"provider": "fcm", "token": "c0ffee"}))
	bob.reader.call("activity", object{"away": true})
	r.must(r.client(bob, "activity", object{"away": true}))
	body := r.mark()
	r.must(r.client(ann, "send", object{"room": m.id, "body": body, "preview": disguises + body}))
	r.await("a push", func() bool { return len(r.events("push.request")) > 0 })
	for _, field := range []string{"title", "from_name", "preview"} {
		text := r.events("push.request")[0].str("data." + field)
		if text == "" || strings.ContainsAny(text, disguises) || strings.ContainsFunc(text, unicode.IsControl) {
			r.violate("text/push", "the push's %s is %+q", field, text)
		}
	}
}
