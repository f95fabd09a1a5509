package lobbyhost

import (
	"cmp"
	"time"

	"muster/actors/domain"
	"muster/actors/internal/roomhost"
	"muster/actors/link"
	"muster/actors/shard"
	"muster/clients/wire"
)

// enteringJoin is a room.join or room.create whose session enters the lobby together with the reply.
//
// A room publishes its steps in order. If the session enters while a step is published, and the reply has the state at
// the end of that step, the client receives every later change and no earlier one. That step is usually the join's own.
// If the reply has waited for other actors, or its state lacks an entry of the same step, it is a room.get.
type enteringJoin struct {
	host    *host
	room    domain.Key
	cause   *link.Up
	current bool // the reply is sent with the join's step, and has the state at its end
}

// enterWithReply takes over the reply of a step whose command has an enter.
func (h *host) enterWithReply(step *roomhost.Step) {
	if !step.In.Resumed {
		h.Occupancy.AddOffer(step.Cause, h.shard.Now())
	}
	if !step.Out.Wait {
		complete := stateIn(step.Out.Reply.Body).GetHead() == step.Room.Head().Offset
		step.Respond = (&enteringJoin{h, step.Key, step.Cause, complete && !step.Out.Awaits()}).respond
	}
}

func stateIn(r *wire.Reply) *wire.RoomState { return cmp.Or(r.GetRoomJoin(), r.GetRoomCreate()) }

func isSeated(state *wire.RoomState) bool { return state.GetLobby() != nil && state.Role != "" }

func (j *enteringJoin) respond(reply *link.Down) {
	switch acted := reply.GetResult(); {
	case acted.GetCode() != link.Code_OK || !isSeated(stateIn(acted.GetReply())):
		j.sendWithoutEntering(reply)
	case j.current:
		j.enterAndSend(reply)
	default:
		j.host.shard.Post(func(now time.Time) { j.refreshState(reply, now) })
	}
}

// refreshState runs a room.get for the user, and replies with its result.
func (j *enteringJoin) refreshState(reply *link.Down, now time.Time) {
	command := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: j.room.ID}}}
	get := &shard.DurableStep{}
	get.In.User, get.In.Command = j.cause.GetAct().User, command
	get.Respond = func(*link.Down) {
		switch acted, state := reply.GetResult(), get.Out.Reply.Body.GetRoomGet(); {
		case !isSeated(state):
			j.sendWithoutEntering(reply)
			return
		case acted.Reply.GetRoomJoin() != nil:
			state.Existed = acted.Reply.GetRoomJoin().Existed
			acted.Reply = &wire.Reply{Body: &wire.Reply_RoomJoin{RoomJoin: state}}
		default:
			acted.Reply = &wire.Reply{Body: &wire.Reply_RoomCreate{RoomCreate: state}}
		}
		j.enterAndSend(reply)
	}
	j.host.rooms.Deliver(j.room, get, now)
	if get.Actor == nil { // the shard has dropped it
		j.sendWithoutEntering(reply)
	}
}

func (j *enteringJoin) enterAndSend(reply *link.Down) {
	reply.GetResult().Entered = j.host.Occupancy.AcceptOffer(j.cause, j.host.shard.Now())
	j.host.shard.Send(shard.Sender(j.cause), reply)
}

func (j *enteringJoin) sendWithoutEntering(reply *link.Down) {
	j.host.Occupancy.DropOffer(j.cause, j.host.shard.Now())
	j.host.shard.Send(shard.Sender(j.cause), reply)
}
