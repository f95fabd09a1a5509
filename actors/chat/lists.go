package chat

import (
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
)

// listsPerStep is the number of conversation lists that one step notifies of a change that concerns all members.
const listsPerStep = 500

// RejectFullList is the reply if a user's conversation list is full.
func RejectFullList() kernel.Reply {
	return kernel.Reject(domain.Limit, "the user has too many conversations")
}

// IndexEntry records whether an ephemeral lobby names a user. Such a lobby sends nothing to conversation lists, so its
// own shard keeps an index in which an erasure finds it.
type IndexEntry struct {
	User  string
	Named bool
}

// handleMessage handles a message from a user's conversation list, or a batch of an import.
func (s *Step) handleMessage() kernel.Reply {
	m, _ := s.In.Message.(*schema.Message)
	if m.GetScheduled() != nil {
		s.sendScheduled(m.GetScheduled(), m.BlockedBy)
		return kernel.Reply{}
	}
	if batch := m.GetImportBatch(); batch != nil {
		return s.importBatch(batch)
	}
	if !s.room.Exists() {
		return kernel.Reply{}
	}
	switch what := m.GetWhat().(type) {
	case *schema.Message_Blocks:
		s.recordBlock(s.In.From, what.Blocks)
	case *schema.Message_Refused:
		s.handleRefusal(s.In.From)
	case *schema.Message_HideReceipt:
		s.hideReceipt(s.In.From)
	case *schema.Message_ResendUnread:
		s.resendReports(s.In.From)
	case *schema.Message_Erased:
		s.eraseUser(s.In.From, m.Bodies, m.BlockedBy)
	case *schema.Message_Removed:
		s.removeContent(s.In.From)
	case *schema.Message_MarkedFrom:
		s.recordMark(s.In.From, what.MarkedFrom, m.MarkedAt)
	default:
		return kernel.Reject(domain.BadRequest, "unknown actor message for a room")
	}
	return kernel.Reply{}
}

// handleRejected undoes a membership that the user's conversation list has rejected because of a quota.
func (s *Step) handleRejected(rejected *kernel.Message) {
	m, _ := rejected.Body.(*schema.Message)
	if user := rejected.To.ID; s.room.Exists() && m.GetMember() && s.Member(user).IsMember() {
		s.undoMembership(user)
	}
}

// undoMembership removes a member whose conversation list has not accepted the room.
func (s *Step) undoMembership(user string) {
	switch member := s.Member(user); {
	case s.room.isDirect() && s.head.Offset == 1: // its first message is rejected, so it must leave nothing behind
		s.Discard()
	case s.room.isDirect() && (member.Since <= s.head.LastMessage || member.SentAt != 0): // the history stays theirs
		member.Unlisted, member.BlocksKnown, s.room.rejectedAt = true, true, s.Now
		s.Write(schema.MemberRow(user), member)
	default:
		s.LogMembers(s.RemoveMember(user))
	}
}

// sendToList sends a message to a user's conversation list. An ephemeral lobby updates the erasure index instead.
func (s *Step) sendToList(user string, m *schema.Message) {
	cached := s.room.members[user]
	if !s.head.Ephemeral {
		s.Out.Send(ListKind, user, m)
	} else if m.Ended || cached.GetLastEntry() == 0 && cached.GetLastNamed() == 0 { // otherwise the index has the user
		s.Effects.Index = append(s.Effects.Index, IndexEntry{User: user, Named: !m.Ended})
	}
}

// updateList notifies a user's list of whether the room belongs in it. If not, the list still records that the room
// names the user.
func (s *Step) updateList(user string, m *schema.Member) { s.sendToList(user, s.listUpdate(m)) }

// listUpdate returns the message of updateList. For a user who has just become a member, and in a direct room, it names
// the caller, whose quota the conversation counts towards.
func (s *Step) listUpdate(m *schema.Member) *schema.Message {
	listed := m.IsMember() && !s.room.settings.GetClosed() && !m.LeftOutOfList()
	update := &schema.Message{What: &schema.Message_Member{Member: listed}, Peer: m.Peer, UnlessBlocked: m.Unlisted}
	update.Closed = m.IsMember() && s.room.settings.GetClosed() && !m.LeftOutOfList()
	if m.IsMember() && (m.Since > s.head.Offset || s.room.isDirect()) {
		update.AddedBy, update.ByBackend = s.In.User, s.In.Backend
	}
	if m.Creator && s.room.IsLobby() {
		update.Created = schema.Creation_CREATED_LOBBY
	} else if m.Creator {
		update.Created = schema.Creation_CREATED_ROOM
	}
	return update
}

// updateAllLists notifies the next batch of members' lists that the room was closed or reopened.
func (s *Step) updateAllLists() {
	from, n := s.head.ListCursor, 0
	s.head.ListCursor = ""
	if from == "" {
		return
	}
	for at, m := range schema.ScanMembers(s.Rows, from) {
		n++
		if n > listsPerStep {
			s.head.ListCursor, s.head.MaintenanceAt = at.ID, domain.Earlier(s.head.MaintenanceAt, s.Now+1)
			return
		}
		if m.IsMember() {
			update := s.listUpdate(m)
			if update.GetMember() {
				update.Reopened, update.ByBackend = true, update.ByBackend || s.head.ReopenedByBackend
			}
			s.sendToList(at.ID, update)
		}
	}
}
