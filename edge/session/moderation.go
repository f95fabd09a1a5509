package session

import (
	"sync"

	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// startIfApproved starts a command, after the moderation hook has approved its content if that is necessary.
func (sv *Service) startIfApproved(s *conn.Socket, c *wire.Command, handler commandHandler) *request.Fault {
	check := sv.cfg.Check().ContentCheck(s.User.Key.App, s.User.Key.ID, c)
	switch {
	case check == nil && handler == nil:
		sv.newSocketCommand(s, c).forward()
	case check == nil:
		return handler(s, c)
	default:
		x := sv.newSocketCommand(s, c)
		x.Approve(sv.caller(s), check, func() {
			switch {
			case s.Closing() && !s.Is(saidBye): // nothing would end what the command starts
			case handler == nil:
				x.forward()
			default:
				x.handOver(func() {
					if bad := handler(s, c); bad != nil {
						s.Reject(c.Id, bad.Wire())
					}
				})
			}
		})
	}
	return nil
}

// approveRooms asks the moderation hook about the info with which a connect enters rooms, and blocks. It returns the
// hook's error for each room, or nil if it checks none.
func (d *Dispatcher) approveRooms(user conn.UserKey, rooms []*wire.RoomEnter) (errs []*wire.Error) {
	var asking sync.WaitGroup
	for i, room := range rooms {
		if room.Info == "" {
			continue
		}
		enter := &wire.Command{Method: &wire.Command_RoomEnter{RoomEnter: room}}
		check := d.cfg.Check().ContentCheck(user.App, user.ID, enter)
		if check == nil {
			continue
		}
		if errs == nil {
			errs = make([]*wire.Error, len(rooms))
		}
		asking.Go(func() { errs[i] = check.Ask() })
	}
	asking.Wait()
	return errs
}
