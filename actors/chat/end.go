package chat

import (
	"math"
	"time"

	"muster/actors/core"
	"muster/clients/wire"
)

// A room that has ended keeps its head alone, so that nobody makes another one under its id while what was sent to it
// may still come.
const takenFor = idAge + time.Hour

// end ends the room, for good. Who asks again finds it ended.
func (s *step) end() Reply {
	me := s.member(s.in.User)
	done := Reply{Wire: &wire.Reply{Body: &wire.Reply_RoomEnd{RoomEnd: &wire.Empty{}}}}
	switch {
	case s.head.Ended != 0:
		return done
	case !s.made() || !s.may(me, Ordinary):
		return s.unknown()
	case s.two():
		return fixed()
	case !s.may(me, Owner):
		return refuse(core.Denied, "only the owner ends a room")
	}
	s.out.Said = append(s.out.Said, &wire.RoomMessage{
		Room: s.id, Offset: s.head.Offset + 1, From: s.in.User, At: uint64(s.now), Count: s.head.Count, Ended: true,
	})
	for _, g := range s.head.Growing {
		s.put(tailRow(g.Offset), nil)
	}
	if l := s.seats(); l != nil {
		s.out.Puts = append(s.out.Puts, l.End()...)
	}
	s.empty()
	s.head.Ended, s.out.Narrowed = s.now, true
	s.put(settingsRow(), nil)
	s.put(documentRow(), nil)
	s.put(marksRow(), nil)
	s.dropRange(entryRow(0), entryRow(math.MaxUint64))
	s.dropRange(keysRow(0, 0), keysRow(math.MaxUint64, 0))
	s.letGo()
	return done
}

// empty makes the room one that was never made.
func (r *Room) empty() {
	generation, alarm := r.head.Generation, r.head.Alarm
	*r = Room{id: r.id, idle: r.idle, settings: &wire.RoomSettings{}}
	r.head.Generation, r.head.Alarm = generation, alarm
}

// letGo drops members of a room that has ended, and tells their lists. When there are none the id waits to be free.
func (s *step) letGo() {
	n := 0
	s.eachMember("", func(user string, m *Member) bool {
		m.Role = uint32(NoRole)
		s.put(memberRow(user), nil)
		s.tell(user, &Told{What: &Told_Member{Member: false}, Ended: true})
		s.retell(user, m)
		n++
		return n < tellAtOnce
	})
	switch free := s.head.Ended + takenFor.Milliseconds(); {
	case n > 0:
		s.wakeAt(s.now + 1)
	case s.now < free:
		s.wakeAt(free)
	default:
		s.empty()
		s.put(headRow(), nil)
		return
	}
	s.put(headRow(), &s.head)
}
