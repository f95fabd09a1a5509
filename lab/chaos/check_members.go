package chaos

import (
	"maps"
	"slices"
	"strings"
)

// This file checks the membership of persistent rooms, and that only members can read and write.

// beginMembershipChange records that a user is about to join or leave a room, and returns whether they were a member.
// Their membership is unknown until endMembershipChange.
func (l *chatHistory) beginMembershipChange(room, user string) (in bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).member(user)
	t.version++
	return t.in
}

// endMembershipChange records that the change was acknowledged.
func (l *chatHistory) endMembershipChange(room, user string, in bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).member(user)
	t.in = in
	if !in {
		t.removals++
	}
	t.version++
}

// membershipVersion returns the version to pass to checkAccess. Call it before sending the request.
func (l *chatHistory) membershipVersion(room, user string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.room(room).member(user).version
}

// checkAccess requires that a user could read a room if and only if they were a member. version is the membership
// version before the request. If the membership was changing during the request, either result is valid.
func (l *chatHistory) checkAccess(room, user string, version int, what string, read bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch t := l.room(room).member(user); {
	case t.version != version || version%2 == 1:
	case read && !t.in:
		l.members.fail("%v: %s could read %s of %s after being removed", l.now(), user, what, room)
	case !read && t.in:
		l.members.fail("%v: %s could not read %s of %s despite being a member", l.now(), user, what, room)
	}
}

// checkMembers compares a room's final member list with its log and with the acknowledged changes.
func (l *chatHistory) checkMembers(room string, users []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.room(room)
	l.members.Examined += len(r.people)
	in := map[string]bool{}
	for _, e := range r.entries {
		e.applyMembers(in)
	}
	have, want := strings.Join(users, " "), strings.Join(slices.Sorted(maps.Keys(in)), " ")
	if have != want {
		l.members.fail("%s has members %s, but its log implies %s", room, have, want)
	}
	for user, t := range r.people {
		if is := slices.Contains(users, user); t.version%2 == 0 && is != t.in {
			l.members.fail("membership of %s in %s is %v, but was acknowledged as %v", user, room, is, t.in)
		}
	}
}

// isMember reports whether a user is a member, according to the last acknowledged change.
func (l *chatHistory) isMember(room, user string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.room(room).member(user).in
}

// checkUnlisted handles a user whose final conversation list does not consist of exactly their room. That is a
// violation if they are a member.
func (l *chatHistory) checkUnlisted(room, user string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unread.Examined++
	if t := l.room(room).member(user); t.in && t.version%2 == 0 {
		l.unread.fail("%s is a member of %s, which is missing from their conversations", user, room)
	}
}

// applyMembers applies the entry's membership changes to the set in.
func (e *entry) applyMembers(in map[string]bool) {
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

// checkRemovedUsers requires that a removed user writes nothing, and receives no entry after the one that removed them.
// Earlier entries are allowed, even those from a previous absence: the user could request them as a member, and the
// page can arrive late.
func (l *chatHistory) checkRemovedUsers(id string, r *roomLog) {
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
		e.applyMembers(in)
	}
	for user, t := range r.people {
		for _, got := range t.afterRemoval {
			if at := removed[user]; got.removal > len(at) || got.offset > at[got.removal-1] {
				l.members.fail("%s received entry %d of %s after being removed", user, got.offset, id)
			}
		}
	}
}
