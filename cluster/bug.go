package cluster

// bugs are defects that tests inject, one at a time, to prove that a checker detects each. Only this package's tests
// can set HostConfig.bugs.
type bugs struct {
	ackBeforeCommit  bool // Committed is emitted as soon as a proposal is accepted
	noSync           bool // Turn never requests a sync
	answerBeforeSync bool // votes and append responses are sent in Turn.Before
	noTermCheck      bool // apply accepts a command from another term
	openEarly        bool // Opened is emitted on election, before the empty entry is applied
	promoteUncaught  bool // a learner is promoted without having caught up
	oldConfState     bool // a snapshot carries the ConfState that was loaded at startup
	senderHardState  bool // a snapshot overwrites the receiver's term and vote
	noLease          bool // a leader keeps serving until raft makes it step down
	reuseReplica     bool // tombstones do not prevent the reuse of replica IDs
}
