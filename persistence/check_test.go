package persistence

import (
	"github.com/cockroachdb/pebble/v2"
)

// Check reads everything: every block's checksum, every key, every value this package
// wrote itself, and the rules that Load checks. It returns the first thing found wrong.
func (s *Store) Check() error {
	it, err := s.db.NewIter(nil)
	if err != nil {
		return s.checkRead(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		err = checkPair(it)
	}
	if cerr := it.Close(); err == nil {
		err = cerr
	}
	if err != nil {
		return s.explainOpenError(err)
	}
	gs, err := s.Groups()
	if err != nil {
		return err
	}
	for _, g := range gs {
		_, _, first, last, err := s.Load(g)
		if err != nil {
			return err
		}
		for lo := first; lo <= last; lo += 256 {
			if _, err := readLog(s.db, g, lo, min(lo+256, last+1), 1<<62); err != nil {
				return s.explainOpenError(err)
			}
		}
	}
	return nil
}

func checkPair(it *pebble.Iterator) error {
	k, ok := ParseKey(it.Key())
	if !ok {
		return fail(ErrCorrupt, nil, "key %x is not of this layout", it.Key())
	}
	v, err := it.ValueAndErr()
	if err != nil {
		return err
	}
	switch {
	case k.Space == spaceStore:
		_, err = decodeIdentity(v)
	case k.Space == spaceTombstone:
		_, err = decodeTombstone(v)
	case k.Part == partHard:
		_, err = decodeHard(v)
	case k.Part == partState:
		_, err = decodeState(v)
	case k.Part == partLog:
		_, err = decodeEntry(k.Index, v)
	}
	return err
}
