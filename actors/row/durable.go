package row

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/row/internal/codec"
)

// ownPrefix returns the prefix of a durable actor's rows. The actor defines the letters of its rows. Rows with an
// uppercase letter are keyed and ordered by offset, and all others by ID.
func ownPrefix(a core.Actor) []byte {
	b := make([]byte, 0, 8+len(a.Kind)+len(a.App)+len(a.User)+16)
	return codec.AppendID(codec.AppendID(codec.AppendID(append(b, kindOwn), a.Kind), a.App), a.User)
}

// OwnKey returns the key of a durable actor's row. A row with a client ID is stored with the other client IDs of its
// hour, which are deleted together.
func OwnKey(a core.Actor, at core.Row) []byte {
	if at.Client != [16]byte{} {
		return DedupeKey(a, at.ID, at.Client)
	}
	b := append(ownPrefix(a), at.Kind)
	if numbered(at.Kind) {
		return codec.AppendNumber(b, at.Offset)
	}
	return append(b, at.ID...)
}

func numbered(kind byte) bool { return 'A' <= kind && kind <= 'Z' }

// OwnRange is the range of the rows from one to another of the same kind, both included.
func OwnRange(a core.Actor, from, to core.Row) Range {
	return Range{OwnKey(a, from), append(OwnKey(a, to), 0)}
}

// ParseOwn is the row of a key that OwnKey has made.
func ParseOwn(a core.Actor, key []byte) core.Row {
	rest := key[len(ownPrefix(a)):]
	at := core.Row{Kind: rest[0]}
	if numbered(at.Kind) {
		at.Offset = Offset(rest[1:])
	} else {
		at.ID = string(rest[1:])
	}
	return at
}

// Puts appends the writes for a durable actor's changes.
func Puts(w []Write, a core.Actor, puts []core.Put) []Write {
	for _, p := range puts {
		switch key := OwnKey(a, p.Row); {
		case p.Through.Kind != 0:
			w = append(w, OwnRange(a, p.Row, p.Through).Delete())
		case p.Value == nil:
			w = append(w, Delete(key))
		default:
			w = append(w, Put(key, codec.Encode(p.Value)))
		}
	}
	return w
}

// DecodeOwn reads the value of such a row.
func DecodeOwn(v []byte, into proto.Message) error {
	if err := codec.Decode(v, into); err != nil {
		return fmt.Errorf("%s: %w", into.ProtoReflect().Descriptor().Name(), err)
	}
	return nil
}
