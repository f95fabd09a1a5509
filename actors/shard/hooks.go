package shard

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/clients/wire"
)

// Hook is a list of callbacks, which run in the order in which they were added.
type Hook[F any] []F

// Add appends a callback.
func (h *Hook[F]) Add(f F) { *h = append(*h, f) }

// Hooks are the calls that a shard makes into its features. A feature adds its callbacks before the node starts. All
// of them run in the shard's turn, and all but Stop only while the shard is open.
type Hooks struct {
	// Start builds a feature's state from the stored rows and discards what it had. No actor is active yet.
	Start Hook[func(start Start, now time.Time)]
	// Serving follows Start once Node.Serves is true, so it can wake goroutines that check that.
	Serving Hook[func()]
	// Stop releases a feature's state when the term ends or the node stops. It may be called repeatedly.
	Stop Hook[func()]

	// Message handles a message that the shard does not handle itself. It returns false to pass the message on.
	Message Hook[func(m *link.Up, now time.Time) bool]
	// Query answers a query, or returns false to pass it on.
	Query Hook[func(q *Query, now time.Time) bool]
	// Announce receives each part of an edge node's announcement for the current term.
	Announce Hook[func(e domain.Edge, part *link.Announce, now time.Time)]
	// Announced follows the last part of an announcement of the whole shard, with the Rooms and Follows of all parts.
	Announced Hook[func(e domain.Edge, all *link.Announce, now time.Time)]
	// Edge reports a change of an edge node.
	Edge Hook[func(e domain.Edge, change EdgeChange, now time.Time)]
	// AwaitClients runs every few seconds while no node accepts clients. Whatever waits for an interrupted client must
	// wait until the given time.
	AwaitClients Hook[func(until, now time.Time)]
	// ExtendGraces runs after a pause of the process. No grace period may end before the given time.
	ExtendGraces Hook[func(until, now time.Time)]
	// Storm runs when a storm begins, and when a handover or an announcement reports losses soon after one. The
	// connections that were lost just before get the failure grace too.
	Storm Hook[func(now time.Time)]

	// AppClosed releases what a feature holds of an app that has just been closed; see Shard.CloseApp.
	AppClosed Hook[func(app string, now time.Time)]

	// HandOver collects what the next leader needs and no edge node can announce. For each item, reserve returns the
	// message to append it to.
	HandOver Hook[func(reserve func(item proto.Message) *link.Handover, now time.Time)]
	// TakeOver applies what the previous leader handed over. The message has waited on this node for some time.
	TakeOver Hook[func(h *link.Handover, waited time.Duration, now time.Time)]

	// ForgottenUntil returns the time, in Unix ms, up to which a user's client IDs may have been deleted early, or 0.
	// It may be nil.
	ForgottenUntil func(user domain.Key) int64
	// Content returns the part of a command that a retry must not change, and makes its client ID mandatory. If it is
	// nil or ok is false, the client ID is optional and a retry must change nothing.
	Content func(c *wire.Command) (content string, ok bool)

	// Second and Flush run periodically: Flush every two seconds, before deferred writes are proposed. A callback
	// returns true if it did something, or if it may have to although the shard gets no further message. Once all
	// of them return false, the shard may skip them until its next message.
	Second, Flush Hook[func(now time.Time) (busy bool)]
	// Minute runs once a minute, also in an idle shard, which stays idle unless a callback writes something.
	Minute Hook[func(now time.Time)]
	// EndTurn runs after each message.
	EndTurn Hook[func()]
	// Timers are deadlines that belong to no actor.
	Timers Hook[Timer]
	// Lazy are the features that hold writes back until the next flush.
	Lazy Hook[LazyWriter]
}

// Start describes the situation in which a shard builds its state.
type Start struct {
	NewTerm       bool          // otherwise the shard restarts in its term, and its proposals are still in flight
	LastWrite     time.Time     // with NewTerm: the latest write of earlier terms
	ClockWentBack bool          // the reason for the restart: times that a feature has noted are in the future
	Linked        []domain.Edge // the edge nodes that have a link
	Awaited       []domain.Edge // the edge nodes that are expected to announce
	AllKnown      bool          // gossip knows of no edge node beyond Awaited
}

// EdgeChange is what happened to an edge node.
type EdgeChange uint8

const (
	EdgeUp          EdgeChange = iota // it has a link and will announce
	EdgeUnreachable                   // its link or its lease has ended; keep what it holds
	EdgeLost                          // it is dead, replaced, or unreachable for too long; drop what it holds
	EdgeDead                          // follows EdgeLost if the process is known to be gone
	EdgeLate                          // it has sent no beat for LateAfter, so its clients may be cut off
	EdgeOnTime                        // it was late, and has sent a beat
)

// Timer is a deadline that the shard's timer serves. The shard asks for it after every message.
type Timer interface {
	Deadline() (at time.Time, ok bool)
	// Fire is called once the deadline has passed.
	Fire(now time.Time)
}

// LazyWriter holds writes that nobody waits for, so that many of them share a proposal.
type LazyWriter interface {
	HasLazyWrites() bool
	// AddLazyWrites moves some or all of them into a proposal.
	AddLazyWrites(p *Proposal, now time.Time)
}

func (s *Shard) runPeriodic(hook Hook[func(time.Time) bool], now time.Time) {
	for _, f := range hook {
		if f(now) {
			s.stayAwake(now)
		}
	}
}
