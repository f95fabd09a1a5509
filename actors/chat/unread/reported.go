package unread

import "muster/actors/chat/schema"

// Each round reports the same last message to all absent members. Storing that in each member's row would cost a write
// for each of them, so such a member has the flag FollowsRounds instead: their Notified is at least the offset that the
// latest round has reported through.

// ResolveNotified makes a member's Notified explicit, and reports whether it was implied. Call it before Notified is
// compared or changed. Then store the member, unless they still follow rounds.
func ResolveNotified(head *schema.Head, user string, m *schema.Member) (wasImplied bool) {
	if !m.FollowsRounds || m.Notified == 0 {
		return false
	}
	through := head.ReportedThrough
	if round := head.Round; round != nil && user < round.From {
		through = round.Through
	}
	m.Notified = max(m.Notified, through)
	m.FollowsRounds = false
	return true
}
