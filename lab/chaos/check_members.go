package chaos

import (
	"maps"
	"slices"
	"strings"
)

// Who belongs to rooms that last, and what that means for what they are told.

// begins says that somebody is about to become a member, or to be none any more, and returns what it was. Whether it is
// one is not known until ends.
func (l *ledger) begins(room, user string) (in bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).of(user)
	t.turn++
	return t.in
}

// ends says that the change was acknowledged.
func (l *ledger) ends(room, user string, in bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).of(user)
	t.in = in
	if !in {
		t.left++
	}
	t.turn++
}

// turn is what answered compares.
func (l *ledger) turn(room, user string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.room(room).of(user).turn
}

// answered takes whether somebody could read a room, who had asked at that turn. While its membership changes both are
// right.
func (l *ledger) answered(room, user string, turn int, what string, read bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch t := l.room(room).of(user); {
	case t.turn != turn || turn%2 == 1:
	case read && !t.in:
		l.members.fail("%v: %s could read %s of %s after being removed", l.now(), user, what, room)
	case !read && t.in:
		l.members.fail("%v: %s could not read %s of %s despite being a member", l.now(), user, what, room)
	}
}

// listed takes who a room says its members are, in the end: those that its log leaves, and those that were
// acknowledged.
func (l *ledger) listed(room string, users []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.room(room)
	l.members.Examined += len(r.people)
	in := map[string]bool{}
	for _, e := range r.entries {
		e.apply(in)
	}
	have, want := strings.Join(users, " "), strings.Join(slices.Sorted(maps.Keys(in)), " ")
	if have != want {
		l.members.fail("%s has members %s, but its log implies %s", room, have, want)
	}
	for user, t := range r.people {
		if is := slices.Contains(users, user); t.turn%2 == 0 && is != t.in {
			l.members.fail("membership of %s in %s is %v, but was acknowledged as %v", user, room, is, t.in)
		}
	}
}

// belongs reports whether somebody is a member, as acknowledged last.
func (l *ledger) belongs(room, user string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.room(room).of(user).in
}

// unlisted takes that somebody does not have exactly the conversation of its room in its list, in the end.
func (l *ledger) unlisted(room, user string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unread.Examined++
	if t := l.room(room).of(user); t.in && t.turn%2 == 0 {
		l.unread.fail("%s is a member of %s, which is missing from their conversations", user, room)
	}
}

// apply has members come and go.
func (e *entry) apply(in map[string]bool) {
	if e == nil {
		return
	}
	for user, role := range e.members {
		in[user] = role != ""
		if role == "" {
			delete(in, user)
		}
	}
}

// outsiders: who was removed writes nothing, and is told of no entry behind the one that says so. All before that one
// it could read while it belonged, also what was said in an earlier absence, and such a page may come late.
func (l *ledger) outsiders(id string, r *roomLog) {
	in, removed := map[string]bool{}, map[string][]uint64{}
	for i, e := range r.entries {
		if e == nil {
			continue
		}
		if e.body != "" && e.from != "" && !in[e.from] {
			l.members.fail("%s wrote entry %d of %s without being a member", e.from, i+1, id)
		}
		for user, role := range e.members {
			if role == "" && in[user] {
				removed[user] = append(removed[user], uint64(i+1))
			}
		}
		e.apply(in)
	}
	for user, t := range r.people {
		for _, told := range t.after {
			if at := removed[user]; told.removal > len(at) || told.offset > at[told.removal-1] {
				l.members.fail("%s received entry %d of %s after being removed", user, told.offset, id)
			}
		}
	}
}
