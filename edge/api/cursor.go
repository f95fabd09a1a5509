package api

import (
	"encoding/base64"
	"encoding/binary"

	"muster/actors/link"
)

// position is how far a reader has read the events of one shard. era is the shard's generation plus 1, or 0 if the
// reader has read nothing yet.
type position struct{ era, seq uint64 }

// eventCursor holds a reader's position in every shard. Clients see it as an opaque string.
type eventCursor [link.Shards]position

// eventCursorVersion is the first byte of an encoded cursor.
const eventCursorVersion = 2

func (p *eventCursor) String() string {
	b := []byte{eventCursorVersion}
	for _, at := range p {
		b = binary.AppendUvarint(binary.AppendUvarint(b, at.era), at.seq)
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// maxCursor is the maximum length of an encoded eventCursor.
const maxCursor = (1+2*link.Shards*binary.MaxVarintLen64)*4/3 + 1

func parseEventCursor(cursor string) (p eventCursor, err error) {
	b, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || len(b) == 0 || b[0] != eventCursorVersion {
		return p, badCursor()
	}
	b = b[1:]
	for i := range p {
		for _, to := range []*uint64{&p[i].era, &p[i].seq} {
			v, n := binary.Uvarint(b)
			if n <= 0 {
				return eventCursor{}, badCursor()
			}
			*to, b = v, b[n:]
		}
	}
	if len(b) > 0 {
		return eventCursor{}, badCursor()
	}
	return p, nil
}

func badCursor() error {
	return badRequest("cursor: invalid; use a cursor that this endpoint returned")
}
