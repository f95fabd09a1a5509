package row

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/row/internal/codec"
)

// durablePrefix returns the prefix of a durable actor's rows. The actor defines the letters of its rows. Rows with an
// uppercase letter are keyed and ordered by offset, and all others by ID.
func durablePrefix(a domain.Actor) []byte {
	b := make([]byte, 0, durablePrefixLen(a)+20)
	return codec.AppendID(codec.AppendID(codec.AppendID(append(b, kindDurable), a.Kind), a.App), a.ID)
}

// durablePrefixLen counts the prefix's first byte, and each ID with its length.
func durablePrefixLen(a domain.Actor) int { return 4 + len(a.Kind) + len(a.App) + len(a.ID) }

// DurableKey returns the key of a durable actor's row. A row with a client ID is stored with the other client IDs of
// its hour, which are deleted together.
func DurableKey(a domain.Actor, at domain.Row) []byte {
	if at.Client != [16]byte{} {
		return DedupeKey(a, at.ID, at.Client)
	}
	b := append(durablePrefix(a), at.Kind)
	if numbered(at.Kind) {
		return codec.AppendNumber(b, at.Offset)
	}
	return append(b, at.ID...)
}

func numbered(kind byte) bool { return 'A' <= kind && kind <= 'Z' }

// DurableRange returns the range of the rows from one to another of the same kind, both included.
func DurableRange(a domain.Actor, from, to domain.Row) Range {
	return Range{DurableKey(a, from), append(DurableKey(a, to), 0)}
}

// RowsOf returns the range of an actor's rows, apart from those with a client ID.
func RowsOf(a domain.Actor) Range { return withPrefix(durablePrefix(a)) }

// ParseDurable returns the row of a key that DurableKey has made.
func ParseDurable(a domain.Actor, key []byte) domain.Row {
	rest := key[durablePrefixLen(a):]
	at := domain.Row{Kind: rest[0]}
	if numbered(at.Kind) {
		at.Offset = Offset(rest[1:])
	} else {
		at.ID = string(rest[1:])
	}
	return at
}

// Puts appends the writes for a durable actor's changes.
func Puts(w []Write, a domain.Actor, puts []domain.Put) []Write {
	w = slices.Grow(w, len(puts))
	for _, p := range puts {
		switch key := DurableKey(a, p.Row); {
		case p.Through.Kind != 0:
			w = append(w, DurableRange(a, p.Row, p.Through).Delete())
		case p.Value == nil:
			w = append(w, Delete(key))
		default:
			w = append(w, Put(key, codec.Encode(p.Value)))
		}
	}
	return w
}

// DecodeDurable reads the value of a durable actor's row.
func DecodeDurable(v []byte, into proto.Message) error {
	if err := codec.Decode(v, into); err != nil {
		return fmt.Errorf("%s: %w", into.ProtoReflect().Descriptor().Name(), err)
	}
	return nil
}

// AllDurable returns the range of the rows of all actors of a kind, apart from those with a client ID.
func AllDurable(kind string) Range { return withPrefix(codec.AppendID([]byte{kindDurable}, kind)) }
