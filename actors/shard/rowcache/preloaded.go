package rowcache

import (
	"bytes"

	"muster/actors/row"
)

// preloaded is a Reader that has all rows of a range in memory.
type preloaded struct {
	span row.Range
	rows family // by whole keys
	rest Reader
}

// Preload returns a Reader for a caller who is about to read most rows of a range once. If they are few, one scan of
// the store then replaces all of those reads. The Reader does not see later commits, so use it within one turn.
func Preload(store Reader, span row.Range) (Reader, error) {
	f, err := loadRows(store, span, 0)
	if err != nil || f.coverage != complete {
		return store, err
	}
	return preloaded{span, f, store}, nil
}

func (p preloaded) contains(key []byte) bool {
	return bytes.Compare(p.span.From, key) <= 0 && bytes.Compare(key, p.span.To) < 0
}

// GetCommitted implements Reader.
func (p preloaded) GetCommitted(key []byte) (value []byte, ok bool, err error) {
	if !p.contains(key) {
		return p.rest.GetCommitted(key)
	}
	value, _ = p.rows.get(key)
	return value, len(value) > 0, nil
}

// Scan implements Reader.
func (p preloaded) Scan(span row.Range, visit func(key, value []byte) bool) error {
	if !p.contains(span.From) || !p.contains(span.To) {
		return p.rest.Scan(span, visit)
	}
	for key, value := range p.rows.all {
		if bytes.Compare(key, span.From) < 0 {
			continue
		}
		if bytes.Compare(key, span.To) >= 0 || !visit(key, value) {
			break
		}
	}
	return nil
}
