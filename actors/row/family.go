package row

import (
	"bytes"

	"muster/actors/row/internal/codec"
)

// Family is the key prefix of rows that are usually read together: all rows of a user, or a durable actor's rows of
// one kind.
type Family []byte

// FamilyOf returns the family of a key, or nil if it is in none. The result shares the key's memory.
func FamilyOf(key []byte) Family {
	p := codec.Parser{Rest: key}
	skipIDs := func(count int) {
		for range count {
			p.Take(int(p.Byte()))
		}
	}
	switch p.Byte() {
	case kindUser:
		skipIDs(2)
	case kindDurable:
		skipIDs(3)
		p.Byte()
	default:
		return nil
	}
	if p.Bad {
		return nil
	}
	return key[:len(key)-len(p.Rest)]
}

// Numbered reports whether the family's rows are keyed by offset, like the entries of a log.
func (f Family) Numbered() bool { return f[0] == kindDurable && numbered(f[len(f)-1]) }

// Range returns the range of the family's rows.
func (f Family) Range() Range { return withPrefix(f) }

// Family returns the family that contains the whole range, or nil.
func (r Range) Family() Family {
	f := FamilyOf(r.From)
	if f != nil && (bytes.HasPrefix(r.To, f) || bytes.Equal(r.To, f.Range().To)) {
		return f
	}
	return nil
}

// HasFamilies reports whether the range can contain rows that are in a family.
func (r Range) HasFamilies() bool { return r.overlapsKind(kindUser) || r.overlapsKind(kindDurable) }

func (r Range) overlapsKind(kind byte) bool {
	return bytes.Compare(r.From, []byte{kind + 1}) < 0 && bytes.Compare([]byte{kind}, r.To) < 0
}
