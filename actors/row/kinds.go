package row

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/presence"
)

// Version is the newest that this build writes; it reads all before it too. It is the first byte of every value. A kind
// of row that the minor version before does not know is of this one, or a later one: see since.
const Version = 2

// kinds has a line for each kind of a user's rows but the profile: its name in `muster inspect`, what follows its
// letter in the key, and its value. The letter, which record replaces which and when one ends are said by the record's
// Row.
var kinds = lines(
	message("audience", alone, audienceOf, (*Audience).record), // rules and grants
	message("claim", byID, claimValue, (*Claim).record),
	message("device", byID, deviceOf, (*Device).record), // registered
	message("guest", alone, guestOf, (*Guest).record),
	line("relation", byID, encodeRelation, decodeRelation),                            // to another user
	message("invisible", alone, invisibleOf, (*Invisible).record),                     // and what is shown meanwhile
	&kind{presence.OfRevoked, "revocations", byText, encodeRevoked, decodeRevoked, 0}, // the cut; with a jti: one token
	message("notify_when", byID, notifyOf, (*Notify).record),                          // by who waits for the user
	// epoch, head, trimmed; entries may say more
	line("outbox", alone, encodeOutbox, decodeOutbox),
	line("device cursor", byID, encodePosition, decodePosition),
	// and counts, of a sender whose last entry is gone
	line("sender floor", byID, encodeSender, decodeSender),
	// with its body and the counts of its sender
	&kind{presence.OfEntry, "outbox entry", byOffset, encodeEntryRecord, decodeEntry, 0},
)

// kind is a line of the table.
type kind struct {
	letter byte
	name   string
	key    component
	encode func(presence.Record) []byte
	decode func(presence.RecordRow, []byte) (presence.Record, error) // given ID or Offset, as they are in the key
	first  uint8                                                     // the version that has such rows
}

// since says which version has such rows first. What needs one is refused until all nodes know that version: see
// NeedsNewer.
func (l *kind) since(version uint8) *kind {
	l.first = version
	return l
}

// component is what follows the letter in a key.
type component uint8

const (
	alone    component = iota // nothing: a user has one such row
	byID                      // RecordRow.ID
	byText                    // the same without its length: it may be longer, or empty
	byOffset                  // RecordRow.Offset
)

// line is a kind with a value of its own.
func line[R presence.Record](name string, key component, encode func(R) []byte,
	decode func(presence.RecordRow, []byte) (R, error)) *kind {
	var none R
	return &kind{none.Row().Kind, name, key,
		func(r presence.Record) []byte { return encode(r.(R)) },
		func(at presence.RecordRow, v []byte) (presence.Record, error) { return decode(at, v) }, 0}
}

// message is a kind whose value is a message of row.proto.
func message[R presence.Record, T any, M interface {
	*T
	proto.Message
}](name string, key component, of func(R) M, record func(M, presence.RecordRow) R) *kind {
	return line(name, key,
		func(r R) []byte { return encode(of(r)) },
		func(at presence.RecordRow, v []byte) (r R, err error) {
			m := M(new(T))
			if err = decode(v, m); err != nil {
				return r, err
			}
			return record(m, at), nil
		})
}

func lines(all ...*kind) (by [256]*kind) {
	for _, l := range all {
		if l.letter <= ' ' || by[l.letter] != nil {
			panic("row: " + l.name + " needs a letter of its own")
		}
		by[l.letter] = l
	}
	return by
}

// keyOf is the key of a row of a user.
func (l *kind) keyOf(k presence.Key, to *presence.RecordRow) []byte {
	key := userRow(k, l.letter)
	switch l.key {
	case byID:
		return str(key, to.ID)
	case byText:
		return append(key, to.ID...)
	case byOffset:
		return num(key, to.Offset)
	}
	return key
}

// names are those of the kinds of a shard's rows. The recovery record is of package persistence.
var names = map[byte]string{
	0:              "recovery record",
	kindOnline:     "online index",
	kindDedupe:     "dedupe",
	kindTransfer:   "transfer",
	kindTaken:      "transfer taken",
	kindFloor:      "transfer floor",
	kindEvent:      "event",
	kindDeadLetter: "letter",
	kindCursor:     "webhook cursor",
	kindPushCursor: "push service cursor",
	kindVAPID:      "VAPID key",
	kindAwake:      "lobby that is awake",
	kindCounters:   "counters",
	kindExpiry:     "expiry",
	kindNamesTold:  "names told",
	kindOwn:        "lasting room",
}

// Name says in words of what kind a row is, by its key.
func Name(key []byte) string {
	p := parser{rest: key}
	kind := p.byte()
	name := names[kind]
	if kind == kindUser {
		p.key()
		if sub := p.byte(); sub == ofProfile {
			name = "profile"
		} else if l := kinds[sub]; l != nil {
			name = l.name
		}
	}
	if p.bad || name == "" {
		return "unknown"
	}
	return name
}
