package chat

import (
	"cmp"
	"strings"

	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// In a direct room, a user must not see messages from a peer whom they have blocked, and the peer must not notice the
// block. The room therefore asks both conversation lists about blocks when it opens, and is notified of later changes.

// isDirect reports whether the room is the direct room of two users. Its ID is derived from theirs.
func (r *Room) isDirect() bool { return strings.HasPrefix(r.id, wire.DirectKind+":") }

// missingPeer returns the recipient of the current send command if their direct room must be opened first, or "".
func (s *Step) missingPeer(me *schema.Member) string {
	if s.head.Members >= 2 {
		return ""
	}
	return cmp.Or(s.In.Command.GetSend().User, me.Peer)
}

// openDirectRoom creates the caller's direct room with a peer, or adds a user again who was erased. The command waits
// for the answers of both conversation lists.
func (s *Step) openDirectRoom(peer string) kernel.Reply {
	if s.In.Resumed { // one of the lists has rejected the room
		return RejectFullList()
	}
	users := []string{s.In.User, peer}
	if r := s.CheckAdmission(users); !r.OK() {
		return r
	}
	if !s.room.Exists() {
		s.initialize(nil)
	}
	for i, user := range users {
		m := s.Member(user)
		if m.Peer, m.BlocksKnown = users[1-i], false; m.IsMember() {
			s.Write(schema.MemberRow(user), m)
			s.updateList(user, m)
		}
	}
	s.LogMembers(s.SetRole(users, schema.Ordinary, 0))
	s.Out.Wait = true
	return kernel.Reply{}
}

// isBlocked reports whether the caller's peer has blocked them, and whether the room knows that yet.
func (s *Step) isBlocked(me *schema.Member) (blocked, known bool) {
	if me.Peer == "" {
		return false, true
	}
	peer := s.Member(me.Peer)
	return peer.Blocks, peer.BlocksKnown || !peer.IsMember()
}

// recordBlock stores whether a member has blocked their peer.
func (s *Step) recordBlock(user string, blocks bool) {
	if m := s.Member(user); m.IsMember() {
		m.Blocks, m.BlocksKnown = blocks, true
		s.Write(schema.MemberRow(user), m)
	}
}
