package conversations

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/quota"
	"muster/clients/wire"
)

// Lists is the kind of the actor that holds a user's conversation list. Its ID is the user's.
var Lists = &kernel.Kind{
	Name: chat.ListKind, Messages: []proto.Message{&schema.Message{}},
	Restore: func(user string, _ core.Rows, _ uint64) kernel.Actor { return &list{user: user} },
}

// Env is a list's Input.Env.
type Env struct {
	// Blocks reports whether the list's user has blocked another user. If it is nil, they have blocked nobody.
	Blocks func(other string) bool
	// HidesReceipts reports whether a new room must hide the user's receipt from everyone. It may be nil.
	HidesReceipts func() bool
	// Standing returns wire.ReasonBanned, wire.ReasonMuted or "", and who has blocked the user. It may be nil.
	Standing func() (restriction string, blockedBy []string)
	// ErasedAt is when the user was erased, in Unix ms, if that was recently. Otherwise it is 0.
	ErasedAt int64
	// IsContact reports whether the user has approved another user. It is false while AwaitsContacts is true, which
	// starts fetching the contacts from a backend that keeps them.
	IsContact      func(other string) bool
	AwaitsContacts func() bool
	Quotas         *Quotas
	Bot            bool // the user is a bot, which can be in any number of rooms
	Stored         quota.Gate
	// Zone returns the time zone with a name, or nil if there is none.
	Zone func(name string) *time.Location
}

// Effects is a list's Output.Effects.
type Effects struct {
	Joined string // a room that was added to the list
	// ScheduledBytes is the size of the messages that the user's clients have scheduled, if that may have changed.
	ScheduledBytes *uint64
}

// Key prefixes of a list's rows.
const (
	OfConversation = 'c' // by room
	OfLeft         = 'l' // by room: the room is not in the list, but it still names the user
	OfCreated      = 'o' // by room: the user created the room, and it has not ended
	OfScheduled    = 'q' // by client ID
	OfSettings     = 'n' // the user's notification settings
)

func conversationRow(room string) core.Row { return core.Row{Kind: OfConversation, ID: room} }

// IndexWrite returns the write that records whether a room outside a user's list names that user.
func IndexWrite(room string, named bool) core.Put {
	put := core.Put{Row: core.Row{Kind: OfLeft, ID: room}}
	if named {
		put.Value = &Conversation{}
	}
	return put
}

// Find returns a user's settings for a room, or nil if the room is not in their list.
func Find(rows core.Rows, room string) *wire.ConversationSettings {
	return core.Read[Conversation](rows, conversationRow(room)).Settings
}

// RefersTo reports whether a room has reported to a user's list, whether or not it is in the list now.
func RefersTo(rows core.Rows, room string) bool {
	return Find(rows, room) != nil || rows.Get(core.Row{Kind: OfLeft, ID: room}, &Conversation{})
}

// list holds nothing in memory. A room has at most one of the rows OfConversation and OfLeft.
type list struct {
	kernel.IdleTimer
	user string
}

// Step implements kernel.Actor.
func (l *list) Step(now time.Time, in *kernel.Input, rows core.Rows) (out kernel.Output) {
	l.Touch(now, in)
	c := in.Command
	m, _ := in.Message.(*schema.Message)
	_, membership := m.GetWhat().(*schema.Message_Member)
	switch {
	case c.GetSend() != nil: // it deduplicates itself
		out.Reply = l.withSchedule(now, rows, &out, func(s *schedule) kernel.Reply { return s.handleSend(in) })
	case c != nil:
		out.Reply = kernel.Deduplicate(now.UnixMilli(), in, rows, &out,
			func(*kernel.DedupeRecord) kernel.Reply { return l.handleCommand(now, in, rows, &out) },
			func(*kernel.DedupeRecord) kernel.Reply { return l.answerRetry(now, c, rows, &out) })
	case in.Timer:
		out.Reply = l.withSchedule(now, rows, &out, func(s *schedule) kernel.Reply {
			return s.sendDue(kernel.EnvOf[Env](in))
		})
	case m.GetRemoved():
		out.Reply = l.withSchedule(now, rows, &out, func(s *schedule) kernel.Reply { return s.cancelAll(m.Room) })
	case m.GetFailed() != nil && int64(m.GetFailed().Message.Send.Due) < kernel.EnvOf[Env](in).ErasedAt:
		// The message was on its way back when its author was erased.
	case m.GetFailed() != nil:
		out.Reply = l.withSchedule(now, rows, &out, func(s *schedule) kernel.Reply { return s.add(m.GetFailed()) })
	case membership:
		out.Reply = l.updateMembership(now, in, m, rows, &out)
	default:
		out.Reply = kernel.Reject(core.BadRequest, "unknown command")
	}
	return out
}

