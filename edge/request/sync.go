package request

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
)

func checkSync(_ Caller, m *wire.Sync) *Fault { return CheckSync("sync", m) }

// CheckSync validates a sync, which may be nil. path is where the request has it.
func CheckSync(path string, m *wire.Sync) *Fault {
	switch {
	case m == nil:
	case len(m.Rooms) > wire.MaxSyncRooms:
		return Over("%s.rooms: at most %d rooms are allowed", path, wire.MaxSyncRooms)
	case len(m.Refresh) > wire.MaxSyncRefresh:
		return Over("%s.refresh: at most %d rooms are allowed", path, wire.MaxSyncRefresh)
	case slices.ContainsFunc(m.Rooms, func(r *wire.SyncRoom) bool { return !wire.ValidRoom(r.Room) }):
		return Bad("%s.rooms: %s", path, wantRoom)
	case slices.ContainsFunc(m.Refresh, func(room string) bool { return !wire.ValidRoom(room) }):
		return Bad("%s.refresh: %s", path, wantRoom)
	case !m.Conversations && (m.Token != "" || len(m.Refresh) > 0):
		return Bad("%s: token and refresh require conversations", path)
	}
	return nil
}

// SyncStep returns the message that asks a room for its part of a sync.
func SyncStep(from Caller, held *wire.SyncRoom) *link.Up {
	c := &wire.Command{Method: &wire.Command_Sync{Sync: &wire.Sync{Rooms: []*wire.SyncRoom{held}}}}
	return queryRoom(from, held.Room, c, 1)
}
