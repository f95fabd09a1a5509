package conversations

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/quota"
	"muster/clients/wire"
)

// Lists is the kind of the actor that holds a user's conversation list. Its ID is the user's.
var Lists = &kernel.Kind{
	Name: chat.ListKind, Messages: []proto.Message{&schema.Message{}},
	Restore: kernel.Stateless(stepList),
}

// Env is a list's Input.Env.
type Env struct {
	// Blocks reports whether the list's user has blocked another user. If it is nil, they have blocked nobody.
	Blocks func(other string) bool
	// AllowsDirect is presence.User.AllowsDirect. If it is nil, anyone may start a direct conversation.
	AllowsDirect func(other string) (lets, byContact bool)
	// HidesReceipts reports whether a new room must hide the user's receipt from everyone. It may be nil.
	HidesReceipts func() bool
	// Standing returns wire.ReasonBanned, wire.ReasonMuted or "", and who has blocked the user. It may be nil.
	Standing func() (restriction string, blockedBy []string)
	// RevokedBefore returns the time, in Unix ms, up to which all of the user's tokens are revoked. It may be nil.
	RevokedBefore func() int64
	// ErasedAt is when the user was erased, in Unix ms, if that was recently. Otherwise it is 0.
	ErasedAt int64
	// IsErased reports whether another user was erased recently, and not before a time in Unix ms. It may be nil.
	IsErased func(other string, since int64) bool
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
	Closed bool   // a room has left it because it was closed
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
	OfImported     = 'i' // by room: imported settings that wait for the room to enter the list
)

func conversationRow(room string) domain.Row { return domain.Row{Kind: OfConversation, ID: room} }

// IndexWrite returns the write that records whether a room outside a user's list names that user.
func IndexWrite(room string, named bool) domain.Put {
	return domain.PutOrDelete(domain.Row{Kind: OfLeft, ID: room}, &Conversation{}, named)
}

// Find returns a user's settings for a room, or nil if the room is not in their list.
func Find(rows domain.Rows, room string) *wire.ConversationSettings {
	return domain.Read[Conversation](rows, conversationRow(room)).Settings
}

// Rooms returns up to n rooms of a user's list, in order from an ID.
func Rooms(rows domain.Rows, from string, n int) (rooms []string) {
	_, last := domain.AllRows(OfConversation)
	for _, at := range domain.Keys(rows, conversationRow(from), last, n) {
		rooms = append(rooms, at.ID)
	}
	return rooms
}

// RefersTo reports whether a room has reported to a user's list, whether or not it is in the list now.
func RefersTo(rows domain.Rows, room string) bool {
	return Find(rows, room) != nil || rows.Get(domain.Row{Kind: OfLeft, ID: room}, &Conversation{})
}

// list is a user's list while it handles one input. A room has at most one of the rows OfConversation and OfLeft.
type list struct {
	*kernel.Step
	user string
	env  *Env
}

func stepList(user string, s *kernel.Step) {
	l := &list{s, user, kernel.EnvOf[Env](s.In)}
	m, _ := s.In.Message.(*schema.Message)
	_, membership := m.GetWhat().(*schema.Message_Member)
	switch {
	case s.In.Command.GetSend() != nil: // it deduplicates itself
		s.Out.Reply = l.withSchedule((*schedule).handleSend)
	case s.In.Command != nil:
		s.Out.Reply = kernel.Deduplicate(s.Now, s.In, s.Rows, &s.Out, l.handleCommand, l.answerRetry)
	case s.In.Timer:
		s.Out.Reply = l.withSchedule((*schedule).sendDue)
	case m.GetErased():
		s.Out.Reply = l.withSchedule((*schedule).removeErasedMentions)
	case m.GetRemoved():
		s.Out.Reply = l.withSchedule(func(s *schedule) kernel.Reply { return s.cancelAll(m.Room) })
	case m.GetFailed() != nil && int64(m.GetFailed().Message.Send.Due) < l.env.ErasedAt:
		// The message was on its way back when its author was erased.
	case m.GetFailed() != nil:
		s.Out.Reply = l.withSchedule(func(s *schedule) kernel.Reply { return s.add(m.GetFailed()) })
	case m.GetImportBatch() != nil:
		s.Out.Reply = l.importItems(m.GetImportBatch())
	case membership:
		s.Out.Reply = l.updateMembership(m)
	default:
		s.Out.Reply = kernel.Reject(domain.BadRequest, "unknown command")
	}
}

func (l *list) handleCommand(*kernel.DedupeRecord) kernel.Reply {
	switch c := l.In.Command; {
	case c.GetConversations().GetClosed():
		return listClosed(l.Rows)
	case c.GetConversations() != nil:
		return listConversations(l.Rows)
	case c.GetConversation() != nil:
		return l.changeSettings(c.GetConversation())
	case c.GetNotifications() != nil:
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Notifications{Notifications: Notifications(l.Rows)}}}
	case c.GetNotificationsSet() != nil:
		return l.setNotifications(c.GetNotificationsSet())
	case c.GetScheduled() != nil:
		return l.withSchedule((*schedule).handleScheduled)
	}
	return kernel.Reject(domain.BadRequest, "unknown command")
}

