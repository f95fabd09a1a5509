package conn

import (
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// Parts alone would keep every frame within the cap. But some engines also drop whatever exceeds their buffer between
// two polls, so a page that can be shorter should be.

// ReplyPage is Reply for a command that may return a page. See RepeatSmaller.
func (s *Socket) ReplyPage(c *wire.Command, r *wire.Reply) {
	if !s.RepeatSmaller(c, r) {
		s.Reply(r)
	}
}

// RepeatSmaller runs a command again with a lower limit, and returns true, if its reply is a page of several items that
// exceeds the frame cap. The page's owner cuts it, so its cursor stays correct.
func (s *Socket) RepeatSmaller(c *wire.Command, r *wire.Reply) bool {
	if !s.Is(capped) || r.Id == 0 {
		return false
	}
	limit, items := pageOf(c, r)
	if limit != nil && *limit != 0 {
		items = min(items, int(*limit)) // so that the limit falls with each repetition
	}
	if items <= 1 {
		return false
	}
	size := len(r.AppendJSON(nil))
	if size <= s.frameCap() {
		return false
	}
	const margin = 0.9 // items differ in size, and each repetition costs a round trip to the owner
	smaller := proto.CloneOf(c)
	limit, _ = pageOf(smaller, r)
	*limit = max(1, uint32(margin*float64(items*s.frameCap())/float64(size)))
	s.server.handler.Repeat(s, smaller)
	return true
}

// pageOf returns the limit of a command that only reads a page, and the number of items in its reply that the limit
// applies to. For any other command it returns nil and 0.
func pageOf(c *wire.Command, r *wire.Reply) (limit *uint32, items int) {
	switch m := c.Method.(type) {
	case *wire.Command_History:
		return &m.History.Limit, len(r.GetHistory().GetMessages())
	case *wire.Command_Histories:
		for _, page := range r.GetHistories().GetPages() {
			items = max(items, len(page.Messages))
		}
		return &m.Histories.Limit, items
	case *wire.Command_Search:
		return &m.Search.Limit, len(r.GetSearch().GetMessages())
	case *wire.Command_Conversations:
		return &m.Conversations.Limit, len(r.GetConversations().GetConversations())
	case *wire.Command_Contacts:
		return &m.Contacts.Limit, len(r.GetContacts().GetContacts())
	case *wire.Command_RoomList:
		return &m.RoomList.Limit, len(r.GetRoomList().GetRooms())
	case *wire.Command_RoomWindow:
		return &m.RoomWindow.Limit, len(r.GetRoomWindow().GetOccupants())
	case *wire.Command_RoomMembers:
		if len(m.RoomMembers.Users) == 0 {
			return &m.RoomMembers.Limit, len(r.GetRoomMembers().GetMembers())
		}
	case *wire.Command_Scheduled:
		if m.Scheduled.ClientId == "" && (m.Scheduled.Limit != 0 || m.Scheduled.After != "") {
			return &m.Scheduled.Limit, len(r.GetScheduled().GetMessages())
		}
	case *wire.Command_LobbyList:
		if m.LobbyList.Watch == "" { // the limit of a watch also determines its pushes
			return &m.LobbyList.Limit, len(r.GetLobbyList().GetLobbies())
		}
	}
	return nil, 0
}
