package chat

import (
	"time"

	"muster/actors/core"
	"muster/clients/wire"
)

// A lobby claims a random code from the actor that the code names, and shows it when that has granted it.

// CodeKind is the kind of the actor that knows whose a code is.
const CodeKind = "code"

type code struct{ idle }

// RestoreCode makes the actor of a code. It holds nothing in memory, and has no row while the code is free.
func RestoreCode(string, core.Rows, uint64) Actor { return &code{} }

// CodeOf is the lobby that has a code, by the rows of that; "": none has.
func CodeOf(rows core.Rows) string {
	h := &CodeHolder{}
	rows.Get(headRow(), h)
	return h.Room
}

// Step implements Actor.
func (c *code) Step(now time.Time, in *Input, rows core.Rows) (out Output) {
	c.use(now, in)
	switch holder := CodeOf(rows); {
	case in.Told.GetCode():
		if holder == "" {
			holder = in.From
		}
		out.Puts = []core.Put{{Row: headRow(), Value: &CodeHolder{Room: holder}}} // tells are kept with a row
		answer := &Told{What: &Told_Granted{Granted: holder == in.From}}
		out.Tells = []Tell{{core.Actor{Kind: RoomKind, Key: core.Key{User: in.From}}, answer}}
	case in.Told != nil && holder == in.From:
		out.Puts = []core.Put{{Row: headRow()}}
	}
	return out
}

func newCode(random uint64) string {
	var code [wire.LobbyCodeLength]byte
	for i := range code {
		code[i] = wire.LobbyCodeLetters[random>>(5*i)&31]
	}
	return string(code[:])
}

// tellCode claims a code, or frees it.
func (s *step) tellCode(code string, claim bool) {
	to := core.Actor{Kind: CodeKind, Key: core.Key{User: code}}
	s.out.Tells = append(s.out.Tells, Tell{to, &Told{What: &Told_Code{Code: claim}}})
}

// claimedCode is the lobby's, granted or not; "": it has none.
func (s *step) claimedCode() (code string) {
	if s.made() && s.settings.Lobby != nil {
		code, _ = s.seats().Code()
	}
	return code
}

// takeGrant takes the answer to a claim. Another one follows if the code was taken.
func (s *step) takeGrant(granted bool) Reply {
	switch {
	case s.in.From != s.claimedCode(): // it was freed meanwhile
	case granted:
		s.seats().SetCode(s.in.From, true)
	default:
		s.seats().SetCode("", false)
	}
	return Reply{}
}

// keepCode has a lobby claim a code while its settings want one. Who makes it is answered with the code.
func (s *step) keepCode() {
	if !s.made() || s.settings.Lobby == nil {
		return
	}
	l := s.seats()
	switch code, granted := l.Code(); {
	case !s.settings.Lobby.GetCode():
		l.SetCode("", false)
		return
	case granted:
		return
	case code == "":
		l.SetCode(newCode(s.in.Random), false)
	}
	s.out.Wait = s.out.Wait || s.out.Reply.Wire.GetRoomCreate() != nil
}

// denyCode frees a code that has led a join to a room which does not have it, as after shards were restored from
// different times.
func (s *step) denyCode(typed string) {
	if code, _ := wire.LobbyCode(typed); code != "" && code != s.claimedCode() {
		s.put(core.Row{Kind: OfNothing}, nil) // tells are kept with a row
		s.tellCode(code, false)
	}
}
