package seating

import (
	"cmp"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// maxData is how much all members keep together, so that a snapshot is one frame and a step one proposal.
const maxData = 128 << 10

// Self is what a user keeps with its seat for itself.
func (l *Lobby) Self(user string) string { return l.seats[user].GetSelf() }

// Patched is a user's data as patches would leave them, or why they cannot. Without patches it is nil.
func (s *Step) Patched(user string, by *wire.MemberData) (*wire.MemberData, kernel.Reply) {
	if by == nil {
		return nil, kernel.Reply{}
	}
	seat := s.seats[user]
	public, err1 := merge(seat.GetShown().GetPublic(), by.Public)
	self, err2 := merge(seat.GetSelf(), by.Self)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, kernel.Reject(core.BadRequest, "data: %v", err)
	}
	size := len(public) + len(self)
	if size > wire.MaxMemberData {
		return nil, kernel.Reject(core.Limit, "a member's seat data must be at most %d bytes", wire.MaxMemberData)
	}
	for _, other := range s.seats {
		if other != seat {
			size += len(other.Shown.Public) + len(other.Self)
		}
	}
	if size > maxData {
		return nil, kernel.Reject(core.Limit, "a lobby's seat data must be at most %d bytes in total", maxData)
	}
	return &wire.MemberData{Public: public, Self: self}, kernel.Reply{}
}

func merge(object, patch string) (string, error) {
	if patch == "" {
		return object, nil
	}
	merged, err := jsonpatch.MergePatch([]byte(cmp.Or(object, "{}")), []byte(patch))
	return string(merged), err
}

// Keep stores what Patched has returned with a user's seat. Nobody is told of its own part.
func (s *Step) Keep(user string, data *wire.MemberData) {
	seat := s.seats[user]
	if data == nil || seat == nil {
		return
	}
	if data.Public != seat.Shown.Public {
		s.touch(user, "")
	} else if data.Self != seat.Self {
		s.untold = append(s.untold, core.Put{Row: seatRow(user), Value: seat})
	}
	seat.Shown.Public, seat.Self = data.Public, data.Self
}
