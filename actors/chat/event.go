package chat

import (
	"muster/actors/core"
	"muster/clients/wire"
)

// EventType is what the application is told an entry is; "": it is not told of one that its author alone sees.
func EventType(m *wire.RoomMessage) string {
	switch {
	case m.Ended:
		return "room.end"
	case m.Edits != 0:
		return "room.edit"
	case len(m.Reacted) > 0:
		return "room.reaction"
	case len(m.Members) > 0 || m.Asks:
		return "room.member"
	case m.RoomChange != nil || m.Lobby != nil:
		return "room.change"
	case m.Body != "":
		return "room.message"
	}
	return ""
}

// Event is the entry of an event as the application would read it now, so that what was deleted or erased since is in
// no event either. Of one that is not kept there is only its place.
func Event(place *wire.RoomMessage, rows core.Rows) *wire.RoomMessage {
	s := step{Room: &Room{}, in: &Input{Backend: true}, rows: rows}
	if e := s.entry(place.Offset); e.GetSaid().GetAt() == place.At { // else the room is another one of that name
		return s.seen(e)
	}
	return place
}