// answerRetry answers a command that has already been applied.
func (l *list) answerRetry(*kernel.DedupeRecord) kernel.Reply {
	switch c := l.In.Command; {
	case c.GetScheduled() != nil:
		return l.withSchedule(func(s *schedule) kernel.Reply { return s.page(c.GetScheduled()) })
	case c.GetConversation() != nil:
		return confirmSettings()
	case c.GetNotificationsSet() != nil:
		settings := Notifications(l.Rows)
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_NotificationsSet{NotificationsSet: settings}}}
	}
	return kernel.Reply{}
}

// listConversations returns the rooms with the user's settings. The edge node gets the rest from each room.
func listConversations(rows domain.Rows) kernel.Reply {
	reply, c := &wire.ConversationsReply{}, &Conversation{}
	rows.Each(conversationRow(""), conversationRow("\xff"), func(at domain.Row, read func(proto.Message)) bool {
		c.Reset()
		read(c)
		reply.Conversations = append(reply.Conversations, &wire.Conversation{Room: at.ID, Settings: c.Settings})
		return true
	})
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Conversations{Conversations: reply}}}
}

// updateMembership adds or removes the room that sent a message. The room learns in return if the user hides their
// receipts, and a direct room whether they have blocked their peer.
func (l *list) updateMembership(m *schema.Message) kernel.Reply {
	room, env := l.In.From, l.env
	blocksPeer := m.Peer != "" && env.Blocks != nil && env.Blocks(m.Peer)
	if l.refusesDirect(m) {
		return kernel.Reply{}
	}
	counted, admitted := env.Quotas.countCreated(room, m, l.Rows)
	if !admitted {
		return chat.RejectCreation("rooms")
	}
	switch c, listed := l.readConversation(room, m); {
	case m.GetMember() && listed:
	case !m.GetMember():
		left := &Conversation{Origin: c.Origin} // for a closed room that reopens
		if m.Closed && !env.Bot {
			l.markClosed(left, c)
		}
		if wasClosed := FindClosed(l.Rows, room) != nil; wasClosed != (left.ClosedAt != 0) {
			l.reportClosed(room)
		}
		l.Rows.Apply(domain.PutOrDelete(domain.Row{Kind: OfLeft, ID: room}, left, !m.Ended))
		if listed {
			l.Rows.Write(conversationRow(room), nil)
		}
		if listed && m.Closed {
			l.Out.Effects = &Effects{Closed: true}
		}
		if listed && (m.Closed || m.Ended) { // otherwise the room itself drops the user's unread replies
			l.reportThreads(room)
		}
		if listed && c.Settings.GetMarkedFrom() != 0 && !m.Ended {
			l.sendMark(room, 0)
		}
	case !env.Bot && !(m.Reopened && c.Origin == nil) && !env.Quotas.Admit(l.Rows, c.Origin):
		// Rooms that others added are checked again when they reopen, or closing them would evade the quota.
		if l.Out.Redeliver = c.Origin.GetStranger() && env.AwaitsContacts(); l.Out.Redeliver || m.Reopened {
			return kernel.Reply{}
		}
		return chat.RejectFullList()
	case m.UnlessBlocked && blocksPeer: // after the limit, so that the sender gets the same answer as without a block
		l.Rows.Apply(IndexWrite(room, true))
	default:
		c.Since, c.Settings, c.ClosedAt = l.Now, l.takeImported(room), 0
		l.Rows.Apply(domain.Put{Row: conversationRow(room), Value: c}, IndexWrite(room, false))
		l.Out.Effects = &Effects{Joined: room}
		if m.Reopened {
			l.reportThreads(room)
		}
	}
	l.Rows.Apply(counted...)
	if m.GetMember() && env.HidesReceipts != nil && env.HidesReceipts() {
		l.Out.Send(chat.RoomKind, room, &schema.Message{What: &schema.Message_HideReceipt{HideReceipt: true}})
	}
	if m.GetMember() && m.Peer != "" {
		l.Out.Send(chat.RoomKind, room, &schema.Message{What: &schema.Message_Blocks{Blocks: blocksPeer}})
	}
	return kernel.Reply{}
}

// refusesDirect reports whether a peer has just opened a direct room against the user's privacy rule. If so, it tells
// the room, or has the message delivered again once the user's contacts are known.
func (l *list) refusesDirect(m *schema.Message) bool {
	isOpening := m.GetMember() && m.UnlessBlocked && m.AddedBy == m.Peer && m.Peer != l.user && !m.ByBackend
	if !isOpening || m.Peer == "" || l.env.AllowsDirect == nil {
		return false
	}
	lets, byContact := l.env.AllowsDirect(m.Peer)
	switch {
	case lets:
		return false
	case byContact && l.env.AwaitsContacts():
		l.Out.Redeliver = true
	default:
		l.Rows.Apply(IndexWrite(l.In.From, true)) // until the room reports that it no longer names the user
		l.Out.Send(chat.RoomKind, l.In.From, &schema.Message{What: &schema.Message_Refused{Refused: true}})
	}
	return true
}

// readConversation returns a room's row, and whether the room is in the list. Otherwise the row has the origin that the
// message names, or else the one that the room had before.
func (l *list) readConversation(room string, m *schema.Message) (*Conversation, bool) {
	c := &Conversation{}
	switch {
	case l.Rows.Get(conversationRow(room), c):
		return c, true
	case m.ByBackend:
		c.Origin = &Origin{Backend: true}
	case m.AddedBy != "":
		c.Origin = NewOrigin(l.user, m.AddedBy, l.env.IsContact)
	case !m.Ended:
		l.Rows.Get(domain.Row{Kind: OfLeft, ID: room}, c)
	}
	return c, false
}
