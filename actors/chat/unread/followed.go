package unread

import (
	"slices"

	"muster/actors/chat/schema"
	"muster/actors/notify"
)

// A reply with in_room is counted as an ordinary message, but notifies the followers of its thread like any reply: also
// at the level mentions, and in a large room.

// NoteFollowedReply updates a member's FollowedReply for a round, and reports whether it has changed. A round also
// reports the messages that arrive while it runs.
func (s *Scanner) NoteFollowedReply(round *schema.Round, user string, m *schema.Member) bool {
	if s.Head.Threads == nil || !m.Reactor { // every follower has that row
		return false
	}
	for _, at := range slices.Backward(slices.Concat(round.Finished, round.Replies, s.Head.NextRound.GetReplies())) {
		reply := s.entry(at).GetMessage()
		if at <= max(m.Read, m.FollowedReply) || !reply.GetInRoom() {
			continue
		}
		f := schema.ReadFollower(s.Rows, reply.ReplyTo, m.Number)
		if f.Follows(m) && at > f.Read && s.teaser(user, m, at) != nil {
			m.FollowedReply = at
			return true
		}
	}
	return false
}

// followedReply returns a member's FollowedReply if it is in (after, upTo] and can cause a push, or nil.
func (s *Scanner) followedReply(user string, m *schema.Member, after, upTo uint64) *notify.Teaser {
	if m.FollowedReply <= after || m.FollowedReply > upTo {
		return nil
	}
	return s.teaser(user, m, m.FollowedReply)
}
