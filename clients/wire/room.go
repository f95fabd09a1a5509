package wire

import (
	"crypto/sha256"
	"encoding/base32"
	"strconv"
	"strings"
)

// ValidRoom reports whether s can name a room that lasts: its kind, a colon, and the rest, both of the characters of
// ValidID.
func ValidRoom(s string) bool {
	kind, name, ok := strings.Cut(s, ":")
	return ok && len(s) <= MaxID && len(kind) <= MaxRoomKind && ValidID(kind) && ValidID(name)
}

// ActionsKind is the kind of the rooms in which a server keeps its action logs. No valid id has it.
const ActionsKind = "$actions"

// RoomName is a name that follows from what a room is made of, so that whoever says the same again means the same room.
func RoomName(kind string, of ...string) string {
	quoted := append(make([]byte, 0, 128), '[')
	for i, part := range of {
		if i > 0 {
			quoted = append(quoted, ' ')
		}
		quoted = strconv.AppendQuote(quoted, part)
	}
	sum := sha256.Sum256(append(quoted, ']'))
	return kind + ":" + lowerBase32.EncodeToString(sum[:15])
}

var lowerBase32 = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567")

// DirectRoom is the room that two users have for themselves.
func DirectRoom(a, b string) string { return RoomName(DirectKind, min(a, b), max(a, b)) }

// KindOf is the kind of a room that lasts.
func KindOf(room string) string {
	kind, _, _ := strings.Cut(room, ":")
	return kind
}

// Written is the part of a command that says what a message is to say.
type Written struct {
	Room, User, ClientID string
	Body, Preview        *string
}

// WrittenBy is nil for a command that writes nothing.
func WrittenBy(c *Command) *Written {
	if m := c.GetSend(); m != nil {
		return &Written{m.Room, m.User, m.ClientId, &m.Body, &m.Preview}
	}
	if m := c.GetEdit(); m != nil {
		return &Written{m.Room, m.User, m.ClientId, &m.Body, &m.Preview}
	}
	if m := c.GetScheduled(); m.GetBody() != "" {
		return &Written{m.Room, "", m.ClientId, &m.Body, &m.Preview}
	}
	return nil
}

// The modes of a room that lasts: how much those who are in it are told of each other.
const (
	ModeFull    = "full"
	ModeMerged  = "merged"
	ModeCounted = "counted"
)
