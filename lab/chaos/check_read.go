package chaos

import (
	"slices"
	"time"
)

// This file checks the read positions and unread counts of room members.

// readPosition is a read position that a member set or was shown. from is when the request began. For a position that
// was set, to is when it was acknowledged.
type readPosition struct {
	offset   uint64
	from, to time.Duration
}

// unreadCounts is the state of a conversation as a server reports it to a member.
type unreadCounts struct{ Head, Read, Unread, Mentions uint64 }

// recordReadAcked records a read position that the server acknowledged.
func (l *chatHistory) recordReadAcked(room, user string, m readPosition) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).member(user)
	t.ackedReads = append(t.ackedReads, m)
}

// recordReadShown records a read position that a server returned to a client or to the backend.
func (l *chatHistory) recordReadShown(room, user string, m readPosition) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.room(room).member(user)
	t.shownReads = append(t.shownReads, m)
}

// checkReadPositions requires that a server never returns a read position below one that was acknowledged earlier,
// regardless of faults.
func (l *chatHistory) checkReadPositions() verdict {
	v := verdict{Checker: "read positions", Of: "positions shown"}
	for id, r := range l.rooms {
		for user, t := range r.people {
			v.Examined += len(t.shownReads)
			for _, s := range t.shownReads {
				for _, m := range t.ackedReads {
					if m.to <= s.from && s.offset < m.offset {
						v.fail("%s had read up to %d in %s at %v, but only up to %d at %v",
							user, m.offset, id, m.to, s.offset, s.from)
						break
					}
				}
			}
		}
	}
	return v.finish()
}

// expectedCounts computes a member's unread counts after the offset read, from the log that the readers received.
func (r *roomLog) expectedCounts(user string, read uint64) (c unreadCounts) {
	c.Head, c.Read = uint64(len(r.entries)), read
	for _, e := range r.entries[min(read, c.Head):] {
		if e == nil || e.body == "" || e.from == user {
			continue
		}
		c.Unread++
		if slices.Contains(e.mentions, user) || slices.Contains(e.mentions, "room") {
			c.Mentions++
		}
	}
	return c
}

// checkUnread compares a member's final unread counts with those that the log implies.
func (l *chatHistory) checkUnread(room, user string, have unreadCounts) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unread.Examined++
	if want := l.room(room).expectedCounts(user, have.Read); have != want {
		l.unread.fail("%s sees conversation %s as %+v, expected %+v", user, room, have, want)
	}
}
