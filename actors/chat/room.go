package chat

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/clients/wire"
)

// Room is a room that lasts, while it is in use. It is not safe for concurrent use.
type Room struct {
	id       string
	head     Head // not made: there is no such room
	settings *wire.RoomSettings
	shown    *wire.RoomMessage  // the last message without its body; nil: not read yet. It is never changed
	people   map[string]*Member // the rows of those who were asked for lately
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

// Epoch names the log, of which there is another after some of its history was lost, or when the room was made anew. A later one is greater.
func (r *Room) Epoch() uint64 { return uint64(r.head.Made)<<16 | r.head.Generation&0xffff }

// Step does what a command asks at time now. It never blocks, and equal inputs give equal outputs.
func (r *Room) Step(now time.Time, in *Input, rows core.Rows) (out Output) {
	if r.last = now; len(r.people) > peopleKept {
		r.people = nil
	}
	s := step{Room: r, now: now.UnixMilli(), in: in, rows: rows, out: &out}
	switch {
	case in.Refused != nil:
		s.refused(in.Refused)
		return out
	case in.Due:
		s.due()
		return out
	case in.Told != nil:
		out.Reply = s.told()
		return out
	}
	switch m := in.Wire.GetMethod().(type) {
	case *wire.Command_RoomCreate:
		out.Reply = s.create(m.RoomCreate)
	case *wire.Command_RoomGet:
		out.Reply = s.get()
	case *wire.Command_RoomJoin:
		out.Reply = s.join()
	case *wire.Command_RoomQuit:
		out.Reply = s.quit()
	case *wire.Command_RoomAdd:
		out.Reply = s.addMembers(m.RoomAdd)
	case *wire.Command_RoomRemove:
		out.Reply = s.removeMembers(m.RoomRemove)
	case *wire.Command_RoomMute:
		out.Reply = s.mute(m.RoomMute)
	case *wire.Command_RoomEnd:
		out.Reply = s.end()
	case *wire.Command_RoomMembers:
		out.Reply = s.members(m.RoomMembers)
	case *wire.Command_RoomSet:
		out.Reply = s.set(m.RoomSet)
	case *wire.Command_Send:
		out.Reply = s.send(m.Send)
	case *wire.Command_Edit:
		out.Reply = s.edit(m.Edit)
	case *wire.Command_Delete:
		out.Reply = s.delete(m.Delete)
	case *wire.Command_Cast:
		out.Reply = s.cast(m.Cast)
	case *wire.Command_History:
		out.Reply = s.history(m.History)
	case *wire.Command_Read:
		out.Reply = s.read(m.Read)
	default:
		out.Reply = refuse(core.BadRequest, "unknown command")
	}
	return out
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

	named []uint64 // for the next entry
}

func (s *step) put(at core.Row, v proto.Message) {
	s.out.Puts = append(s.out.Puts, core.Put{Row: at, Value: v})
	if at.Kind == OfMember && v == nil {
		delete(s.people, at.ID)
	}
	if e, ok := v.(*Entry); ok && at.Offset == s.head.Last {
		s.show(e.Said)
	}
}

// add appends an entry of somebody to the log, and writes the head. What is stored is what members are told.
func (s *step) add(m *wire.RoomMessage, by *Member) *Entry {
	s.head.Offset++
	s.head.At, s.head.First = s.now, max(s.head.First, 1)
	m.Room, m.Offset, m.From, m.At, m.Count = s.id, s.head.Offset, s.in.User, uint64(s.now), s.head.Count
	e := &Entry{Said: m, Before: by.Last, Own: by.Sent, Named: s.named, Skip: by.Skip}
	s.named = nil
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
