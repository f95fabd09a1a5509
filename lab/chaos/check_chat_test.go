package chaos

import (
	"strings"
	"testing"
	"time"
)

// judged is what all checkers of rooms that last say.
func judged(l *chatHistory) string {
	all := ""
	for _, v := range l.verdicts() {
		all += strings.Join(v.Violations, "\n") + "\n"
	}
	return strings.TrimSpace(all)
}

const talkOne = "talk:1"

// talked is the history of a good room: ann and bob are members, and have read what ann wrote.
func talked() *chatHistory {
	l := newChatHistory(func() time.Duration { return 0 })
	for _, user := range []string{"ann", "bob"} {
		l.beginMembershipChange(talkOne, user)
		l.endMembershipChange(talkOne, user, true)
		l.checkEntry(user, talkOne, 1, &entry{members: map[string]string{"ann": "member", "bob": "member"}})
		l.checkEntry(user, talkOne, 2, &entry{from: "ann", body: "a", mentions: []string{"bob"}})
		l.recordReadAcked(talkOne, user, readPosition{2, 10 * time.Second, 11 * time.Second})
		l.recordReadShown(talkOne, user, readPosition{offset: 2, from: 12 * time.Second})
	}
	l.recordAck(talkOne, "a", 2)
	return l
}

// remove has bob removed, which ann reads.
func remove(l *chatHistory) {
	l.beginMembershipChange(talkOne, "bob")
	l.endMembershipChange(talkOne, "bob", false)
	l.checkEntry("ann", talkOne, 3, &entry{members: map[string]string{"bob": ""}})
}

// twiceOut has bob removed, added and removed again, and only then told what it asked for in between.
func twiceOut(l *chatHistory) {
	remove(l)
	l.checkEntry("ann", talkOne, 4, &entry{from: "ann", body: "b"})
	for i, role := range []string{"member", ""} {
		l.beginMembershipChange(talkOne, "bob")
		l.endMembershipChange(talkOne, "bob", role != "")
		l.checkEntry("ann", talkOne, uint64(5+i), &entry{members: map[string]string{"bob": role}})
	}
	for offset := uint64(3); offset <= 6; offset++ {
		l.checkEntry("bob", talkOne, offset, l.room(talkOne).entries[offset-1])
	}
}

// Each way in which a room can be wrong is seen.
func TestLedger(t *testing.T) {
	b := &entry{from: "ann", body: "b"}
	both := func(l *chatHistory, offset uint64, e *entry) {
		l.checkEntry("ann", talkOne, offset, e)
		l.checkEntry("bob", talkOne, offset, e)
	}
	members, reads := []string{"ann", "bob"}, unreadCounts{Head: 2, Read: 1, Unread: 1, Mentions: 1}
	for name, c := range map[string]struct {
		wrong func(l *chatHistory)
		want  string // "": nothing is wrong
	}{
		"good":        {func(*chatHistory) {}, ""},
		"lost":        {func(l *chatHistory) { l.recordAck(talkOne, "b", 3) }, "but is missing"},
		"lost to one": {func(l *chatHistory) { l.checkEntry("ann", talkOne, 3, b) }, "received 2 of 3"},
		"doubled":     {func(l *chatHistory) { both(l, 3, &entry{from: "ann", body: "a"}) }, "at 2 and at 3"},
		"again": {
			func(l *chatHistory) { l.checkEntry("bob", talkOne, 2, &entry{from: "ann", body: "a"}) }, "after entry 2",
		},
		"hole": {func(l *chatHistory) { both(l, 4, b) }, "skipping those between"},
		"two versions": {func(l *chatHistory) {
			l.checkEntry("ann", talkOne, 3, b)
			l.checkEntry("bob", talkOne, 3, &entry{from: "ann", body: "c"})
		}, "for another"},

		"removed": {
			func(l *chatHistory) { remove(l); members = members[:1]; l.checkAccess(talkOne, "bob", 4, "it", false) },
			"",
		},
		"reads on": {func(l *chatHistory) {
			remove(l)
			both(l, 4, b)
		}, "bob received entry 4 of talk:1 after being removed"},
		"a late page": {func(l *chatHistory) { members, reads.Unread = members[:1], 2; twiceOut(l) }, ""},
		"reads on after a late page": {func(l *chatHistory) {
			twiceOut(l)
			both(l, 7, &entry{from: "ann", body: "c"})
		}, "bob received entry 7 of talk:1 after being removed"},
		"reads a page": {
			func(l *chatHistory) { remove(l); l.checkAccess(talkOne, "bob", 4, "it", true) }, "after being removed",
		},
		"writes on": {func(l *chatHistory) {
			remove(l)
			l.checkEntry("ann", talkOne, 4, &entry{from: "bob", body: "b"})
		}, "without being a member"},
		"refused": {func(l *chatHistory) { l.checkAccess(talkOne, "bob", 2, "it", false) },
			"despite being a member"},
		"another answer":  {func(l *chatHistory) { l.checkAccess(talkOne, "bob", 0, "it", false) }, ""},
		"log and members": {func(*chatHistory) { members = members[:1] }, "its log implies ann bob"},
		"acks and members": {
			func(l *chatHistory) {
				l.beginMembershipChange(talkOne, "bob")
				l.endMembershipChange(talkOne, "bob", false)
			}, "acknowledged as false",
		},
		"not in the list": {func(l *chatHistory) { l.checkUnlisted(talkOne, "bob") },
			"missing from their conversations"},

		"goes back": {func(l *chatHistory) {
			l.recordReadShown(talkOne, "bob", readPosition{offset: 1, from: 12 * time.Second})
		}, "but only up to 1 at 12s"},
		"asked early": {func(l *chatHistory) {
			l.recordReadShown(talkOne, "bob", readPosition{offset: 1, from: 10 * time.Second})
		}, ""},
		"miscounted": {func(*chatHistory) { reads.Unread = 2 }, "Unread:2"},
		"mentions":   {func(*chatHistory) { reads.Mentions = 0 }, "Mentions:0"},
		"more":       {func(*chatHistory) { reads.Head = 3 }, "Head:3"},
	} {
		members, reads = []string{"ann", "bob"}, unreadCounts{Head: 2, Read: 1, Unread: 1, Mentions: 1}
		l := talked()
		c.wrong(l)
		l.checkMembers(talkOne, members)
		reads.Head = max(reads.Head, uint64(len(l.room(talkOne).entries)))
		l.checkUnread(talkOne, "bob", reads)
		if said := judged(l); !strings.Contains(said, c.want) || c.want == "" && said != "" {
			t.Errorf("%s: want %q, got %q", name, c.want, said)
		}
	}
	if v := judged(newChatHistory(nil)); strings.Count(v, "nothing was examined") != 4 {
		t.Errorf("nothing: %s", v)
	}
}
