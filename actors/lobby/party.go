package lobby

import (
	"time"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// PartyMembers returns the members of a lobby whom the caller can bring to another lobby or into a queue.
func PartyMembers(id string, rows core.Rows, caller kernel.Caller) (members []seating.Companion, _ kernel.Reply) {
	s := Restore(id, rows, 0).newStep(time.UnixMilli(0), &kernel.Input{Caller: caller}, rows)
	seats := s.seats()
	switch r := s.authorizeQuery(); {
	case !r.OK():
		return nil, r
	case !seats.IsMember(caller.User):
		return nil, rejectNoSeat()
	case seats.Settings.Group == "": // without a group, the owner could have added anyone
		return nil, kernel.Reject(core.BadRequest, "party: must be a lobby that has a group")
	case !s.callerHas(schema.Owner):
		return nil, kernel.Reject(core.Denied, "only the party's owner can bring the party")
	case s.room.Head().Members > wire.MaxParty:
		return nil, kernel.Reject(core.Limit, "a party can have at most %d members", wire.MaxParty)
	}
	for _, seat := range seats.Snapshot().Seats {
		if seats.IsMember(seat.User) {
			members = append(members, seating.Companion{
				User: seat.User, Attributes: s.chat.Member(seat.User).Attributes,
			})
		}
	}
	return members, kernel.Reply{}
}

// storeAttributes stores the attributes in a member's token, for when the lobby enters a queue as a party.
func (s *step) storeAttributes() {
	attributes := s.env.Party.Attributes
	if attributes == "" || s.seats() == nil {
		return
	}
	if me := s.chat.Member(s.caller()); me.IsMember() && me.Attributes != attributes {
		me.Attributes = attributes
		s.chat.Write(schema.MemberRow(s.caller()), me)
	}
}

// seatParty gives seats to the caller's party: to all of its members, or to none.
func (s *step) seatParty(m *wire.RoomJoin) kernel.Reply {
	in, seats := s.chat.In, s.seats()
	var users []string
	var wants []seating.Want
	for _, user := range joiners(in) {
		if s.chat.Member(user).IsMember() {
			continue
		}
		if r := s.checkCompanion(user); !r.OK() {
			return r
		}
		want, r := seats.ChooseSeat(user, m, in.Backend)
		if !r.OK() {
			return r
		}
		users, wants = append(users, user), append(wants, want)
	}
	r := s.chat.CheckAdmission(users)
	if r.OK() && !in.Backend {
		r = seats.CheckBackfill(wants...)
	}
	if r.OK() {
		r = s.withSeatData(m.Data, func() kernel.Reply { return s.takeSeats(wants) })
	}
	if r.OK() && !s.chat.Out.Wait && !in.Resumed { // otherwise applyVerdict notifies the party
		s.notifyParty(m.Party)
	}
	return r
}

// checkCompanion requires that a member of the caller's party could join alone, or that the caller is a moderator.
func (s *step) checkCompanion(user string) kernel.Reply {
	switch {
	case s.chat.In.Backend:
	case s.chat.Member(user).BannedUntil > s.chat.Now:
		return rejectBanned(user)
	case s.callerHas(schema.Moderator), s.Expects(user):
	case !s.chat.IsInvited(user) || s.room.Settings().Join == "ask":
		return kernel.Reject(core.Denied, "%s is not invited", user)
	}
	return kernel.Reply{}
}

// notifyParty notifies a party's lobby that its members have joined this one.
func (s *step) notifyParty(party string) {
	if party != "" {
		s.chat.WriteHead() // messages are stored only with a write
		s.chat.Out.Send(chat.RoomKind, party, &seating.Message{What: &seating.Message_Went{Went: true}})
	}
}
