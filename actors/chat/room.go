package chat

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/lobby"
	"muster/clients/wire"
)

// Room is a room that lasts, while it is in use. It is not safe for concurrent use.
type Room struct {
	id       string
	head     Head // not made: there is no such room
	settings *wire.RoomSettings
	shown    *wire.RoomMessage  // the last message without its body; nil: not read yet. It is never changed
	people   map[string]*Member // the rows of those who were asked for lately
	marks    *Marks             // nil: not read yet
	marksDue int64              // when what has changed of them is stored and told, Unix ms; 0: nothing has
	marksAt  int64              // when that was done last
	lobby    *lobby.Lobby       // nil: it is none, or not read yet
	outside  *outside           // nil: not worked out yet
	refusals Refusals
	vigil    vigil
	idle
}

// unknown is also what strangers are told of a room that there is.
func (r *Room) unknown() Reply {
	if r.head.Ended != 0 {
		return refuse(core.Ended, "the room %s has ended", r.id)
	}
	return refuse(core.NotFound, "there is no room %s", r.id)
}

// Restore makes a room from its rows. generation counts how often its shard is known to have lost history.
func Restore(id string, rows core.Rows, generation uint64) *Room {
	r := &Room{id: id, settings: &wire.RoomSettings{}}
	if rows.Get(headRow(), &r.head) {
		rows.Get(settingsRow(), r.settings)
	}
	if r.head.Generation != generation { // what was said between is gone
		r.head.Generation, r.head.Began = generation, r.head.Offset
	}
	return r
}

func (r *Room) made() bool { return r.head.Made != 0 }

// Large reports that those who only follow the room are not sent each entry.
func (r *Room) Large() bool { return r.head.Members > large }

// Epoch names the log, of which there is another after some of its history was lost, or when the room was made anew. A
// later one is greater.
func (r *Room) Epoch() uint64 { return uint64(r.head.Made)<<16 | r.head.Generation&0xffff }

// Step does what a command asks at time now. It never blocks, and equal inputs give equal outputs.
func (r *Room) Step(now time.Time, in *Input, rows core.Rows) (out Output) {
	if r.use(now, in); len(r.people) > peopleKept {
		r.people = nil
	}
	s := step{Room: r, now: now.UnixMilli(), in: in, rows: rows, out: &out}
	was := s.faced()
	switch {
	case in.Refused != nil:
		s.refused(in.Refused)
	case in.Due:
		if s.look() {
			s.due()
		}
	case in.Told != nil:
		out.Reply = s.told()
	case s.refusesServer(), s.undecided():
	case in.ID != ID{} && wire.WrittenBy(in.Wire) == nil && in.Wire.GetRoomCreate() == nil:
		out.Reply = s.once()
	default:
		out.Reply = s.command()
	}
	s.keepAttributes()
	s.followMatch()
	s.followClaims()
	s.keepCode()
	s.logSeats()
	s.tellOutside(was)
	s.keepVigil()
	s.setAlarm()
	return out
}

func (s *step) command() Reply {
	if stale := s.staleTerm(); stale.Code != core.OK {
		return stale
	}
	switch m := s.in.Wire.GetMethod().(type) {
	case *wire.Command_RoomCreate:
		return s.create(m.RoomCreate)
	case *wire.Command_RoomGet:
		return s.get()
	case *wire.Command_RoomJoin:
		return s.joinFound(m.RoomJoin)
	case *wire.Command_RoomQuit:
		return s.quit()
	case *wire.Command_RoomAdd:
		return s.addMembers(m.RoomAdd)
	case *wire.Command_RoomRemove:
		return s.removeMembers(m.RoomRemove)
	case *wire.Command_RoomMute:
		return s.mute(m.RoomMute)
	case *wire.Command_LobbySeat:
		return s.reseat(m.LobbySeat)
	case *wire.Command_LobbyReserve:
		return s.reserve(m.LobbyReserve)
	case *wire.Command_LobbyInvite:
		return s.invite(m.LobbyInvite)
	case *wire.Command_RoomEnd:
		return s.end()
	case *wire.Command_RoomMembers:
		return s.members(m.RoomMembers)
	case *wire.Command_RoomSet:
		return s.set(m.RoomSet)
	case *wire.Command_Send:
		return s.send(m.Send)
	case *wire.Command_Edit:
		return s.edit(m.Edit)
	case *wire.Command_Delete:
		return s.delete(m.Delete)
	case *wire.Command_Cast:
		return s.cast(m.Cast)
	case *wire.Command_History:
		return s.history(m.History)
	case *wire.Command_Read:
		return s.read(m.Read)
	case *wire.Command_React:
		return s.react(m.React)
	case *wire.Command_Append:
		return s.grow(m.Append)
	case *wire.Command_Ack:
		return s.ack(m.Ack)
	case *wire.Command_Receipts:
		return s.receipts(m.Receipts)
	}
	return s.lifeCommand()
}

// RestoreRoom is Restore for those who know only an Actor.
func RestoreRoom(id string, rows core.Rows, generation uint64) Actor {
	return Restore(id, rows, generation)
}

// step is one input under way.
type step struct {
	*Room
	now  int64 // Unix ms
	in   *Input
	rows core.Rows
	out  *Output

	changed   *wire.RoomDocument // in this step, which the rows do not show yet
	named     []uint64           // for the next entry
	lobbyStep *lobby.Step        // see seats
	steers    bool               // it has changed the life of the lobby
}

func (s *step) put(at core.Row, v proto.Message) {
	if at == headRow() || at == marksRow() { // which one step may change for each of many members
		s.out.Puts = slices.DeleteFunc(s.out.Puts, func(p core.Put) bool { return p.Row == at })
	}
	s.out.Puts = append(s.out.Puts, core.Put{Row: at, Value: v})
	if at.Kind == OfMember && v == nil {
		delete(s.people, at.ID)
	}
	if e, ok := v.(*Entry); ok && at.Offset == s.head.Last {
		s.show(e.Said)
	}
}

// dropRange removes the rows from one to another, both included.
func (s *step) dropRange(from, through core.Row) {
	s.out.Puts = append(s.out.Puts, core.Put{Row: from, Through: through})
}

// tellCaller tells all of the caller's devices something, after what the step has said.
func (s *step) tellCaller(p *wire.Push) {
	s.out.After = append(s.out.After, Personal{[]string{s.in.User}, p})
}

// add appends an entry of somebody to the log, and writes the head. What is stored is what members are told.
func (s *step) add(m *wire.RoomMessage, by *Member) *Entry {
	s.head.Offset++
	s.head.At, s.head.First = s.now, max(s.head.First, 1)
	m.Room, m.Offset, m.From, m.At, m.Count = s.id, s.head.Offset, s.in.User, uint64(s.now), s.head.Count
	e := &Entry{Said: m, Before: by.Last, Own: by.Sent, Named: s.named, Skip: by.Skip}
	s.named, e.Cause = nil, s.cause(m)
	by.Last = m.Offset
	if by.Entries++; by.Entries%skipEvery == 0 {
		by.Skip = m.Offset
	}
	s.put(entryRow(m.Offset), e)
	if s.head.Bytes += e.size(); s.head.Due == 0 {
		s.wakeAt(s.ends(s.now))
	}
	s.put(headRow(), &s.head)
	s.out.Said = append(s.out.Said, m)
	return e
}
