package chat

import "muster/actors/chat/threads"

// The bounds that tests of threads must exceed.
const (
	followersPerStep = threads.FollowersPerStep
	repliesPerStep   = threads.RepliesPerStep
)
