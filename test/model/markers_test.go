package model

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// An audience returns "" if a viewer may see a marker now, and otherwise the check that seeing it violates.
type audience func(*viewer) (check string)

// marker is a unique string in a command's content. Every reply and push is searched for markers.
type marker struct {
	audience  audience
	visibleAt map[*viewer]int // the last step after which each viewer was in the audience
}

const (
	markerPrefix = "mk"
	codePrefix   = `"code":"`
)

// Each pattern starts with a literal, which makes searching fast.
var (
	markerPattern = regexp.MustCompile(markerPrefix + `_\d+_`)
	userPattern   = regexp.MustCompile(`u_[a-z]+\d{5,}`)
	codePattern   = regexp.MustCompile(codePrefix + `\w{6}`)
)

// mark returns a new marker. Nobody may see it until the effect of a successful command gives it an audience.
func (r *run) mark() string {
	text := uniqueName(markerPrefix+"_") + "_"
	r.plant(text, func(*viewer) string { return "truth/refused-content" })
	return text
}

func (r *run) plant(text string, a audience) *marker {
	r.markers[text] = &marker{audience: a, visibleAt: map[*viewer]int{}}
	return r.markers[text]
}

// reveal gives an audience to the markers in a JSON value.
func (r *run) reveal(value any, a audience) {
	for _, text := range markersIn(value) {
		r.markers[text].audience = a
	}
}

func markersIn(value any) []string { return markerPattern.FindAllString(encode(value), -1) }

// updateVisibility records who may see each marker after the current step.
func (r *run) updateVisibility() {
	viewers := []*viewer{r.backend}
	for _, u := range r.users {
		viewers = append(viewers, u.reader.viewer)
		if u.session != nil {
			viewers = append(viewers, u.session.viewer)
		}
	}
	r.recordVisibleTo(viewers...)
}

func (r *run) recordVisibleTo(viewers ...*viewer) {
	for _, m := range r.markers {
		for _, v := range viewers {
			if m.audience(v) == "" {
				m.visibleAt[v] = r.stepNumber
			}
		}
	}
}

// scan reports each marker in the text that the viewer was not allowed to see after the given step or a later one.
// That step is the current one for a fresh read, and the previous one for the reply to a command. It is the first one
// for a push, which may have been in flight when a right ended. Markers in the text sent are exempt.
func (r *run) scan(v *viewer, since int, what, text, sent string) {
	if strings.Contains(text, twinPrefix) {
		r.violate("apps/content-entered", "%s received in %s: %s", v.name, what, excerpt(text, twinPrefix))
	}
	found := slices.Concat(markerPattern.FindAllString(text, -1), userPattern.FindAllString(text, -1),
		codePattern.FindAllString(text, -1))
	for _, name := range found {
		if m := r.markers[name]; m != nil && m.visibleAt[v] < max(since, 1) && !strings.Contains(sent, name) {
			check := cmp.Or(m.audience(v), "access/closed-session")
			if check == clearedMessage && what == "a push" {
				continue
			}
			r.violate(check, "%s received %s in %s: %s", v.name, name, what, excerpt(text, name))
		}
	}
}

// scanPushes searches the pushes that have arrived since the last call.
func (r *run) scanPushes() {
	for _, s := range r.sockets {
		pushes := s.received()
		for _, push := range pushes[s.scanned:] {
			r.scan(s.viewer, 1, "a push", push, "")
			checkSize(r, "a push", push)
			checkTyping(r, s.viewer, push)
		}
		s.scanned = len(pushes)
	}
}

// when returns the check if it is violated.
func when(violated bool, check string) string {
	if violated {
		return check
	}
	return ""
}

// clients returns an audience that includes the backend, and applies a test to everyone else.
func clients(test audience) audience {
	return func(v *viewer) string {
		if v.user == nil {
			return ""
		}
		return test(v)
	}
}

func onlyUser(u *user, check string) audience {
	return clients(func(v *viewer) string { return when(v.user != u, check) })
}

// erasedWith wraps the audience of data that belongs to a user.
func erasedWith(u *user, a audience) audience {
	return func(v *viewer) string { return cmp.Or(when(u.erased, "erasure/user-data"), a(v)) }
}

// viewersWho returns the clients whose token covers the room and whose user passes a test.
func (m *room) viewersWho(check string, test func(*user) bool) audience {
	return clients(func(v *viewer) string {
		return cmp.Or(when(!v.rights.allowsRoom(m.id), "access/token-room"), when(!test(v.user), check))
	})
}

func (m *room) readers() audience {
	return m.viewersWho("access/not-a-reader", func(u *user) bool { return m.view.mayRead(u) })
}

func (m *room) membersOnly(check string) audience {
	return m.viewersWho(check, func(u *user) bool { return m.view.isMember(u) })
}

// documentAudience returns who may see a part of the room's document.
func (m *room) documentAudience(part string) audience {
	const check = "access/document"
	switch part {
	case "public":
		return m.viewersWho(check, func(*user) bool { return true })
	case "members":
		return m.viewersWho(check, func(u *user) bool { return m.view.mayRead(u) })
	case "owner":
		return m.viewersWho(check, func(u *user) bool { return m.view.rank(u) == owner || !m.timersIdle(m.view) })
	}
	return onlyUser(nil, check)
}

// clearedMessage is the check for a message that the user has cleared. They are still pushed its later changes.
const clearedMessage = "access/cleared"

// messageAudience returns who may see a body or a chunk of a message. holds reports whether a content includes it.
func (m *room) messageAudience(sent *message, holds func(*content) bool) audience {
	readers := m.readers()
	return func(v *viewer) string {
		current := false
		for _, c := range sent.contents {
			current = current || holds(c)
		}
		switch {
		case sent.author != nil && sent.author.messagesErased:
			return "erasure/erased-message"
		case sent.expired:
			return "erasure/expired-message"
		case sent.deleted || !m.view.exists():
			return "erasure/deleted-message"
		case !current:
			return "erasure/edited-message"
		case v.user == nil || readers(v) != "" || v.user == sent.author:
			return readers(v)
		}
		c := sent.contentFor(v.user)
		return cmp.Or(when(c == nil && sent.private, "access/private"),
			when(c == nil || !holds(c), "blocks/hidden-content"),
			when(m.joinedAfter(v.user, sent) && m.view.setting("enter") != "everyone", "access/since-join"),
			when(sent.offset <= m.cleared[v.user] && m.view.setting("enter") != "everyone", clearedMessage))
	}
}

// statusAudience returns who may see a user's status text.
func statusAudience(u *user) audience {
	return erasedWith(u, clients(func(v *viewer) string {
		if v.user == u {
			return ""
		}
		return cmp.Or(when(!v.rights.allowsPresence(), "access/token-presence"),
			when(eitherBlocks(u, v.user), "blocks/presence"), when(u.hidesStatus, "access/privacy-rule"))
	}))
}

func typingKey(userID, roomID string) string { return fmt.Sprint(userID, " typing in ", roomID) }
