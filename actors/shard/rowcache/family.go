package rowcache

import (
	"bytes"
	"encoding/binary"

	"muster/actors/row"
	"muster/persistence/packed"
)

const maxFamilyBytes = 8 << 10

// coverage says which of a family's rows are cached.
type coverage uint8

const (
	partial  coverage = iota // those that were read one by one
	complete                 // all
	tooLarge                 // none
)

// family is the cached rows of a row.Family. It is immutable, so a scan's visitor can use the cache too.
type family struct {
	// rows has each row's ID, which is the rest of its key, and its value, in key order and with length prefixes. One
	// slice without pointers costs the garbage collector little. An empty value records that a row does not exist:
	// stored values have at least their version byte.
	rows     []byte
	coverage coverage
}

func loadFamily(store Reader, prefix row.Family) (family, error) {
	return loadRows(store, prefix.Range(), len(prefix))
}

// loadRows reads a range, and takes what follows the first bytes of each key as its ID.
func loadRows(store Reader, span row.Range, prefixLen int) (family, error) {
	f := family{coverage: complete}
	err := store.Scan(span, func(key, value []byte) bool {
		f.rows = appendRow(f.rows, key[prefixLen:], value)
		if len(f.rows) > maxFamilyBytes {
			f = family{coverage: tooLarge}
		}
		return f.coverage == complete
	})
	return f, err
}

func appendRow(rows, id, value []byte) []byte {
	rows = append(binary.AppendUvarint(rows, uint64(len(id))), id...)
	return append(binary.AppendUvarint(rows, uint64(len(value))), value...)
}

func (f family) all(yield func(id, value []byte) bool) {
	r := packed.Reader{Rest: f.rows}
	for len(r.Rest) > 0 {
		id := r.Bytes()
		if !yield(id, r.Bytes()) {
			return
		}
	}
}

// find returns a row's value and its bounds within rows. If it is missing, both bounds are where it belongs.
func (f family) find(id []byte) (value []byte, from, to int) {
	r := packed.Reader{Rest: f.rows}
	for len(r.Rest) > 0 {
		order := bytes.Compare(r.Bytes(), id)
		if order > 0 {
			break
		}
		value = r.Bytes()
		to = len(f.rows) - len(r.Rest)
		if order == 0 {
			return value, from, to
		}
		from = to
	}
	return nil, from, from
}

// get returns a row's value, which is empty if it is known not to exist.
func (f family) get(id []byte) (value []byte, known bool) {
	value, from, to := f.find(id)
	return value, from < to || f.coverage == complete
}

// with returns a copy in which a row has a value, or does not exist if that is empty.
func (f family) with(id, value []byte) family {
	_, from, to := f.find(id)
	size := len(f.rows) - (to - from) + len(id) + len(value) + 2*binary.MaxVarintLen16
	if size > maxFamilyBytes {
		return family{coverage: tooLarge}
	}
	rows := append(make([]byte, 0, size), f.rows[:from]...)
	if len(value) > 0 || f.coverage == partial {
		rows = appendRow(rows, id, value)
	}
	return family{append(rows, f.rows[to:]...), f.coverage}
}