func (l *list) handleCommand(now time.Time, in *kernel.Input, rows core.Rows, out *kernel.Output) kernel.Reply {
	switch c := in.Command; {
	case c.GetConversations() != nil:
		return listConversations(rows)
	case c.GetConversation() != nil:
		return l.changeSettings(now, c.GetConversation(), rows, out)
	case c.GetNotifications() != nil:
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Notifications{Notifications: Notifications(rows)}}}
	case c.GetNotificationsSet() != nil:
		return l.setNotifications(c.GetNotificationsSet(), kernel.EnvOf[Env](in), out)
	case c.GetScheduled() != nil:
		return l.withSchedule(now, rows, out, func(s *schedule) kernel.Reply { return s.handleScheduled(in) })
	}
	return kernel.Reject(core.BadRequest, "unknown command")
}

// answerRetry answers a command that has already been applied.
func (l *list) answerRetry(now time.Time, c *wire.Command, rows core.Rows, out *kernel.Output) kernel.Reply {
	if m := c.GetScheduled(); m != nil {
		return l.withSchedule(now, rows, out, func(s *schedule) kernel.Reply { return s.page(m) })
	}
	if c.GetConversation() != nil {
		return confirmSettings()
	}
	if c.GetNotificationsSet() != nil {
		settings := Notifications(rows)
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_NotificationsSet{NotificationsSet: settings}}}
	}
	return kernel.Reply{}
}

// listConversations returns the rooms with the user's settings. The edge node gets the rest from each room.
func listConversations(rows core.Rows) kernel.Reply {
	reply, c := &wire.ConversationsReply{}, &Conversation{}
	rows.Each(conversationRow(""), conversationRow("\xff"), func(at core.Row, read func(proto.Message)) bool {
		c.Reset()
		read(c)
		reply.Conversations = append(reply.Conversations, &wire.Conversation{Room: at.ID, Settings: c.Settings})
		return true
	})
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Conversations{Conversations: reply}}}
}

// updateMembership adds or removes the room that sent a message. The room learns in return if the user hides their
// receipts, and a direct room whether they have blocked their peer.
func (l *list) updateMembership(
	now time.Time, in *kernel.Input, m *schema.Message, rows core.Rows, out *kernel.Output,
) kernel.Reply {
	room, env := in.From, kernel.EnvOf[Env](in)
	blocksPeer := m.Peer != "" && env.Blocks != nil && env.Blocks(m.Peer)
	writes, admitted := env.Quotas.countCreated(room, m, rows)
	if !admitted {
		return chat.RejectCreation("rooms")
	}
	switch c, listed := l.readConversation(room, m, env, rows); {
	case m.GetMember() && listed:
	case !m.GetMember():
		left := IndexWrite(room, !m.Ended)
		if !m.Ended {
			left.Value = &Conversation{Origin: c.Origin} // for a closed room that reopens
		}
		writes = append(writes, left)
		if listed {
			writes = append(writes, core.Put{Row: conversationRow(room)})
		}
		if listed && c.Settings.GetMarkedFrom() != 0 && !m.Ended {
			sendMark(out, room, 0)
		}
	case !env.Bot && !(m.Reopened && c.Origin == nil) && !env.Quotas.Admit(rows, c.Origin):
		// Rooms that others added are checked again when they reopen, or closing them would evade the quota.
		if out.Redeliver = c.Origin.GetStranger() && env.AwaitsContacts(); out.Redeliver || m.Reopened {
			return kernel.Reply{}
		}
		return chat.RejectFullList()
	case m.UnlessBlocked && blocksPeer: // after the limit, so that the sender gets the same answer as without a block
		writes = append(writes, IndexWrite(room, true))
	default:
		c.Since, c.Settings = now.UnixMilli(), &wire.ConversationSettings{}
		writes = append(writes, core.Put{Row: conversationRow(room), Value: c}, IndexWrite(room, false))
		out.Effects = &Effects{Joined: room}
	}
	out.Writes = append(out.Writes, writes...)
	if m.GetMember() && env.HidesReceipts != nil && env.HidesReceipts() {
		out.Send(chat.RoomKind, room, &schema.Message{What: &schema.Message_HideReceipt{HideReceipt: true}})
	}
	if m.GetMember() && m.Peer != "" {
		out.Send(chat.RoomKind, room, &schema.Message{What: &schema.Message_Blocks{Blocks: blocksPeer}})
	}
	return kernel.Reply{}
}

// readConversation returns a room's row, and whether the room is in the list. Otherwise the row has the origin that the
// message names, or else the one that the room had before.
func (l *list) readConversation(room string, m *schema.Message, env *Env, rows core.Rows) (*Conversation, bool) {
	c := &Conversation{}
	switch {
	case rows.Get(conversationRow(room), c):
		return c, true
	case m.ByBackend:
		c.Origin = &Origin{Backend: true}
	case m.AddedBy != "":
		c.Origin = NewOrigin(l.user, m.AddedBy, env.IsContact)
	case !m.Ended:
		rows.Get(core.Row{Kind: OfLeft, ID: room}, c)
	}
	return c, false
}
