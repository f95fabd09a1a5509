package session

import (
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

func (sv *Service) isMuted(s *conn.Socket) bool {
	until := userOf(s.User).standing.GetMutedUntil()
	return until != 0 && until > int64(sv.all.serverTime())
}

// hideInfoIfMuted lets a muted user enter a room, which they need in order to read it, but without their info.
func (sv *Service) hideInfoIfMuted(s *conn.Socket, m *wire.RoomEnter) {
	if m != nil && sv.isMuted(s) {
		m.Info = ""
	}
}

// enforceMute answers a command that a user who is muted in the whole app must not run, and reports whether it did.
func (sv *Service) enforceMute(s *conn.Socket, c *wire.Command) (answered bool) {
	if !sv.isMuted(s) {
		return false
	}
	sv.hideInfoIfMuted(s, c.GetRoomEnter())
	denied := wire.CodePermissionDenied.Error("the user is muted", 0)
	switch reaches := request.ReachesOthers(c); {
	case c.GetTyping() != nil && reaches: // as under a room's mute, it is dropped
		s.Reply(request.Of(c).Done(c))
	case c.GetRoomEnter().GetInfoOnly():
		s.Reject(c.Id, denied)
	case c.GetAppend() != nil && (reaches || !c.GetAppend().End): // the room does not know of this mute
		sv.newSocketCommand(s, c).StopStream(sv.caller(s), denied)
	case !reaches:
		return false
	default:
		sv.rejectThroughOwner(s, c, denied)
	}
	return true
}

// UnlessMuted calls run, in order with the socket's earlier calls, unless the socket belongs to a muted user. Call it
// in the socket's reading goroutine.
func (d *Dispatcher) UnlessMuted(s *conn.Socket, run func()) {
	if s.User == nil {
		run()
		return
	}
	sv := d.home(s)
	sv.hub.Send(func() {
		if !sv.isMuted(s) {
			run()
		}
	})
}
