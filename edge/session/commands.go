package session

import (
	"cmp"

	"muster/clients/wire"
	"muster/edge/feature/catalog"
	"muster/edge/feature/chat"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

const maxHeld = 64 // commands that may wait for connect, or for an earlier command

// saidBye marks a socket whose client has sent bye.
var saidBye = conn.NewFlag()

// strict marks a socket whose connect has made all of its commands strict.
var strict = conn.NewFlag()

// Command implements [conn.Handler]. It checks a command's permission and arguments, and passes it to the home hub
// unless it concerns only the socket.
func (d *Dispatcher) Command(s *conn.Socket, c *wire.Command, unknown []wire.UnknownField) {
	if s.Is(conn.Sessionless) && !d.prepareSessionless(s, c) {
		return
	}
	if c.GetConnect() != nil {
		s.Fail(wire.CloseAlready)
		return
	}
	entry, from := request.Of(c), d.caller(s)
	from.Unknown = unknown
	c.Strict = c.Strict || s.Is(strict)
	local := localCommands[entry.Name]
	if !d.checkCaps(s, entry, c) || local == nil && rejectIfOverdrawn(s, c) { // validation can be expensive too
		return
	}
	if bad := cmp.Or(entry.Check(from, c), AllowedRooms(s).Check(from, c)); bad != nil {
		s.Reject(c.Id, bad.Wire())
		return
	}
	if err := d.checkServerCommand(s, entry); err != nil {
		s.Reject(c.Id, err)
		return
	}
	if local != nil && !local(d, s, c) {
		return
	}
	chat.NoteCommand(s, entry.Name)
	sv, arrived := d.home(s), s.Arrived()
	if span := d.startSpan(s, c); span == nil {
		sv.hub.Send(func() { sv.receiveCommand(s, c, arrived) })
	} else {
		sv.hub.Send(func() {
			sv.span = span
			defer func() { sv.span = nil }()
			sv.receiveCommand(s, c, arrived)
		})
	}
}

// Repeat implements [conn.Handler].
func (d *Dispatcher) Repeat(s *conn.Socket, c *wire.Command) {
	sv := d.home(s)
	sv.hub.Send(func() { sv.resumeCommand(s, c) })
}

// localCommands run in the reading goroutine. If a handler returns true, the command also runs in the home hub.
var localCommands = map[string]func(*Dispatcher, *conn.Socket, *wire.Command) (toHub bool){
	"refresh":      (*Dispatcher).refreshCommand,
	"activity":     (*Dispatcher).activityCommand,
	"client_state": (*Dispatcher).clientStateCommand,
	"ping": func(d *Dispatcher, s *conn.Socket, c *wire.Command) bool {
		s.Reply(&wire.Reply{Id: c.Id, Body: &wire.Reply_Ping{Ping: &wire.PingReply{ServerAt: d.serverTime()}}})
		return false
	},
	"bye": func(_ *Dispatcher, s *conn.Socket, c *wire.Command) bool {
		s.Set(saidBye, true)
		s.Bye(request.Of(c).Done(c))
		return false
	},
}

// commandHandler runs a command in the socket's home hub. It either returns a fault or takes care of the reply.
type commandHandler func(*conn.Socket, *wire.Command) *request.Fault

// commandTable returns the handlers of the commands whose declared owner is the edge node. All other commands are
// forwarded to a core node.
func (sv *Service) commandTable() map[string]commandHandler {
	return map[string]commandHandler{
		"activity":       sv.reportCommand,
		"client_state":   sv.reportCommand,
		"publish":        sv.publishCommand,
		"ack":            sv.ackCommand,
		"watch":          sv.watchCommand,
		"query":          sv.watch.Query,
		"room.enter":     sv.enterCommand,
		"room.leave":     sv.leaveCommand,
		"room.window":    sv.rooms.WindowCommand,
		"room.list":      sv.roomListCommand,
		"typing":         sv.chat.TypingCommand,
		"conversations":  sv.chat.ConversationsCommand,
		"histories":      sv.historiesCommand,
		"search":         sv.searchCommand,
		"threads.unread": sv.unreadThreadsCommand,
		"profiles":       sv.profiles.Command,
		"lobby.list":     sv.lobbyListCommand,
		"lobby.turns":    sv.turnsCommand,
	}
}

// receiveCommand runs a command that comes from the reading goroutine. A bye closes the socket in that goroutine, ahead
// of the hub. The commands before it still run, because the session's end is queued behind them.
func (sv *Service) receiveCommand(s *conn.Socket, c *wire.Command, arrived int64) {
	if (!s.Closing() || s.Is(saidBye)) && !sv.shedCommand(s, c, arrived) {
		sv.runCommand(s, c)
	}
}

// runCommand starts a command, or queues it if it has to wait for an earlier one.
func (sv *Service) runCommand(s *conn.Socket, c *wire.Command) {
	if !sv.queueIfHeld(s, c) {
		sv.runReleased(s, c)
	}
}

// runReleased is runCommand for a command that no earlier command holds back.
func (sv *Service) runReleased(s *conn.Socket, c *wire.Command) {
	if queueIfCastHeld(s, c) || sv.delayIfLarge(s, c) || !admitWork(s, c) || sv.enforceMute(s, c) {
		return
	}
	sv.flushAcksBefore(s, c)
	entry := request.Of(c)
	input := sv.inputTime(s, entry, c)
	if Invisible(s.User) { // a status may make the user visible, and must not show them as away first
		sv.recordInput(s, input)
	}
	if bad := sv.startIfApproved(s, c, sv.commands[entry.Name]); bad != nil {
		s.Reject(c.Id, bad.Wire())
		return
	}
	sv.recordInput(s, input)
}

// queueIfHeld reports whether a command has to wait. If so, it queues or rejects the command.
func (sv *Service) queueIfHeld(s *conn.Socket, c *wire.Command) bool {
	switch o, x := sv.openers[s.ID], stateOf(s).extra; {
	case o != nil && countAlike(o.waiting, c) == maxHeld:
		s.Reject(c.Id, wire.CodeNotReady.Error("connect has not completed yet", request.RetryDelay))
	case o != nil:
		o.waiting = append(o.waiting, c)
	case x == nil || x.held == nil:
		return false
	case countAlike(x.held[1:], c) >= maxHeld:
		s.Reject(c.Id, wire.CodeBusy.Error("too many commands are waiting for an earlier one", request.RetryDelay))
	default:
		x.held = append(x.held, c)
	}
	return true
}

// holdBehind makes a socket's later commands wait for c.
func holdBehind(s *conn.Socket, c *wire.Command) { stateOf(s).ensureExtra().held = []*wire.Command{c} }

// releaseHeld ends a hold and runs the held commands, beginning at a position. Position 0 is the holding command.
func (sv *Service) releaseHeld(s *conn.Socket, from int) {
	x := stateOf(s).extra
	held := x.held[from:]
	x.held, x.delayed = nil, false
	for _, c := range held {
		sv.resumeCommand(s, c)
	}
}

// resumeCommand runs a command that has waited, unless a refresh has taken away its permission in the meantime.
func (sv *Service) resumeCommand(s *conn.Socket, c *wire.Command) {
	if !s.Closing() && sv.all.checkCaps(s, request.Of(c), c) {
		sv.runCommand(s, c)
	}
}

// runHeldDeviceCommands lets a client that signs out remove its push token, even behind a slow command. The other held
// commands are dropped, because they depend on the session or on their order.
func (sv *Service) runHeldDeviceCommands(s *conn.Socket) {
	if x := stateOf(s).extra; x != nil {
		for _, c := range x.held {
			if c.GetDevice() != nil && sv.all.checkCaps(s, request.Of(c), c) {
				sv.newSocketCommand(s, c).forward()
			}
		}
	}
}

// watchCommand postpones a watch that may exceed the limit until the earlier ones have finished and the count is known.
func (sv *Service) watchCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	profiles := c.GetWatch().Profiles
	if bad := sv.profiles.CheckLimit(s, profiles, nil); bad != nil {
		return bad
	}
	bad := sv.watch.Watch(s, c)
	if bad == nil {
		sv.profiles.WatchAndPush(s, profiles)
	} else if sv.watch.Changing(s) {
		holdBehind(s, c)
		return nil
	}
	return bad
}

