package actors

import (
	"bytes"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
)

// maxNaming is how many rows one answer looks at: some 2 ms.
const maxNaming = 5000

// askNaming answers who names a user that may not know it, so that an erasure reaches them. Where all are told, nobody
// does.
func (s *shardActor) askNaming(answer *link.Answer, app string, w *link.Naming) {
	_, told, err := s.node.store.Get(s.shard, row.NamesToldKey())
	s.must(err)
	if told && !s.untold {
		return
	}
	span, left, found := row.Users(app, w.GetAfter()), maxNaming, ""
	for on := true; on; {
		on = false
		s.must(s.node.store.Scan(s.shard, span.From, span.To, func(key, v []byte) bool {
			holder, names, last := row.Names(key, v, w.GetUser())
			if left--; left < 0 && string(holder) != answer.After {
				answer.More = true
				return false
			}
			if string(holder) != answer.After {
				answer.After = string(holder)
			}
			if names && answer.After != found && answer.After != w.GetUser() {
				found = answer.After
				answer.Contacts = append(answer.Contacts, &link.ContactRow{User: found})
			}
			if last { // what follows may be a long outbox
				on, span.From = true, row.Users(app, answer.After).From
			}
			return !last
		}))
	}
}

// markNamesTold notes that a shard that is still empty has told everybody who is named. One that is not may have been
// led by a core of the first release, which tells nobody, as long as records are written in its version.
func (s *shardActor) markNamesTold() {
	_, told, err := s.node.store.Get(s.shard, row.NamesToldKey())
	s.must(err)
	empty := true
	s.must(s.node.store.Scan(s.shard, []byte{0}, []byte{0xff}, func(key, _ []byte) bool {
		empty = bytes.Equal(key, row.NamesToldKey())
		return empty
	}))
	switch {
	case empty && !told:
		s.obsolete = append(s.obsolete, row.NamesTold())
	case !empty && told && s.node.cfg.Records() == 1:
		s.obsolete = append(s.obsolete, Write{Key: row.NamesToldKey()})
	}
}

// notedUntold is for a transfer that has met a limit. If it was to tell a user that it is named, nothing is taken back:
// from now on erasures look through this shard.
func (s *shardActor) notedUntold(t *transfer) bool {
	if h, ok := t.stored.What.(presence.Handshake); !ok || h.Stanza != presence.StanzaNamed {
		return false
	}
	s.untold, s.obsolete = true, append(s.obsolete, Write{Key: row.NamesToldKey()})
	return true
}
