package edge

import (
	"time"

	"muster/clients/wire"
)

// Those who only follow a large room are not sent its entries. Each is told how it stands every 5 s, a few at a time.
const (
	largeTurns = 50
	largeTurn  = 100 * time.Millisecond
)

type turnDue struct{ room *followed }

// tellInTurn notes that a large room has said something.
func (h *hub) tellInTurn(f *followed) {
	if f.turns == 0 {
		time.AfterFunc(largeTurn, func() { h.tell(turnDue{f}) })
	}
	f.turns = largeTurns
}

// takeTurn tells the followers whose turn it is.
func (h *hub) takeTurn(f *followed) {
	f.turn = (f.turn + 1) % largeTurns
	for _, who := range f.followers {
		if who.s.idx%largeTurns == uint32(f.turn) && !h.seated(f.key, who.s) {
			h.fallBehind(f.key, who.s)
		}
	}
	if f.turns--; f.turns > 0 {
		time.AfterFunc(largeTurn, func() { h.tell(turnDue{f}) })
	}
}

// tellMentioned does not let those wait whom a message names.
func (h *hub) tellMentioned(f *followed, e *wire.RoomMessage) {
	for _, user := range e.Mentions {
		for _, s := range h.followersOf(f, user) {
			h.fallBehind(f.key, s)
		}
	}
}