func (sv *Service) retryWatch(s *conn.Socket) {
	if x := stateOf(s).extra; x != nil && x.held != nil && !x.delayed && x.held[0].GetWatch() != nil {
		sv.releaseHeld(s, 0)
	}
}

func (sv *Service) leaveCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	sv.chat.StopTyping(s, c.GetRoomLeave().Room)
	sv.rooms.LeaveCommand(s, c)
	return nil
}

func (sv *Service) historiesCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	sv.newSocketCommand(s, c).ReadHistories(sv.caller(s))
	return nil
}

func (sv *Service) turnsCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	sv.newSocketCommand(s, c).ListTurns(sv.caller(s), AllowedRooms(s))
	return nil
}

func (sv *Service) roomListCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	holdBehind(s, c)
	from := sv.caller(s)
	go func() {
		page, err := catalog.Rooms(chargedDirectory(s, sv.all.features.Directory), from, c.GetRoomList())
		if err != nil {
			s.Reject(c.Id, err)
		} else {
			s.ReplyPage(c, &wire.Reply{Id: c.Id, Body: &wire.Reply_RoomList{RoomList: page}})
		}
		sv.hub.Send(func() { sv.releaseHeld(s, 1) })
	}()
	return nil
}

func (sv *Service) lobbyListCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	holdBehind(s, c)
	go func() {
		if err := sv.all.features.Lists.List(s, c); err != nil {
			s.Reject(c.Id, err)
		}
		sv.hub.Send(func() { sv.releaseHeld(s, 1) })
	}()
	return nil
}
