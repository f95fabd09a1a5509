package schema

import "muster/clients/wire"

// MentionAll is the mention that addresses all members.
const MentionAll = "room"

// Size returns what the entry counts towards keep_bytes.
func (e *Entry) Size() uint64 {
	return uint64(100 + len(e.Message.Body) + len(e.Message.Preview) + len(e.Message.Text))
}

// Counts reports whether the entry is a message that counts as unread for other members.
func (e *Entry) Counts() bool {
	return e.OnlyFor == "" && e.Message.Edits == 0 && (e.Message.Body != "" || e.Message.Deleted)
}

// Placeholder returns an entry without its content, for recipients who may only know that its offset is taken.
func Placeholder(m *wire.RoomMessage) *wire.RoomMessage {
	return &wire.RoomMessage{Room: m.Room, Offset: m.Offset, At: m.At, Count: m.Count}
}

// CopyContent gives a message, or an entry that edits it, the content of src. That closes a streamed message.
func CopyContent(dst, src *wire.RoomMessage) {
	dst.Body, dst.Preview, dst.Deleted, dst.EditedAt = src.Body, src.Preview, src.Deleted, src.EditedAt
	dst.Text, dst.Open = src.Text, false
}
