package history

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/clients/wire"
)

// PageSize bounds a page. A page can exceed Bytes by one entry.
type PageSize struct{ Entries, Bytes int }

// Weight estimates how many bytes an entry adds to a page.
func Weight(m *wire.RoomMessage) int { return proto.Size(m) + 32*len(m.Members) }

// ReadAfter fills a page with the entries after an offset. The page's First and Head must be set.
func (r Reader) ReadAfter(p *wire.HistoryReply, offset uint64, size PageSize) {
	p.From = max(min(offset, wire.NoEnd)+1, p.First)
	p.To = p.From - 1
	bytes := 0
	r.eachEntry(p.From, p.Head, func(m *wire.RoomMessage) bool {
		p.Messages, p.To = append(p.Messages, m), m.Offset
		bytes += Weight(m)
		return len(p.Messages) < size.Entries && bytes < size.Bytes
	})
	p.More = p.To < p.Head
}

// ReadBefore fills a page with the entries before an offset. The page's First must be set.
func (r Reader) ReadBefore(p *wire.HistoryReply, offset uint64, size PageSize) {
	p.From, p.To = max(offset-min(offset, uint64(size.Entries)), p.First), offset-1
	bytes := 0
	r.eachEntry(p.From, p.To, func(m *wire.RoomMessage) bool {
		p.Messages = append(p.Messages, m)
		bytes += Weight(m)
		return true
	})
	for ; bytes > size.Bytes && len(p.Messages) > 1; p.Messages = p.Messages[1:] {
		bytes -= Weight(p.Messages[0])
		p.From = p.Messages[1].Offset
	}
	p.More = p.From > p.First
}

// ReadReplies fills a page with the latest replies to a message, or with those before the reply at offset before. It
// returns false if the caller knows no such thread or reply.
func (r Reader) ReadReplies(p *wire.HistoryReply, parent, before uint64, size PageSize) bool {
	root := schema.ReadEntry(r.Rows, parent)
	if root == nil || parent < p.First {
		return false
	}
	at := root.LastReply
	if before != 0 {
		later := schema.ReadEntry(r.Rows, before)
		if later.GetMessage().GetReplyTo() != parent {
			return false
		}
		at = later.PreviousReply
	}
	p.From, p.To = at+1, at
	for bytes := 0; at != 0 && len(p.Messages) < size.Entries && bytes < size.Bytes; {
		e := schema.ReadEntry(r.Rows, at) // retained, because it is newer than its parent
		p.Messages, p.From, at = append(p.Messages, r.Present(e)), at, e.PreviousReply
		bytes += Weight(e.Message)
	}
	slices.Reverse(p.Messages)
	p.More = at != 0
	return true
}

// eachEntry presents the entries of an inclusive range until visit returns false.
func (r Reader) eachEntry(from, to uint64, visit func(*wire.RoomMessage) bool) {
	if from > to {
		return
	}
	r.Rows.Each(schema.EntryRow(from), schema.EntryRow(to), func(_ core.Row, read func(proto.Message)) bool {
		e := &schema.Entry{}
		read(e)
		return visit(r.Present(e))
	})
}
