package history

import (
	"cmp"
	"slices"

	"muster/actors/chat/document"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/clients/wire"
)

// Reader is one caller's view of the log. Every stored entry that a caller receives passes through its Present method.
type Reader struct {
	Rows   core.Rows
	User   string      // empty if the backend reads for itself
	Role   schema.Role // schema.Backend for the backend, even if it acts for User
	Number uint32      // the user's Member.Number
	Floor  uint64      // the first offset that the caller may read, whether or not it is retained
}

// Message returns the entry of a message, even a deleted one. It returns nil if the entry is not a message or the
// caller may not know of it.
func (r Reader) Message(offset uint64) *schema.Entry {
	e := schema.ReadEntry(r.Rows, offset)
	if e == nil || r.hidden(e) || e.Message.Body == "" && !e.Message.Deleted || e.Message.Edits != 0 {
		return nil
	}
	if r.Role != schema.Backend && e.Message.From != r.User && (r.Role == schema.NoRole || offset < r.Floor) {
		return nil
	}
	return e
}

// hidden reports whether only the entry's author may see it, and the caller is another user.
func (r Reader) hidden(e *schema.Entry) bool {
	return e.OnlyFor != "" && e.OnlyFor != r.User && r.User != ""
}

// Present returns an entry as the caller sees it now. It modifies e.
func (r Reader) Present(e *schema.Entry) *wire.RoomMessage {
	m := e.Message
	switch {
	case r.hidden(e) || m.Edits != 0 && m.Edits < r.Floor:
		return schema.Placeholder(m)
	case m.Edits != 0 && m.EditedAt == 0: // a hidden edit has EditedAt, and holds its own content
		current := schema.ReadEntry(r.Rows, m.Edits).GetMessage()
		schema.CopyContent(m, cmp.Or(current, &wire.RoomMessage{Deleted: true}))
	case m.RoomChange.GetDocument() != nil:
		document.Redact(m.RoomChange.Document, r.Role)
	case m.Open:
		m.Text += schema.ReadTail(r.Rows, m.Offset).Text
	}
	if len(m.Reactions) > 0 {
		m.Reactions = MarkOwn(m.Reactions, r.OwnReactions(m.Offset))
	}
	m.Reacted = slices.DeleteFunc(m.Reacted, func(to *wire.Reacted) bool { return to.Offset < r.Floor })
	for _, to := range m.Reacted {
		current := schema.ReadEntry(r.Rows, to.Offset).GetMessage().GetReactions()
		to.Reactions = MarkOwn(current, r.OwnReactions(to.Offset))
	}
	return m
}

// OwnReactions returns the keys of the caller's reactions to a message.
func (r Reader) OwnReactions(offset uint64) []string {
	if r.Number == 0 {
		return nil
	}
	return core.Read[schema.ReactionKeys](r.Rows, schema.ReactionsRow(offset, r.Number)).Keys
}

// MarkOwn returns a copy of a message's reactions in which those with the given keys are marked as the caller's.
func MarkOwn(reactions []*wire.Reaction, own []string) (marked []*wire.Reaction) {
	for _, r := range reactions {
		marked = append(marked, &wire.Reaction{Key: r.Key, Count: r.Count, Mine: slices.Contains(own, r.Key)})
	}
	return marked
}
